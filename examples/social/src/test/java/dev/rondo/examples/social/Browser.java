package dev.rondo.examples.social;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.support.ui.ExpectedConditions;
import org.openqa.selenium.support.ui.WebDriverWait;

/** A person's browser: Chromium without a window, with cookies of its own. */
final class Browser implements AutoCloseable {
  private static final Dimension DESK = new Dimension(1100, 800);
  private static final Map<String, Object> PHONE =
      Map.of("width", 360, "height", 740, "deviceScaleFactor", 1, "mobile", true);
  private static final Path SCREENSHOTS = Path.of("target", "screenshots");

  private final ChromeDriver driver;
  private final WebDriverWait patience;
  private final String address;

  /** Opens a browser for the application at this address. */
  Browser(String address) {
    this.address = address;
    ChromeOptions options = new ChromeOptions();
    options.setBinary(program("social.chromium", "chromium", "google-chrome").orElseThrow());
    options.addArguments(
        "--headless=new",
        "--disable-gpu",
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync");
    if (System.getProperty("user.name").equals("root")) {
      // Chromium does not start as root otherwise
      options.addArguments("--no-sandbox");
    }
    ChromeDriverService service =
        new ChromeDriverService.Builder()
            .usingDriverExecutable(program("social.chromedriver", "chromedriver").orElseThrow())
            .build();
    driver = new ChromeDriver(service, options);
    driver.manage().window().setSize(DESK);
    patience = new WebDriverWait(driver, Duration.ofSeconds(60), Duration.ofMillis(50));
  }

  /** Whether Chromium and ChromeDriver are on the PATH, or named by system properties. */
  static boolean isInstalled() {
    return program("social.chromium", "chromium", "google-chrome").isPresent()
        && program("social.chromedriver", "chromedriver").isPresent();
  }

  private static Optional<File> program(String setting, String... names) {
    String set = System.getProperty(setting);
    if (set != null) {
      return Optional.of(new File(set));
    }
    return Stream.of(names)
        .flatMap(name ->
            Pattern.compile(File.pathSeparator)
                .splitAsStream(System.getenv("PATH"))
                .map(directory -> new File(directory, name)))
        .filter(File::canExecute)
        .findFirst();
  }

  void open(String path) {
    driver.get(address + path);
  }

  /** The path of the page that is shown. */
  String path() {
    return driver.getCurrentUrl().substring(address.length());
  }

  void fill(String field, String text) {
    WebElement input = driver.findElement(By.id(field));
    input.clear();
    input.sendKeys(text);
  }

  /** Inserts text at once, as the clipboard does. */
  void paste(String field, String text) {
    WebElement input = driver.findElement(By.id(field));
    input.clear();
    input.click();
    driver.executeCdpCommand("Input.insertText", Map.of("text", text));
  }

  String value(String field) {
    return driver.findElement(By.id(field)).getDomProperty("value");
  }

  /** Presses a button and waits for the next page. */
  void press(String button) {
    leaveBy(button(button));
  }

  /** Follows a link and waits for the next page. */
  void follow(String link) {
    leaveBy(driver.findElement(By.linkText(link)));
  }

  private void leaveBy(WebElement control) {
    driver.executeScript("window.left = true");
    control.click();
    patience.until(
        ExpectedConditions.jsReturnsValue(
            "return !window.left && document.readyState == 'complete' || null"));
  }

  private WebElement button(String label) {
    return driver.findElement(By.xpath("//button[contains(., '" + label + "')]"));
  }

  /** The request that a button would send now. Its response does not reach this browser. */
  HttpRequest request(String button) {
    WebElement control = button(button);
    String action = (String) driver.executeScript("return arguments[0].form.action", control);
    String fields =
        (String)
            driver.executeScript(
                "return new URLSearchParams(new FormData(arguments[0].form)).toString()", control);
    String cookies =
        driver.manage().getCookies().stream()
            .map(cookie -> cookie.getName() + "=" + cookie.getValue())
            .collect(Collectors.joining("; "));
    return HttpRequest.newBuilder(URI.create(action))
        .header("Cookie", cookies)
        .header("Content-Type", "application/x-www-form-urlencoded")
        .POST(HttpRequest.BodyPublishers.ofString(fields))
        .build();
  }

  /** Sends a button's form and accepts the cookies of the response, but stays on the page. */
  void sendAndStay(String button) {
    driver.executeScript(
        """
        const form = arguments[0].form;
        const body = new URLSearchParams(new FormData(form));
        return fetch(form.action, {method: 'POST', body, redirect: 'manual'}).then(() => null);
        """,
        button(button));
  }

  /** Does something in a new tab, and returns to this one. */
  void inAnotherTab(Runnable steps) {
    String first = driver.getWindowHandle();
    driver.switchTo().newWindow(WindowType.TAB);
    try {
      steps.run();
    } finally {
      driver.close();
      driver.switchTo().window(first);
    }
  }

  /** Removes the cookies and the emulations of an earlier test. */
  void reset() {
    driver.executeCdpCommand("Network.clearBrowserCookies", Map.of());
    driver.executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
    moveTo("");
  }

  /** Sets the time zone; an empty one is the machine's. */
  void moveTo(String zone) {
    driver.executeCdpCommand("Emulation.setTimezoneOverride", Map.of("timezoneId", zone));
  }

  void becomePhone() {
    driver.executeCdpCommand("Emulation.setDeviceMetricsOverride", PHONE);
  }

  /** Whether the content of any card is wider than the card. */
  boolean overflows() {
    return (Boolean)
        driver.executeScript(
            "return [...document.querySelectorAll('.card')].some(c => c.scrollWidth > c.clientWidth)");
  }

  /** The texts of all elements that match a CSS selector. */
  List<String> texts(String selector) {
    return driver.findElements(By.cssSelector(selector)).stream().map(WebElement::getText).toList();
  }

  String style(String selector, String property) {
    return driver.findElement(By.cssSelector(selector)).getCssValue(property);
  }

  String attribute(String selector, String name) {
    return driver.findElement(By.cssSelector(selector)).getDomAttribute(name);
  }

  /** What a person reads on the page. */
  String text() {
    return driver.findElement(By.tagName("body")).getText();
  }

  /** Keeps pictures of the page, as a desk and as a phone show it. */
  void picture(String name) {
    take(name);
    becomePhone();
    take(name + "-phone");
    driver.executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
  }

  private void take(String name) {
    try {
      Files.createDirectories(SCREENSHOTS);
      Files.write(SCREENSHOTS.resolve(name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    driver.quit();
  }
}
