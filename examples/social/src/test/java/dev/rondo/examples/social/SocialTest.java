package dev.rondo.examples.social;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.core.RedisCallback;
import org.springframework.test.context.DynamicPropertyRegistrar;

/** Uses the application as people do, with a browser and three nodes of Rondo. */
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@EnabledIf(
    value = "canOrMustRun",
    disabledReason = "Chromium or ChromeDriver is not installed (Debian: chromium-driver)")
class SocialTest {
  private static final String PASSWORD = "correct horse";

  static boolean canOrMustRun() {
    return Boolean.getBoolean("rondo.required") || Browser.isInstalled();
  }

  /** The nodes outlive the application, which is closed first. */
  @TestConfiguration(proxyBeanMethods = false)
  static class Rondo {
    @Bean
    Cluster cluster() {
      return new Cluster();
    }

    @Bean
    DynamicPropertyRegistrar nodes(Cluster cluster) {
      return settings -> settings.add("spring.data.redis.sentinel.nodes", cluster::sentinels);
    }
  }

  @Autowired private Cluster cluster;
  @Autowired private RondoTemplate<String> rondo;
  @LocalServerPort private int port;
  private String address;

  @BeforeEach
  void findAddress() {
    address = "http://127.0.0.1:" + port;
  }

  /** All browsers have the same address, so one test's attempts would count against the next. */
  @BeforeEach
  void resetRateLimits() {
    rondo.delete(rondo.keys("limit:*"));
  }

  private static void fillRegistration(
      Browser browser, String name, String email, String password) {
    browser.open("/register");
    browser.fill("name", name);
    browser.fill("email", email);
    browser.fill("password", password);
    browser.press("Send me a code");
  }

  private static void register(Browser browser, String name) {
    fillRegistration(browser, name, name + "@example.org", PASSWORD);
    String codePage = browser.path();
    browser.open("/mailbox");
    Matcher code = Pattern.compile("Your code is (\\d{6})").matcher(browser.text());
    assertThat(code.find()).isTrue();
    browser.open(codePage);
    browser.fill("code", code.group(1));
    browser.press("Finish");
    assertThat(browser.text()).contains("Your account is ready");
  }

  private static void logIn(Browser browser, String name, String password) {
    browser.open("/login");
    browser.fill("username", name);
    browser.fill("password", password);
    browser.press("Log in");
  }

  private static void post(Browser browser, String text) {
    browser.fill("text", text);
    browser.press("Post");
  }

  /** The port of the node that the application is connected to. */
  private int ownNode() {
    RedisCallback<Properties> info = connection -> connection.serverCommands().info("server");
    return Integer.parseInt(rondo.execute(info).getProperty("tcp_port"));
  }

  @Test
  void wrongInputGetsClearMessages() {
    try (Browser browser = new Browser(address)) {
      fillRegistration(browser, "Not A Name", "nowhere", "short");
      assertThat(browser.text())
          .contains(
              "small letters", "This is not an e-mail address.", "Use 10 characters or more.");
      browser.picture("register-errors");

      fillRegistration(browser, "carl", "carl@example.org", "\u00e9".repeat(40));
      assertThat(browser.text()).contains("This is too long.");
      fillRegistration(browser, "carl", "carl@example.org", PASSWORD);
      browser.fill("code", "none");
      browser.press("Finish");
      assertThat(browser.text()).contains("This code is wrong");
      browser.picture("code");
      browser.open("/register/long-ago");
      browser.fill("code", "123456");
      browser.press("Finish");
      assertThat(browser.text()).contains("no longer valid");

      browser.open("/nowhere");
      assertThat(browser.path()).isEqualTo("/login");
    }
  }

  @Test
  void eachAddressMayTryToLogInTenTimesAMinute() {
    try (Browser browser = new Browser(address)) {
      logIn(browser, "nobody", "wrong");
      assertThat(browser.text()).contains("Name or password is wrong.");
      browser.picture("login-error");
      // the minute may end meanwhile
      for (int i = 0; i < 20 && !browser.text().contains("Too many attempts"); i++) {
        logIn(browser, "nobody", "wrong");
      }
      assertThat(browser.text()).contains("Too many attempts");
      browser.picture("limit");
    }
  }

  @Test
  void usersStayLoggedInWhenTheirNodeIsPausedOrKilled() {
    try (Browser desk = new Browser(address);
        Browser phone = new Browser(address)) {
      register(desk, "ada");
      logIn(desk, "ada", PASSWORD);
      post(desk, "Hello, <b>plaza</b>!");
      assertThat(desk.text()).contains("Hello, <b>plaza</b>!", "ada (you)");
      register(phone, "bob");
      logIn(phone, "ada", PASSWORD);

      int paused = ownNode();
      cluster.apply("pause", paused);
      post(desk, "A node hangs.");
      assertThat(desk.text()).contains("A node hangs.", "ada (you)");
      cluster.apply("resume", paused);
      cluster.await();

      cluster.apply("kill", ownNode());
      post(phone, "A node is gone, and I am still here.");
      desk.open("/");
      assertThat(desk.text()).contains("I am still here", "ada (you)");
      desk.picture("feed");

      desk.open("/sessions");
      assertThat(desk.text()).contains("This browser", "Another browser");
      desk.picture("sessions");
      desk.press("Log out everywhere");
      assertThat(desk.text()).contains("logged out on all devices");
      phone.open("/");
      assertThat(phone.path()).isEqualTo("/login");
      phone.open("/mailbox");
      phone.picture("mailbox");
    }
  }
}
