package dev.rondo.server.tools.cli;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.core.spi.ContextAwareBase;

/**
 * Sets up logging: one line for each record on standard error, in the form key=value. Logback finds
 * this class in {@code META-INF/services}. A file in XML would take a tenth of each start.
 */
public final class LogFormat extends ContextAwareBase implements Configurator {
  private static final String PATTERN =
      "time=%d{\"yyyy-MM-dd'T'HH:mm:ss.SSSXXX\"} level=%level thread=%thread logger=%logger{0}"
          + " %replace(%msg){'[\\r\\n]+', ' | '}%n";

  @Override
  public ExecutionStatus configure(LoggerContext loggers) {
    if (System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    Logger root = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
    root.addAppender(LogAppender.start(loggers, "stderr", PATTERN, LogFormat::print));
    root.setLevel(Level.WARN);
    loggers.getLogger("dev.rondo").setLevel(Level.INFO); // until the setting loglevel is read
    loggers.getLogger("io.netty").setLevel(Level.WARN);
    loggers.getLogger("software.amazon").setLevel(Level.OFF); // the SDK may log credentials
    loggers.getLogger("com.moilioncircle").setLevel(Level.OFF); // rondo import reports its failures
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  private static void print(byte[] lines) {
    System.err.write(lines, 0, lines.length);
    System.err.flush();
  }
}
