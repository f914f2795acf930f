package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.AgainstEachServer;
import dev.rondo.compat.support.RawClient;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Scripts that take too long, and the replies that other clients get then. */
class SlowScriptTest extends AgainstEachServer {
  private static final String BUSY =
      "-BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.\r\n";

  @Override
  protected String[] options() {
    return new String[] {"--busy-reply-threshold", "100"};
  }

  @Override
  protected String notForACluster() {
    return "a script there has as long as any request";
  }

  @Test
  void aScriptThatOnlyReadsIsKilled() {
    try (RawClient slow = server().connect();
        RawClient other = server().connect()) {
      slow.send("EVAL", "while true do pcall(redis.call, 'get', KEYS[1]) end", "1", "k");
      Awaitility.await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> other.call("EVAL", "return 1", "1", "k").encode().equals(BUSY));
      assertThat(other.call("SCRIPT", "KILL").encode()).isEqualTo("+OK\r\n");
      assertThat(slow.read().encode())
          .contains("Script killed by user with SCRIPT KILL")
          .contains(", on @user_script:1.");
      Awaitility.await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> other.call("EVAL", "return 1", "1", "k").encode().equals(":1\r\n"));
      assertThat(other.call("SCRIPT", "KILL").encode())
          .isEqualTo("-NOTBUSY No scripts in execution right now.\r\n");
    }
  }

  @Test
  void aScriptThatHasWrittenIsKilledAndChangesNothing() {
    skipOnRedis("there the changes of a script cannot be undone");
    try (RawClient slow = server().connect();
        RawClient other = server().connect()) {
      slow.send("EVAL", "redis.call('set', KEYS[1], 1) while true do end", "1", "k");
      Awaitility.await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> other.call("EVAL", "return 1", "1", "k").encode().equals(BUSY));
      assertThat(other.call("SCRIPT", "KILL").encode()).isEqualTo("+OK\r\n");
      assertThat(slow.read().encode()).contains("Script killed by user with SCRIPT KILL");
      assertThat(other.call("EXISTS", "k").encode()).isEqualTo(":0\r\n");
    }
  }

  @Test
  void aTransactionEndsWithItsKilledScript() {
    killTransactionAfter("SET", "k", "1");
  }

  @Test
  void aKilledTransactionDoesNotConfirmItsMessages() {
    killTransactionAfter("EVAL", "return redis.call('publish', 'news', 1)", "0");
  }

  private void killTransactionAfter(String... command) {
    skipOnRedis("there the changes of a transaction cannot be undone");
    try (RawClient slow = server().connect();
        RawClient other = server().connect()) {
      slow.call("MULTI");
      slow.call(command);
      slow.call("EVAL", "while true do end", "1", "k");
      slow.send("EXEC");
      Awaitility.await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> other.call("EVAL", "return 1", "1", "k").encode().equals(BUSY));
      assertThat(other.call("SCRIPT", "KILL").encode()).isEqualTo("+OK\r\n");
      assertThat(slow.read().encode())
          .isEqualTo("-ERR Script killed by user with SCRIPT KILL...\r\n");
      assertThat(other.call("EXISTS", "k").encode()).isEqualTo(":0\r\n");
    }
  }

  @Test
  void aPauseHoldsBackTheRestOfAPipeline() {
    skipOnRedis("there a busy script keeps CLIENT PAUSE out");
    try (RawClient slow = server().connect();
        RawClient other = server().connect()) {
      slow.sendRaw(
          "EVAL \"while true do end\" 1 k\r\nEVAL \"return redis.call('incr', KEYS[1])\" 1 k\r\n");
      Awaitility.await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> other.call("EVAL", "return 1", "1", "k").encode().equals(BUSY));
      other.call("CLIENT", "PAUSE", "60000", "WRITE");
      other.call("SCRIPT", "KILL");
      assertThat(slow.read().encode()).contains("Script killed");
      assertThat(other.call("INFO", "clients").encode()).contains("blocked_clients:1");
      other.call("CLIENT", "UNPAUSE");
      assertThat(slow.read().encode()).isEqualTo(":1\r\n");
    }
  }

  /** Keys that change all the time: the script must end, and writers of them wait for it. */
  @Test
  void aScriptOnBusyKeysEnds() throws Exception {
    AtomicBoolean ended = new AtomicBoolean();
    try (RawClient client = server().connect();
        RawClient writer = server().connect()) {
      Thread writing =
          new Thread(() -> {
            for (int i = 0; !ended.get(); i = (i + 1) % 500) {
              writer.call("SET", "busy:" + i, "v");
            }
          });
      writing.start();
      try {
        for (int round = 0; round < 20; round++) {
          assertThat(
                  client
                      .call(
                          "EVAL",
                          "for i = 0, 499 do redis.call('append', 'busy:' .. i, 'w') end return 'done'",
                          "0")
                      .encode())
              .isEqualTo("$4\r\ndone\r\n");
        }
      } finally {
        ended.set(true);
        writing.join();
      }
    }
  }

  @Test
  void aFunctionThatOnlyReadsIsKilled() {
    try (RawClient slow = server().connect();
        RawClient other = server().connect()) {
      other.call(
          "FUNCTION",
          "LOAD",
          "REPLACE",
          "#!lua name=slow\nredis.register_function('slow', function() while true do end end)");
      slow.send("FCALL", "slow", "1", "k");
      Awaitility.await()
          .atMost(Duration.ofSeconds(20))
          .until(() ->
              other
                  .call("EVAL", "return 1", "1", "k")
                  .encode()
                  .contains("only call FUNCTION KILL"));
      assertThat(other.call("FUNCTION", "STATS").encode())
          .contains("$7\r\ncommand\r\n*4\r\n$5\r\nFCALL\r\n$4\r\nslow\r\n");
      assertThat(other.call("SCRIPT", "KILL").encode())
          .startsWith("-BUSY Redis is busy running a script. You can only call FUNCTION KILL");
      assertThat(other.call("FUNCTION", "KILL").encode()).isEqualTo("+OK\r\n");
      assertThat(slow.read().encode())
          .isEqualTo(
              "-ERR Script killed by user with SCRIPT KILL... script: slow, on"
                  + " @user_function:2.\r\n");
    }
  }
}
