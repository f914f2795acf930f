package dev.rondo.compat.apps;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.Prerequisites;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Headless Chromium behind a reverse proxy: the program {@code src/test/node/browser.js}. */
final class Browser implements AutoCloseable {
  private static final String OK = "ok ";

  private final Process process;
  private final PrintWriter commands;
  private final BufferedReader answers;

  /** Skips the test without Node.js or Chromium. */
  Browser(int consolePort) throws IOException {
    ExpressApplication.requireNode();
    Optional<Path> chromium =
        Stream.of("chromium", "chromium-browser", "google-chrome")
            .flatMap(name -> Prerequisites.findProgram(name).stream())
            .findFirst();
    Prerequisites.require(chromium.isPresent(), "chromium is not installed");
    process =
        new ProcessBuilder(
                "node",
                "browser.js",
                chromium.orElseThrow().toString(),
                Integer.toString(consolePort))
            .directory(ExpressApplication.install().toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    commands = new PrintWriter(process.getOutputStream(), true, UTF_8);
    answers = process.inputReader(UTF_8);
  }

  /** Runs a command of the program, and returns its result. */
  String run(String command, String argument) throws IOException {
    commands.println(command + "\t" + argument);
    String answer = answers.readLine();
    assertThat(answer).as("%s %s", command, argument).startsWith(OK);
    return answer.substring(OK.length());
  }

  /** Waits until the page has an element; the selector is Playwright's. */
  void await(String selector) throws IOException {
    run("await", selector);
  }

  /** The texts of all elements that match now. */
  List<String> texts(String selector) throws IOException {
    String texts = run("texts", selector);
    return texts.isEmpty() ? List.of() : List.of(texts.split("\t", -1));
  }

  /** Presses Tab until an element has the focus. */
  void tabTo(String selector) throws IOException {
    await(selector);
    for (int presses = 0; !hasFocus(selector); presses++) {
      assertThat(presses).as("presses of Tab to reach %s", selector).isLessThan(50);
      run("press", "Tab");
    }
  }

  private boolean hasFocus(String selector) throws IOException {
    return Boolean.parseBoolean(
        run("evaluate", "document.activeElement.matches(`" + selector + "`)"));
  }

  @Override
  public void close() {
    commands.close(); // the program ends the browser, and then itself
    process.onExit().completeOnTimeout(process, 30, TimeUnit.SECONDS).join().destroyForcibly();
  }
}
