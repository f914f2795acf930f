package dev.rondo.server.command.scripting;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Which scripts run without a thread. Only those on a thread open a transaction of their own. */
final class InlineScriptsTest {
  private final ScriptingNode node = new ScriptingNode();

  @AfterEach
  void close() {
    node.close();
  }

  /** The first call has another slot, because its thread may hold that after the reply. */
  private String secondCall(String script) {
    node.harness.run("eval", script, "1", "other", "first");
    node.opened.clear();
    return node.harness.run("eval", script, "1", "k", "second");
  }

  @Test
  void shortScriptNeedsNoThread() {
    assertThat(secondCall("local t = {} table.insert(t, redis.call('incr', KEYS[1])) return t"))
        .isEqualTo("*1\r\n:1\r\n");
    assertThat(node.opened).isEmpty();
  }

  @Test
  void errorKeepsEarlierWritesAsInRedis() {
    assertThat(secondCall("redis.call('set', KEYS[1], 'x') redis.call('incr', KEYS[1])"))
        .startsWith("-ERR value is not an integer or out of range script:");
    assertThat(node.opened).isEmpty();
    assertThat(node.harness.run("get", "k")).isEqualTo("$1\r\nx\r\n");
  }

  @Test
  void lineOfADiscardedRunIsLoggedOnce() {
    Logger logger = (Logger) LoggerFactory.getLogger("dev.rondo.script");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try {
      var _ =
          secondCall(
              "pcall(redis.log, redis.LOG_WARNING, ARGV[1]) redis.call('get', 'undeclared')");
    } finally {
      logger.detachAppender(log);
    }
    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .filteredOn(line -> line.matches("first|second")) // other tests share the logger
        .containsExactly("first", "second");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "for i = 1, 100000 do end",
        "for i = 1, 100 do redis.call('get', KEYS[1]) end",
        "redis.call('get', 'undeclared')",
        "redis.pcall('get', 'undeclared')",
        "redis.call('publish', 'channel', 'message')",
        "pcall(string.match, 'aaa', 'a*a*b')",
        "local s = ('a'):gsub('a', 'b')",
        "string.find('aaa', 'a*b')",
        "table.insert({}, -1000, 1)",
        "table.sort({2, 1})",
        "local s = 'x' for i = 1, 10 do s = s .. s end s:upper()",
        "loadstring('return 1')",
        "coroutine.wrap(function() end)()",
        "local s = 'x' for i = 1, 21 do s = s .. s end",
        "local s = 'x' for i = 1, 16 do s = s .. s end for i = 1, 9 do redis.sha1hex(s) end"
      })
  void scriptThatMayTakeLongMovesToAThreadAndTakesEffectOnce(String step) {
    assertThat(
            secondCall(
                "local n = redis.call('incr', KEYS[1]) if ARGV[1] == 'second' then "
                    + step
                    + " end return n"))
        .isEqualTo(":1\r\n");
    assertThat(node.opened).hasSize(1);
    assertThat(node.harness.run("get", "k")).isEqualTo("$1\r\n1\r\n");
  }
}
