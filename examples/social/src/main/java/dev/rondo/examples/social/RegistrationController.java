package dev.rondo.examples.social;

import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.validation.Valid;
import jakarta.validation.constraints.Email;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Size;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.validation.BindingResult;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** The pages on which a visitor registers, and the mailbox with the code. */
@Controller
class RegistrationController {
  /** The fields of the form. */
  record Form(
      @NotNull
          @Pattern(
              regexp = "[a-z0-9_]{2,20}",
              message = "Use 2 to 20 small letters, digits or underscores.")
          String name,
      @NotBlank(message = "Enter your e-mail address.")
          @Email(message = "This is not an e-mail address.")
          @Size(max = 254, message = "This is too long for an e-mail address.")
          String email,
      @NotNull @Size(min = 10, message = "Use 10 characters or more.") String password) {}

  /** BCrypt takes no more. */
  private static final int PASSWORD_BYTES = 72;

  private static final int SHOWN_MAILS = 50;

  private final Users users;
  private final Registrations registrations;
  private final Timeline<Mail> mails;

  RegistrationController(Users users, Registrations registrations, Timeline<Mail> mails) {
    this.users = users;
    this.registrations = registrations;
    this.mails = mails;
  }

  @GetMapping("/register")
  String form(Model model) {
    model.addAttribute("form", new Form("", "", ""));
    return "register";
  }

  @PostMapping("/register")
  String register(
      @RequestParam String formId, @Valid @ModelAttribute("form") Form form, BindingResult errors) {
    if (!errors.hasFieldErrors("name") && users.exists(form.name())) {
      errors.rejectValue("name", "taken", "This name is taken. Choose another one.");
    }
    if (!errors.hasFieldErrors("password")
        && form.password().getBytes(UTF_8).length > PASSWORD_BYTES) {
      errors.rejectValue("password", "long", "This is too long. Use up to 72 letters and digits.");
    }
    if (errors.hasErrors()) {
      return "register";
    }
    return "redirect:/register/"
        + registrations.begin(formId, form.name(), form.email(), form.password());
  }

  @GetMapping("/register/{id}")
  String codeForm() {
    return "code";
  }

  @PostMapping("/register/{id}")
  String confirm(@PathVariable String id, @RequestParam String code, Model model) {
    Registrations.Result result = registrations.confirm(id, code.strip());
    if (result == Registrations.Result.DONE) {
      return "redirect:/login?registered";
    }
    model.addAttribute("result", result);
    return "code";
  }

  @GetMapping("/mailbox")
  String mailbox(Model model) {
    model.addAttribute("mails", mails.latest(SHOWN_MAILS, null));
    return "mailbox";
  }
}
