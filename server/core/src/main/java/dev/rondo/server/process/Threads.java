package dev.rondo.server.process;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates threads, and ends them before the store is closed. */
public final class Threads {

  private static final Logger LOG = LoggerFactory.getLogger(Threads.class);

  private Threads() {}

  /** A thread that drops further tasks while {@code maxWaiting} wait, and after its end. */
  public static ExecutorService dropping(String name, int maxWaiting) {
    return new ThreadPoolExecutor(
        1,
        1,
        0,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(maxWaiting),
        task -> new Thread(task, name),
        new ThreadPoolExecutor.DiscardPolicy());
  }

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
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
