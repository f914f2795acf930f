package dev.rondo.examples.social;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** The limits on passwords and on codes. */
@EnabledIf(value = "canOrMustRun", disabledReason = ApplicationTestBase.NO_BROWSER)
class LimitsTest extends ApplicationTestBase {
  /** Sends a wrong password as a reverse proxy would, and returns whether it was checked. */
  private List<Boolean> guess(String clientAddress, int times) {
    desk.open("/login");
    fillLogin(desk, "nobody", "wrong");
    HttpRequest request =
        HttpRequest.newBuilder(desk.request("Log in"), (_, _) -> true)
            .header("X-Forwarded-For", clientAddress)
            .build();
    return Stream.generate(() -> HTTP.sendAsync(request, HttpResponse.BodyHandlers.discarding()))
        .limit(times)
        .map(response -> response.join().statusCode())
        .peek(status -> assertThat(status).isIn(200, 302, 429))
        .map(status -> status != 429)
        .toList();
  }

  @Test
  void limitHoldsAcrossTheTurnOfAMinute() {
    addUser(name);
    clock.set("2030-01-01T12:00:59Z");
    assertThat(guess("127.0.0.1", 10)).containsOnly(true);

    clock.set("2030-01-01T12:01:01Z");
    logIn(desk, name, PASSWORD);
    assertThat(desk.text()).contains("Too many attempts", "Wait a minute");
    desk.picture("limit");

    clock.set("2030-01-01T12:02:01Z");
    logIn(desk, name, PASSWORD);
    assertThat(desk.text()).contains(name + " (you)");
  }

  @Test
  void eachAddressHasItsOwnLimit() {
    assertThat(guess("192.0.2.1", 10)).containsOnly(true);
    assertThat(guess("192.0.2.1", 1)).containsOnly(false);
    assertThat(guess("192.0.2.2", 10)).containsOnly(true);
    assertThat(guess("192.0.2.2", 1)).containsOnly(false);
  }

  @Test
  void attemptThatGetsTimeoutCountsOnce() {
    timeouts.start();
    assertThat(guess("192.0.2.1", 10)).containsOnly(true);
    assertThat(timeouts.stop()).isPositive();
  }

  @Test
  void adviceAfterTooManyCodesWorks() {
    askForCode(desk, name);
    for (int i = 0; i < 6; i++) {
      enterCode(desk, "wrong" + i);
    }
    enterCode(desk, codes().getFirst());
    assertThat(desk.texts(".error"))
        .containsExactly("You have tried too many codes. Register again to get a new one.");

    askForCode(desk, name);
    enterCode(desk, codes().getFirst());
    assertThat(desk.text()).contains("Your account is ready");
  }
}
