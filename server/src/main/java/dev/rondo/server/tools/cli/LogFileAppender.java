package dev.rondo.server.tools.cli;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.OutputStreamAppender;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ProcessSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The setting {@code logfile}. The file is opened for each record, as Redis does: so it may be
 * moved away at any time, and logrotate needs no signal.
 */
final class LogFileAppender extends OutputStream {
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
      file.append(new byte[0], 0, 0);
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
    if (!(before instanceof OutputStreamAppender<ILoggingEvent> console)
        || !(console.getEncoder() instanceof PatternLayoutEncoder original)) {
      return;
    }
    LoggerContext context = root.getLoggerContext();
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(context);
    encoder.setPattern(original.getPattern());
    encoder.start();
    OutputStreamAppender<ILoggingEvent> appender = new OutputStreamAppender<>();
    appender.setContext(context);
    appender.setName(path.toString());
    appender.setEncoder(encoder);
    appender.setOutputStream(this);
    appender.start();
    root.addAppender(appender);
    root.detachAppender(console);
  }

  @Override
  public void write(int oneByte) {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  /** A record that cannot be written to the file goes to standard error, with the reason. */
  @Override
  public void write(byte[] bytes, int offset, int length) {
    try {
      append(bytes, offset, length);
    } catch (IOException e) {
      System.err.write(bytes, offset, length);
      System.err.println("cannot write log file " + path + ": " + e);
    }
  }

  private void append(byte[] bytes, int offset, int length) throws IOException {
    try (OutputStream out =
        Files.newOutputStream(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      out.write(bytes, offset, length);
    }
  }
}
