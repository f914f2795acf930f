package dev.rondo.server.command.scripting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level.Named;
import dev.rondo.server.config.consistency.ConsistencyChoice;
import dev.rondo.server.config.consistency.ConsistencyPolicy;
import dev.rondo.server.config.consistency.ConsistencyRule;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A transaction runs at SERIAL if any key that it uses has that level. */
final class SerialKeysTest {
  private static final Consistency SERIAL = new Consistency(Named.QUORUM, Named.SERIAL);
  private static final String LOCK =
      "redis.call('incr', 'runs') redis.call('publish', 'c', 'm')"
          + " return redis.pcall('setnx', 'lock:1', 'mine')";

  private final ScriptingNode node = new ScriptingNode();

  @BeforeEach
  void setPatterns() {
    List<ConsistencyRule> patterns =
        List.of(
            new ConsistencyRule("lock:*", new ConsistencyChoice(null, Named.SERIAL), null, null),
            new ConsistencyRule("all:*", new ConsistencyChoice(null, Named.ALL), null, null));
    node.harness.policy(
        new ConsistencyPolicy(Consistency.QUORUM, List.of(), patterns, 3, ConsistencyChoice.NONE));
  }

  @AfterEach
  void close() {
    node.close();
  }

  private void assertRanOnceAtSerial() {
    assertThat(node.opened).containsExactly(Consistency.QUORUM, SERIAL);
    assertThat(node.harness.run("get", "runs")).isEqualTo("$1\r\n1\r\n");
    assertThat(node.messages).containsExactly("m");
  }

  @Test
  void undeclaredKeyRestartsAScript() {
    assertThat(node.eval(LOCK)).isEqualTo(":1\r\n");
    assertRanOnceAtSerial();
  }

  @Test
  void undeclaredKeyRestartsTheMultiOfAScript() {
    assertThat(node.exec("incr other", "eval \"" + LOCK + "\" 0")).isEqualTo("*2\r\n:1\r\n:1\r\n");
    assertRanOnceAtSerial();
  }

  @Test
  void watchedKeyCounts() {
    node.harness.run("watch", "lock:1");
    node.exec("eval \"return redis.call('incr', 'other')\" 0");
    assertThat(node.opened).containsExactly(SERIAL);
  }

  @Test
  void keyWithLevelAllDoesNotHideIt() {
    node.harness.run("eval", LOCK, "2", "all:1", "lock:1");
    assertThat(node.opened).containsExactly(SERIAL);
  }
}
