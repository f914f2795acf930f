package dev.rondo.examples.social;

import static jakarta.servlet.RequestDispatcher.FORWARD_SERVLET_PATH;

import jakarta.servlet.http.HttpServletRequest;
import java.security.Principal;
import java.util.UUID;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestAttribute;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.server.ResponseStatusException;

/**
 * The login page, and the responses to requests that Spring Security has rejected. Provides the
 * logged-in user and a form id to all pages.
 */
@Controller
@ControllerAdvice
class LoginController {
  private final Logouts logouts;

  LoginController(Logouts logouts) {
    this.logouts = logouts;
  }

  @GetMapping("/login")
  String login() {
    return "login";
  }

  @PostMapping("/login/failed")
  String failed(Model model) {
    return login(model, "Name or password is wrong.");
  }

  /** A request without a session, or a form whose CSRF token a login or logout has replaced. */
  @RequestMapping("/login/rejected")
  String rejected(
      @RequestAttribute(FORWARD_SERVLET_PATH) String path,
      HttpServletRequest request,
      Principal user,
      Model model) {
    if (!request.getMethod().equals("POST")) {
      return request.getRequestedSessionId() == null ? "redirect:/login" : "redirect:/login?ended";
    }
    if (user != null && path.equals("/login")) {
      FeedController.keepDraft(request);
      return "redirect:/?already";
    }
    if (user != null) {
      throw new ResponseStatusException(HttpStatus.FORBIDDEN);
    }
    return switch (path) {
      case "/" -> login(model, "Your session has ended, so your text was not posted.");
      case "/login" -> login(model, "This page was out of date. Log in again.");
      case "/logout" -> "redirect:/login?logout";
      case "/sessions/end" ->
          logouts.wasDoneBy(request.getParameter("formId"))
              ? "redirect:/login?everywhere"
              : login(
                  model,
                  "Your session had already ended, so nothing was done."
                      + " To log out your other devices, log in and try again.");
      default -> throw new ResponseStatusException(HttpStatus.FORBIDDEN);
    };
  }

  private static String login(Model model, String error) {
    model.addAttribute("error", error);
    return "login";
  }

  @ModelAttribute("user")
  String user(Principal user) {
    return user == null ? null : user.getName();
  }

  /** See {@link Forms}. */
  @ModelAttribute("formId")
  String formId() {
    return UUID.randomUUID().toString();
  }
}
