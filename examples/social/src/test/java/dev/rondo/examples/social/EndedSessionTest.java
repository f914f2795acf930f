package dev.rondo.examples.social;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Pages that stay open while their session ends or changes. */
@EnabledIf(value = "canOrMustRun", disabledReason = ApplicationTestBase.NO_BROWSER)
class EndedSessionTest extends ApplicationTestBase {
  private static final String TEXT = "A <b>long</b> \"thought\"\nin two lines";

  @Test
  void expiredSessionSaysSo() {
    arrive(desk);
    letSessionExpire();
    desk.follow("Sessions");
    assertThat(desk.text()).contains("Your session has ended");
  }

  @Test
  void textSurvivesAnExpiredSessionAndAWrongPassword() {
    arrive(desk);
    letSessionExpire();
    post(desk, TEXT);
    assertThat(desk.text()).contains("Your session has ended", "not posted");
    desk.picture("session-ended");

    fillLogin(desk, name, "wrong");
    desk.press("Log in");
    fillLogin(desk, name, PASSWORD);
    desk.sendAndStay("Log in");
    desk.press("Log in");
    assertThat(posts(desk)).isEmpty();
    assertThat(desk.value("text")).isEqualTo(TEXT);

    desk.press("Post");
    assertThat(posts(desk)).containsExactly(TEXT);
    assertThat(desk.value("text")).isEmpty();
  }

  @Test
  void textSurvivesALogoutInAnotherTab() {
    arrive(desk);
    desk.inAnotherTab(() -> {
      desk.open("/");
      desk.press("Log out");
    });
    post(desk, TEXT);
    assertThat(desk.text()).contains("Your session has ended");
    fillLogin(desk, name, PASSWORD);
    desk.press("Log in");
    assertThat(desk.value("text")).isEqualTo(TEXT);
  }

  @Test
  void postWithAnOldCsrfTokenIsRejectedButKeepsItsText() {
    arrive(desk);
    desk.inAnotherTab(() -> logIn(desk, name, PASSWORD));
    post(desk, TEXT);
    assertThat(desk.text()).contains("Nothing was changed");
    assertThat(rondo.hasKey("posts")).isFalse();
    desk.press("Post");
    assertThat(posts(desk)).containsExactly(TEXT);
  }

  @Test
  void logoutEverywhereInAnExpiredSessionSaysThatNothingWasDone() {
    arrive(desk);
    desk.open("/sessions");
    letSessionExpire();
    logIn(phone, name, PASSWORD);
    desk.press("Log out everywhere");
    assertThat(desk.text()).contains("nothing was done").doesNotContain("You are logged out");
    phone.open("/");
    assertThat(phone.text()).contains(name + " (you)");
  }

  @Test
  void secondLoginTabLeadsToTheFeed() {
    desk.open("/login");
    desk.inAnotherTab(() -> arrive(desk));
    fillLogin(desk, name, PASSWORD);
    desk.press("Log in");
    assertThat(desk.text()).contains("You are already logged in as " + name);
  }

  @Test
  void userStaysOnlineUntilTheLastBrowserLogsOut() {
    arrive(desk, phone);
    desk.press("Log out");
    addUser("observer");
    logIn(desk, "observer", PASSWORD);
    assertThat(desk.texts(".people li")).containsExactly("observer (you)", name);

    phone.press("Log out");
    desk.open("/");
    assertThat(desk.texts(".people li")).containsExactly("observer (you)");
  }
}
