package dev.rondo.server.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import dev.rondo.cluster.data.keyspace.RefusedException;
import dev.rondo.server.edge.net.EventLoopNames;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Writes the records of the server log, and lets no event loop wait for that. */
final class LogAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
  private final PatternLayoutEncoder encoder = new PatternLayoutEncoder();
  private final QueuedOutput output;

  private LogAppender(LoggerContext loggers, Consumer<byte[]> target) {
    output =
        new QueuedOutput(
            target,
            Executors.newSingleThreadExecutor(
                Thread.ofPlatform().name("rondo-log").daemon().factory()),
            count -> encoder.encode(loss(loggers, count)));
  }

  /**
   * Creates an appender that is ready.
   *
   * @param target takes whole lines, and may wait
   */
  static LogAppender start(
      LoggerContext loggers, String name, String pattern, Consumer<byte[]> target) {
    LogAppender appender = new LogAppender(loggers, target);
    appender.encoder.setContext(loggers);
    appender.encoder.setPattern(pattern);
    appender.encoder.start();
    appender.setContext(loggers);
    appender.setName(name);
    appender.start();
    return appender;
  }

  /** Writes the lines that still wait, because their thread ends with the process. */
  static void flushAll() {
    if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root) {
      root.iteratorForAppenders()
          .forEachRemaining(appender -> {
            if (appender instanceof LogAppender own) {
              own.output.writeWaiting();
            }
          });
    }
  }

  String pattern() {
    return encoder.getPattern();
  }

  @Override
  protected void append(ILoggingEvent event) {
    if (EventLoopNames.includes(event.getThreadName())) {
      output.writeLater(lineOf(event));
    } else {
      output.write(lineOf(event));
    }
  }

  /**
   * Encodes a record. Error replies and number parsers quote a client's arguments, which may be
   * keys, so their messages are removed wherever they appear, including those of their wrappers.
   */
  private byte[] lineOf(ILoggingEvent event) {
    byte[] line = encoder.encode(event);
    return event.getThrowableProxy() instanceof ThrowableProxy thrown
        ? redacted(new String(line, UTF_8), thrown).getBytes(UTF_8)
        : line;
  }

  private static String redacted(String line, @Nullable IThrowableProxy proxy) {
    if (!(proxy instanceof ThrowableProxy thrown)) {
      return line;
    }
    String text = line;
    if (thrown.getThrowable() instanceof RefusedException
        || thrown.getThrowable() instanceof NumberFormatException) {
      text = text.replace(thrown.getThrowable().toString(), thrown.getClassName() + ": (redacted)");
    }
    for (IThrowableProxy suppressed : thrown.getSuppressed()) {
      text = redacted(text, suppressed);
    }
    return redacted(text, thrown.getCause());
  }

  private static ILoggingEvent loss(LoggerContext loggers, long count) {
    String message = "event=log-lines-dropped count=" + count + " the log is written too slowly";
    return new LoggingEvent(
        Logger.FQCN, loggers.getLogger(LogAppender.class), Level.WARN, message, null, null);
  }
}
