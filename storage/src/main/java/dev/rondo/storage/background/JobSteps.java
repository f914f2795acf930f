package dev.rondo.storage.background;

import dev.rondo.storage.threads.StoreThreads;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Long work of one thread, which waits for its budget after each millisecond. */
public interface JobSteps {
  /** For work outside a node, such as that of a command-line tool. */
  JobSteps UNLIMITED = () -> {};

  /** May wait, so the thread must hold nothing that a client needs. Cheap enough for each row. */
  void pause();

  /** The steps of a job. */
  final class Charged implements JobSteps {
    private static final long STEP_NANOS = 1_000_000;

    private final JobAccount account;
    private final StoreThreads threads;
    private final BooleanSupplier isUrgent;
    private long beganNanos;
    private long cpuNanos;

    Charged(JobAccount account, StoreThreads threads, BooleanSupplier isUrgent) {
      this.account = account;
      this.threads = threads;
      this.isUrgent = isUrgent;
      this.beganNanos = threads.nanoTime();
      this.cpuNanos = threads.cpuNanosOfThread();
    }

    @Override
    public void pause() {
      if (threads.nanoTime() - beganNanos < STEP_NANOS) {
        return;
      }
      long before = cpuNanos;
      cpuNanos = threads.cpuNanosOfThread();
      account.spend(cpuNanos - before);
      if (!isUrgent.getAsBoolean()) {
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        account.whenDue(() -> due.complete(true));
        due.join();
      }
      beganNanos = threads.nanoTime();
    }
  }
}
