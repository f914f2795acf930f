package dev.rondo.examples.social;

import java.security.Principal;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;

/** The login page; Spring Security handles its form. Provides the logged-in user to all pages. */
@Controller
@ControllerAdvice
class LoginController {
  @GetMapping("/login")
  String login() {
    return "login";
  }

  @ModelAttribute("user")
  String user(Principal user) {
    return user == null ? null : user.getName();
  }
}
