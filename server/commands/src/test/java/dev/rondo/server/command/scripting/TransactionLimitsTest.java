package dev.rondo.server.command.scripting;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rondo's own limits abort a MULTI, script or function whole; Redis's errors do not. */
final class TransactionLimitsTest {
  private static final String DEBIT = "redis.call('decr', 'from') redis.call('publish', 'c', 'm') ";
  private static final String CREDIT = " return redis.call('incr', 'to')";

  private final ScriptingNode node = new ScriptingNode();

  @AfterEach
  void close() {
    node.close();
  }

  private void assertNothingWasDone() {
    assertThat(node.harness.run("mget", "from", "to")).isEqualTo("*2\r\n$-1\r\n$-1\r\n");
    assertThat(node.messages).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          redis.call('set', 'receipt', ('x'):rep(100000))     | no room for the changes
          redis.call('publish', 'c', ('x'):rep(100000))       | no room for the messages
          redis.call('fail', 'large')                         | too large
          redis.call('fail', 'scan')                          | no replica
          redis.call('fail', 'wait')                          | waited too long
          local t = {} for i = 1, 1e9 do t[i] = {} end        | not enough memory
          local s = ('x'):rep(2^40)                           | resulting string too large
          local at = ('x'):find(('a'):rep(20000))             | pattern (too long)
          """)
  void limitAbortsAScriptEvenIfItIsCaught(String step, String error) {
    node.isMemoryFull = true;
    String caught = DEBIT + "pcall(function() " + step + " end)" + CREDIT;
    node.harness.run(
        "function",
        "load",
        "#!lua name=bank\nredis.register_function('pay', function() " + caught + " end)");

    assertThat(node.eval(DEBIT + step + CREDIT)).startsWith("-").contains(error);
    assertThat(node.eval(caught)).startsWith("-").contains(error);
    assertThat(node.eval(DEBIT + step.replace(".call", ".pcall") + CREDIT)).contains(error);
    assertThat(node.harness.run("fcall", "pay", "0")).startsWith("-").contains(error);
    assertThat(node.exec("decr from", "publish c m", "fcall pay 0", "incr to"))
        .startsWith("-")
        .contains(error);
    assertNothingWasDone();
  }

  @ParameterizedTest
  @CsvSource({
    "large, EXECABORT Transaction discarded because of: too large",
    "scan, CLUSTERDOWN no replica",
    "wait, TIMEOUT waited too long"
  })
  void limitAbortsMulti(String kind, String error) {
    assertThat(node.exec("decr from", "publish c m", "fail " + kind, "incr to"))
        .isEqualTo("-" + error + "\r\n");
    assertNothingWasDone();
  }

  @Test
  void errorOfRedisUndoesNothing() {
    node.harness.run("set", "text", "x");
    assertThat(node.exec("decr from", "publish c m", "incr text", "incr to")).startsWith("*4");
    assertThat(node.eval(DEBIT + "redis.call('incr', 'text')" + CREDIT)).contains("not an integer");

    assertThat(node.harness.run("mget", "from", "to")).isEqualTo("*2\r\n$2\r\n-2\r\n$1\r\n1\r\n");
    assertThat(node.messages).containsExactly("m", "m");
  }

  @Test
  void messagesOfMultiAndOfItsScriptsKeepTheirOrder() {
    node.exec("publish c 1", "eval \"redis.call('publish', 'c', '2')\" 0", "publish c 3");
    assertThat(node.messages).containsExactly("1", "2", "3");
  }
}
