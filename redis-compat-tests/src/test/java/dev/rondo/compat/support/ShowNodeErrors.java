package dev.rondo.compat.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/**
 * Adds to each failure the errors of the nodes that have logged since its class began. It reads
 * their files, so it also finds the nodes of a drill, which another process starts, and those of a
 * class that runs at the same time. JUnit finds this class in {@code META-INF/services}.
 */
public final class ShowNodeErrors
    implements BeforeAllCallback,
        TestExecutionExceptionHandler,
        LifecycleMethodExecutionExceptionHandler {
  private static final int MAX_NODES = 12;
  private static final int MAX_ERRORS = 8;
  private static final int MAX_FRAMES = 4;
  private static final int MAX_CHARACTERS = 2000;
  private static final Pattern ERROR =
      Pattern.compile(" level=ERROR |^Exception in thread|^# A fatal error");

  @Override
  public void beforeAll(ExtensionContext context) {
    storeOf(context).put(ShowNodeErrors.class, System.currentTimeMillis());
  }

  private static ExtensionContext.Store storeOf(ExtensionContext context) {
    return context.getStore(ExtensionContext.Namespace.create(ShowNodeErrors.class));
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withErrors(context, failure);
  }

  @Override
  public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withErrors(context, failure);
  }

  @Override
  public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withErrors(context, failure);
  }

  @Override
  public void handleAfterEachMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withErrors(context, failure);
  }

  private static Throwable withErrors(ExtensionContext context, Throwable failure) {
    if (!(failure instanceof TestAbortedException) && Files.isDirectory(ServerProcess.HOMES)) {
      long began = storeOf(context).getOrDefault(ShowNodeErrors.class, Long.class, 0L);
      try {
        errorsSince(began, ServerProcess.HOMES)
            .forEach(errors -> failure.addSuppressed(new ServerOutput(errors)));
      } catch (IOException unreadable) {
        failure.addSuppressed(unreadable);
      }
    }
    return failure;
  }

  /** One text for each node that has errors, beginning with the node that logged last. */
  static List<String> errorsSince(long millis, Path homes) throws IOException {
    List<String> texts = new ArrayList<>();
    try (Stream<Path> all = Files.list(homes)) {
      for (Path output :
          all.map(home -> home.resolve(ServerProcess.OUTPUT))
              .filter(file -> file.toFile().lastModified() >= millis && Files.exists(file))
              .map(file -> Map.entry(file, file.toFile().lastModified()))
              .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
              .map(Map.Entry::getKey)
              .toList()) {
        String errors = texts.size() < MAX_NODES ? errorsIn(output) : "";
        if (!errors.isEmpty()) {
          texts.add("errors in " + output + "\n" + errors);
        }
      }
    }
    return texts;
  }

  /** The first different errors, each with the top of its stack trace and with its causes. */
  private static String errorsIn(Path output) throws IOException {
    Map<String, StringBuilder> errors = new LinkedHashMap<>();
    try (Stream<String> lines = Files.lines(output, ISO_8859_1)) {
      StringBuilder current = null;
      int frames = 0;
      for (String line : (Iterable<String>) lines::iterator) {
        if (ERROR.matcher(line).find()) {
          String kind = line.replaceAll("\\d+", "");
          boolean isShown = errors.size() < MAX_ERRORS && !errors.containsKey(kind);
          current = isShown ? errors.computeIfAbsent(kind, _ -> new StringBuilder()) : null;
        } else if (line.startsWith("time=")) {
          current = null;
        }
        frames = line.startsWith("\t") ? frames + 1 : 0;
        if (current != null && frames <= MAX_FRAMES && current.length() < MAX_CHARACTERS) {
          current.append(line).append('\n');
        }
      }
    }
    return String.join("", errors.values());
  }
}
