package dev.rondo.examples.social;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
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
    patience = new WebDriverWait(driver, Duration.ofSeconds(15));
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

  /** Presses a button and waits for the next page. */
  void press(String button) {
    WebElement page = driver.findElement(By.tagName("html"));
    driver.findElement(By.xpath("//button[contains(., '" + button + "')]")).click();
    patience.until(ExpectedConditions.stalenessOf(page));
  }

  /** What a person reads on the page. */
  String text() {
    return driver.findElement(By.tagName("body")).getText();
  }

  /** Keeps pictures of the page, as a desk and as a phone show it. */
  void picture(String name) {
    take(name);
    driver.executeCdpCommand("Emulation.setDeviceMetricsOverride", PHONE);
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
