package dev.rondo.examples.social;

import jakarta.servlet.http.HttpSession;
import java.security.Principal;
import java.util.Comparator;
import java.util.List;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** The page that lists where a user is logged in, and ends all of that. */
@Controller
class SessionsController {
  private final FindByIndexNameSessionRepository<? extends Session> sessions;
  private final Logouts logouts;

  SessionsController(
      FindByIndexNameSessionRepository<? extends Session> sessions, Logouts logouts) {
    this.sessions = sessions;
    this.logouts = logouts;
  }

  @GetMapping("/sessions")
  String list(Principal user, HttpSession present, Model model) {
    List<? extends Session> latestFirst =
        sessions.findByPrincipalName(user.getName()).values().stream()
            .sorted(Comparator.comparing(Session::getLastAccessedTime).reversed())
            .toList();
    model.addAttribute("sessions", latestFirst);
    model.addAttribute("present", present.getId());
    return "sessions";
  }

  @PostMapping("/sessions/end")
  String logOutEverywhere(@RequestParam String formId, Principal user, HttpSession present) {
    logouts.everywhere(user.getName(), present, formId);
    return "redirect:/login?everywhere";
  }
}
