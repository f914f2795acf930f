package dev.rondo.server.admin.warmup;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Keeps some work, and the threads that it starts, out of the log. */
final class MutedLog extends TurboFilter {
  /** Work that may fail. */
  interface Work {
    long run() throws IOException;
  }

  @SuppressWarnings("ThreadLocalUsage") // threads that outlive the work must log again
  private final ThreadLocal<@Nullable Boolean> isMuted = new InheritableThreadLocal<>();

  private MutedLog() {}

  /** Runs the work, and returns its result. */
  static long during(Work work) throws IOException {
    if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
      return work.run();
    }
    MutedLog filter = new MutedLog();
    filter.isMuted.set(true);
    filter.start();
    context.addTurboFilter(filter);
    try {
      return work.run();
    } finally {
      context.getTurboFilterList().remove(filter);
    }
  }

  @Override
  public FilterReply decide(
      Marker marker,
      Logger logger,
      Level level,
      String format,
      Object[] arguments,
      Throwable cause) {
    return isMuted.get() == null ? FilterReply.NEUTRAL : FilterReply.DENY;
  }
}
