package dev.rondo.server.tools.cli;

import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.OutputStreamAppender;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ProcessSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The setting {@code logfile}. The file is opened for each record, as Redis does: so it may be
 * moved away at any time, and logrotate needs no signal.
 */
final class LogFileAppender {
  private static final String STDERR = "stderr";

  private final Path path;

  private LogFileAppender(Path path) {
    this.path = path;
  }

  /**
   * Sends the log to the file that the settings name; without one it stays on standard error.
   *
   * @throws IOException when the file cannot be written
   */
  static void use(Config config) throws IOException {
    Path path = ProcessSettings.file(config, ProcessSettings.LOGFILE);
    if (path == null) {
      return;
    }
    LogFileAppender file = new LogFileAppender(path);
    try {
      Path directory = path.getParent();
      if (directory != null) {
        Files.createDirectories(directory);
      }
      file.append(new byte[0]);
    } catch (IOException e) {
      throw new IOException("cannot write log file " + path + ": " + e, e);
    }
    if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)
        instanceof ch.qos.logback.classic.Logger root) {
      file.replaceStandardError(root);
    }
  }

  /** Takes the place of the appender of {@link LogFormat}, with its pattern. */
  private void replaceStandardError(ch.qos.logback.classic.Logger root) {
    Appender<ILoggingEvent> before = root.getAppender(STDERR);
    String pattern;
    if (before instanceof LogAppender own) {
      pattern = own.pattern();
    } else if (before instanceof OutputStreamAppender<ILoggingEvent> configured
        && configured.getEncoder() instanceof PatternLayoutEncoder encoder) {
      pattern = encoder.getPattern();
    } else {
      return;
    }
    root.addAppender(
        LogAppender.start(root.getLoggerContext(), path.toString(), pattern, this::write));
    root.detachAppender(before);
  }

  /** A record that cannot be written to the file goes to standard error, with the reason. */
  private void write(byte[] bytes) {
    try {
      append(bytes);
    } catch (IOException e) {
      System.err.write(bytes, 0, bytes.length);
      System.err.println("cannot write log file " + path + ": " + e);
    }
  }

  private void append(byte[] bytes) throws IOException {
    Files.write(path, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }
}
