package dev.rondo.server.process;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends threads before the store is closed. */
public final class Threads {

  private static final Logger LOG = LoggerFactory.getLogger(Threads.class);

  private Threads() {}

  /** Interrupts work that uses the store, and waits for its end. */
  public static void stop(ExecutorService thread) {
    thread.shutdownNow();
    await(thread);
  }

  /** Waits for the end of such work. */
  public static void await(ExecutorService thread) {
    thread.shutdown();
    try {
      if (!thread.awaitTermination(1, TimeUnit.MINUTES)) {
        LOG.error("a thread still uses the store");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
