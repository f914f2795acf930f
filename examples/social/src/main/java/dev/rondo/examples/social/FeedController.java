package dev.rondo.examples.social;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import java.security.Principal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** The page with the latest posts and who is online. */
@Controller
class FeedController {
  private static final int SHOWN_POSTS = 30;
  private static final int LONGEST_TEXT = 280;
  private static final int MOST_LINES = 10;
  private static final Duration REMEMBERED = Duration.ofDays(1);
  private static final String DRAFT = "draft";

  /** Anything but spaces, controls, marks, and the blank characters of Hangul and Braille. */
  private static final Pattern VISIBLE =
      Pattern.compile("[^\\p{Z}\\p{Cc}\\p{Cf}\\p{M}\\u115f\\u1160\\u3164\\uffa0\\u2800]");

  private final Timeline<Post> posts;
  private final Presence presence;
  private final Forms forms;

  FeedController(Timeline<Post> posts, Presence presence, Forms forms) {
    this.posts = posts;
    this.presence = presence;
    this.forms = forms;
  }

  /** Keeps the text that a login form carries, until the user posts something. */
  static void keepDraft(HttpServletRequest login) {
    String text = login.getParameter("text");
    if (text != null) {
      login.getSession().setAttribute(DRAFT, text);
    }
  }

  @GetMapping("/")
  String feed(
      @RequestParam @Nullable Instant before, Principal user, HttpSession session, Model model) {
    presence.see(user.getName(), session.getId());
    // one more than is shown tells whether there are older ones
    List<Post> page = posts.latest(SHOWN_POSTS + 1, before);
    if (page.size() > SHOWN_POSTS) {
      page = page.subList(0, SHOWN_POSTS);
      model.addAttribute("older", page.getLast().time());
    }
    model.addAttribute("posts", page);
    model.addAttribute("online", presence.online());
    model.asMap().putIfAbsent("text", session.getAttribute(DRAFT));
    return "feed";
  }

  @PostMapping("/")
  String post(
      @RequestParam String formId,
      @RequestParam String text,
      Principal user,
      HttpSession session,
      Model model) {
    // browsers send two characters for the end of a line, and count one
    String stripped = text.replaceAll("\\R", "\n").strip();
    String error = errorIn(stripped);
    if (error != null) {
      model.addAttribute("error", error);
      model.addAttribute("text", text);
      return feed(null, user, session, model);
    }
    String key = "form:post:" + Forms.fingerprint(formId, user.getName(), stripped);
    Instant time = Instant.parse(forms.agreeOn(key, Instant.now().toString(), REMEMBERED));
    posts.add(new Post(user.getName(), stripped, time));
    if (session.getAttribute(DRAFT) != null) {
      session.removeAttribute(DRAFT);
    }
    return "redirect:/";
  }

  private static @Nullable String errorIn(String text) {
    if (!VISIBLE.matcher(text).find()) {
      return "Write something first.";
    }
    int length = text.codePointCount(0, text.length());
    if (length > LONGEST_TEXT) {
      return "This has %d characters. A post may have %d.".formatted(length, LONGEST_TEXT);
    }
    long lines = text.lines().count();
    return lines > MOST_LINES
        ? "This has %d lines. A post may have %d.".formatted(lines, MOST_LINES)
        : null;
  }
}
