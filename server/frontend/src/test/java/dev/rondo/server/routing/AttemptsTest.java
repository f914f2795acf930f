package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.request.forward.MovedException;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.dispatch.DataLimit;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.storage.version.HybridClock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AttemptsTest {

  private final AtomicInteger runs = new AtomicInteger();

  @Test
  void commandThatIsNeverForwardedRunsOnceUnderAt() {
    try (FrontEnds cluster = new FrontEnds(3, 3)) {
      FrontEnd node = cluster.node(0);
      CommandSpec moving =
          write(
                  "moving",
                  call -> {
                    runs.incrementAndGet();
                    call.fail(new MovedException(cluster.node(1).id));
                  })
              .flags(CommandFlag.NEVER_FORWARDED);
      assertThat(node.runWith(moving, "AT QUORUM moving k")).startsWith("-CLUSTERDOWN ");
      assertThat(runs).hasValue(1);
      assertThat(cluster.network.forwarded).isEmpty();
    }
  }

  @Test
  void refusedRetryDoesNotSayThatNothingWasDone() {
    try (FrontEnds cluster = new FrontEnds(3, 3)) {
      FrontEnd other = cluster.node(2);
      cluster.network.faults.add(DirectNetwork.Fault.LOST);
      cluster.whileWaiting = () -> cluster.ring.dead.add(other.id); // so the retry runs here
      CommandSpec failing =
          write("failing", call -> call.fail(CommandException.refusal(DataLimit.REFUSAL)))
              .idempotent();
      assertThat(cluster.node(0).runWith(failing, "failing " + cluster.keyOf(other, "k")))
          .startsWith("-TIMEOUT ");
    }
  }

  @Test
  void retryAfterASuspensionUndoesNoLaterWrite() {
    try (FrontEnds cluster = new FrontEnds(3, 3)) {
      FrontEnd other = cluster.node(2);
      String key = cluster.keyOf(other, "k");
      cluster.network.faults.add(DirectNetwork.Fault.ANSWER_LOST);
      // only the time of day goes on
      cluster.network.whileAnswerIsLost =
          () -> {
            cluster.clock.advanceMillis(1000);
            var _ = other.start(other.newSession(), "SET " + key + " later");
            cluster.clock.advanceMillis(1000);
          };
      assertThat(cluster.node(0).run("SET " + key + " first")).startsWith("-TIMEOUT ");
      assertThat(other.run("GET " + key)).contains("later");
    }
  }

  @Test
  void retrySeesTheFirstAttemptOfANodeWhoseClockIsBehind() {
    try (FrontEnds cluster = new FrontEnds(3, 3)) {
      FrontEnd sender = cluster.node(0);
      String key = cluster.keyOf(cluster.node(2), "k");
      assertThat(sender.run("SET " + key + " v")).startsWith("+OK");
      sender.replica.observe(HybridClock.plusMillis(sender.replica.nextHybridTime(), 100));
      cluster.network.faults.add(DirectNetwork.Fault.ANSWER_LOST);
      assertThat(sender.run("DEL " + key)).as("not 0").startsWith("-TIMEOUT ");
    }
  }

  @Test
  void writeThatWaitedLongOnItsOwnNodeIsStillRedirected() {
    try (FrontEnds cluster = new FrontEnds(3, 3)) {
      FrontEnd node = cluster.node(0);
      CommandSpec waiting =
          write(
              "incr",
              call -> {
                cluster.nanos.addAndGet(TimeUnit.SECONDS.toNanos(10));
                call.fail(new MovedException(cluster.node(1).id));
              });
      var _ = node.runWith(waiting, "incr " + cluster.keyOf(node, "k"));
      assertThat(cluster.network.forwarded)
          .contains(new DirectNetwork.Forwarded(node.id, cluster.node(1).id));
    }
  }

  @Test
  void attemptThatDidNotRunDoesNotMakeTheNextOneLate() {
    try (FrontEnds cluster = new FrontEnds(3, 3)) {
      FrontEnd other = cluster.node(2);
      String key = cluster.keyOf(other, "k");
      cluster.network.faults.add(DirectNetwork.Fault.UNAVAILABLE);
      cluster.whileWaiting =
          () -> {
            cluster.whileWaiting = () -> {};
            assertThat(other.run("SET " + key + " between")).startsWith("+OK");
            cluster.clock.advanceMillis(100);
          };
      assertThat(cluster.node(0).run("SET " + key + " last")).startsWith("+OK");
    }
  }

  private static CommandSpec write(String name, Handler handler) {
    return CommandSpec.named(name, 2, CommandGroup.GENERIC, handler)
        .flags(CommandFlag.WRITE)
        .keys(KeySpec.one("RW"));
  }
}
