package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.redis.lua.LuaState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** EVALSHA on a node that has the script, for a key of a node that lacks it at first. */
final class ForwardedScriptTest {
  private static final String SCRIPT = "return redis.call('incr', KEYS[1]) --" + "-".repeat(5000);

  private final FrontEnds cluster = new FrontEnds(3, 3, true);
  private final FrontEnd sender = cluster.node(0);
  private final FrontEnd receiver = cluster.node(1);
  private final String key = cluster.keyOf(receiver, "k");
  private final String call = "evalsha %s 1 %s".formatted(LuaState.sha1(Bytes.of(SCRIPT)), key);

  ForwardedScriptTest() {
    sender.scripts.load(sender.scripts.of(Bytes.of(SCRIPT)));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void textTravelsOnlyWhileTheReceiverLacksIt() {
    assertThat(sender.run(call)).isEqualTo(":1\r\n");
    assertThat(cluster.network.forwardedBytes.getAndSet(0)).isGreaterThan(SCRIPT.length());

    assertThat(sender.run(call)).isEqualTo(":2\r\n");
    assertThat(cluster.network.forwardedBytes.get()).isLessThan(200);

    receiver.scripts.clear();
    assertThat(sender.run(call)).isEqualTo(":3\r\n");
  }

  @Test
  void senderDoesNotEvictAScriptThatItForwards() {
    sender.scripts.clear();
    sender.scripts.evaluated(sender.scripts.of(Bytes.of(SCRIPT)));
    for (int i = 1; i <= 600; i++) {
      sender.scripts.evaluated(sender.scripts.of(Bytes.of("return " + i)));
      if (i % 50 == 0) {
        assertThat(sender.run(call)).isEqualTo(":" + i / 50 + "\r\n");
      }
    }
    receiver.scripts.clear();

    assertThat(sender.run(call)).isEqualTo(":13\r\n");
  }

  @Test
  void commandsBeforeAMissingScriptRunOnce() {
    assertThat(sender.runBatch("incr " + key, call)).containsExactly(":1\r\n", ":2\r\n");

    receiver.scripts.clear();
    sender.run("multi");
    sender.run("incr " + key);
    sender.run(call);
    assertThat(sender.run("exec")).isEqualTo("*2\r\n:3\r\n:4\r\n");
  }

  @Test
  void scriptThatNoNodeHasIsUnknown() {
    sender.scripts.clear();

    assertThat(sender.run(call)).startsWith("-NOSCRIPT ");
  }

  @Test
  void lostAnswerDoesNotRunTheScriptAgain() {
    sender.run(call);
    cluster.network.faults.add(DirectNetwork.Fault.ANSWER_LOST);

    assertThat(sender.run(call)).startsWith("-TIMEOUT ");
    assertThat(sender.run(call)).isEqualTo(":3\r\n");
  }
}
