package dev.rondo.server.command.durability;

import static dev.rondo.server.command.table.CommandFlag.BLOCKING;
import static dev.rondo.server.command.table.CommandGroup.GENERIC;

import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.waiting.WaitTimeout;
import dev.rondo.server.redis.syntax.Numbers;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * WAIT and WAITAOF. A single node has no replicas, so WAIT for one lasts until its timeout, or
 * forever without one; no thread waits meanwhile. In a cluster WAIT asks the replicas. Inside EXEC
 * and scripts both reply at once, and WAIT with 0, because other nodes cannot be asked there.
 */
public final class WaitCommands {
  private static final int REPLICAS_IN_STEP = 0;
  private static final long WATCH_MILLIS = 250;

  private final InstantSource clock;
  private final Timer timer;
  private final LogSync log;

  public WaitCommands(InstantSource clock, Timer timer, LogSync log) {
    this.clock = clock;
    this.timer = timer;
    this.log = log;
  }

  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("wait", 3, GENERIC, this::waitForReplicas)
            .flags(BLOCKING)
            .withoutGroupCategory()
            .categories("connection")
            .tips("request_policy:all_shards", "response_policy:agg_min")
            .since("3.0.0")
            .summary("Waits until so many replicas have this connection's writes."),
        CommandSpec.named("waitaof", 4, GENERIC, this::waitForLogs)
            .flags(BLOCKING)
            .withoutGroupCategory()
            .categories("connection")
            .tips("request_policy:all_shards", "response_policy:agg_min")
            .since("7.2.0")
            .summary(
                "Waits until this connection's writes are on the disk, here or elsewhere too."));
  }

  private void waitForReplicas(Invocation call) {
    call.waitsOnPurpose();
    long replicas = Numbers.parseLong(call.argument(1));
    long timeoutMillis = WaitTimeout.wholeMillis(call.argument(2));
    if (call.mayWait() && call.keyspace().replicas() > 1) {
      new ReplicaWait(call, timer, clock, Math.max(0, replicas), timeoutMillis).ask();
      return;
    }
    Runnable answer = () -> call.reply(out -> out.integer(REPLICAS_IN_STEP));
    if (replicas <= REPLICAS_IN_STEP || !call.mayWait()) {
      answer.run();
    } else {
      awaitTimeout(call, ReplicaWait.endOf(timeoutMillis, clock), answer);
    }
  }

  /**
   * Waits for replicas that will not come. A client that leaves meanwhile is closed, because its
   * connection would otherwise stay until it is answered.
   */
  private void awaitTimeout(Invocation call, long endMillis, Runnable answer) {
    long leftMillis = endMillis - clock.millis();
    if (leftMillis <= 0) {
      answer.run();
    } else if (ReplicaWait.isAbandoned(call)) {
      call.session().connection().closeUnanswered();
    } else {
      timer.after(Math.min(leftMillis, WATCH_MILLIS), () -> awaitTimeout(call, endMillis, answer));
    }
  }

  private void waitForLogs(Invocation call) {
    call.waitsOnPurpose();
    long local =
        Numbers.within(
            0,
            1,
            Numbers.parseLong(call.argument(1)),
            "ERR value is out of range, value must between 0 and 1");
    long replicas = Numbers.parseCount(call.argument(2));
    long timeoutMillis = WaitTimeout.wholeMillis(call.argument(3));
    LogWait wait = new LogWait(call, log.isSynced());
    boolean enough = (local == 0 || wait.synced) && replicas <= REPLICAS_IN_STEP;
    if (enough || !call.mayWait()) {
      wait.answer();
      return;
    }
    log.whenSynced(() -> wait.synced(replicas <= REPLICAS_IN_STEP));
    if (replicas > REPLICAS_IN_STEP) {
      awaitTimeout(call, ReplicaWait.endOf(timeoutMillis, clock), wait::answer);
    } else if (timeoutMillis > 0) {
      timer.after(timeoutMillis, wait::answer);
    }
  }

  /**
   * One call of WAITAOF that is waiting: answered by the log or by the timer, whichever comes
   * first.
   */
  private static final class LogWait {
    private final Invocation call;
    private final AtomicBoolean answered = new AtomicBoolean();
    private volatile boolean synced;

    LogWait(Invocation call, boolean synced) {
      this.call = call;
      this.synced = synced;
    }

    void synced(boolean isEnough) {
      synced = true;
      if (isEnough) {
        answer();
      }
    }

    void answer() {
      if (answered.compareAndSet(false, true)) {
        long local = synced ? 1 : 0;
        call.reply(out -> {
          out.array(2);
          out.integer(local);
          out.integer(REPLICAS_IN_STEP);
        });
      }
    }
  }
}
