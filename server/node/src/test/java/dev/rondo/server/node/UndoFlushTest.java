package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code rondo undo-flush} on a single node. */
class UndoFlushTest {
  private static final String FAR = "4102444800123";

  @TempDir Path directory;
  private LocalNode node;

  @BeforeEach
  void start() throws IOException {
    node = new LocalNode(directory).start();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  /** The strings and numbers of all replies, separated by blanks. */
  private String run(String... commands) throws IOException {
    List<String> lines =
        node.send(commands)
            .lines()
            .filter(line -> line.equals("$-1") || !line.matches("[$*]\\d+"))
            .map(line -> line.equals("$-1") ? "nil" : line.replaceFirst("^[+:]", ""))
            .toList();
    return String.join(" ", lines.subList(0, lines.size() - 1));
  }

  private String undo(String... options) {
    LocalNode.Ran ran =
        node.rondo(
            Stream.concat(Stream.of("undo-flush"), Stream.of(options)).toArray(String[]::new));
    assertThat(ran.status()).as("%s", ran).isZero();
    return ran.out();
  }

  private static String idIn(String output) {
    Matcher id = Pattern.compile("--flush (\\d+)").matcher(output);
    assertThat(id.find()).as(output).isTrue();
    return id.group(1);
  }

  @Test
  void restoresAllTypesWithExactTtlsAfterARestart() throws IOException {
    run("SET s ada PXAT " + FAR, "HSET h a 1 b 2", "HPEXPIREAT h " + FAR + " FIELDS 1 a");
    run("RPUSH l x y", "SADD set m", "ZADD z 1.5 m", "XADD x 1-1 f v", "XGROUP CREATE x g 0");
    run("XREADGROUP GROUP g c STREAMS x >", "SETRANGE long 2000000 end", "SELECT 3", "SET other 3");
    node.send(IntStream.range(0, 6000).mapToObj(i -> "RPUSH large " + i + "x".repeat(200)));
    node.send(IntStream.range(0, 5000).mapToObj(i -> "SET {one}" + i + " v"));
    String[] reads = {
      "GET s",
      "PEXPIRETIME s",
      "HGETALL h",
      "HPEXPIRETIME h FIELDS 2 a b",
      "LRANGE l 0 -1",
      "SMEMBERS set",
      "ZSCORE z m",
      "XRANGE x - +",
      "XPENDING x g",
      "GETRANGE long 2000000 -1",
      "STRLEN long",
      "LRANGE large 0 -1",
      "TTL large",
      "DBSIZE",
      "SELECT 3",
      "GET other"
    };
    String before = run(reads);
    assertThat(run("FLUSHALL", "FLUSHALL", "DBSIZE")).isEqualTo("OK OK 0");
    node.start();

    assertThat(undo()).contains("5,009 keys restored");

    assertThat(run(reads)).isEqualTo(before);
    assertThat(undo()).contains(" 0 keys restored");
    assertThat(run(reads)).isEqualTo(before);
  }

  @Test
  void collectionsThatAScriptHasEmptiedKeepTheirFlushedElements() throws IOException {
    run("SADD s old", "ZADD z 1 old", "RPUSH l old", "FLUSHALL", "SADD s new", "RPUSH l new");
    run(
        "EVAL \"redis.call('srem','s','new') redis.call('lpop','l') redis.call('rpush','l','last')\" 0");
    run("EVAL \"redis.call('zadd','z',2,'new') redis.call('zrem','z','new')\" 0");

    undo();

    assertThat(run("SMEMBERS s", "ZRANGE z 0 -1", "LRANGE l 0 -1")).isEqualTo("old old last");
  }

  @Test
  void laterWritesAndDeletionsWin() throws IOException {
    run("MSET kept 1 earlier 1 later 1 unlinked 1 script 1 written 1 expired 1 taken 1");
    run("SET short 1 PX 60000", "RPUSH queue old", "DEL earlier", "FLUSHDB");
    assertThat(run("DEL later", "MULTI", "UNLINK unlinked absent", "EXEC", "GETDEL taken"))
        .isEqualTo("0 OK QUEUED 0 nil");
    run("EVAL \"redis.call('del','script')\" 0", "SET written 2", "SET expired 2 PX 60000");
    run("RPUSH queue new", "EXPIRE kept 1");
    node.clockOffset(Duration.ofSeconds(61));
    node.start();

    assertThat(undo()).contains("1 keys restored", "1 expired after the flush");

    assertThat(run("MGET kept earlier later unlinked script written expired taken short"))
        .isEqualTo("1 nil nil nil nil 2 nil nil nil");
    assertThat(run("LRANGE queue 0 -1", "TTL kept")).isEqualTo("new -1");
    // the key that expired during the restart counts until the sweeper has seen it
    LocalNode.await().untilAsserted(() -> assertThat(run("DBSIZE")).isEqualTo("3"));
  }

  @Test
  void elementsThatWereWrittenLaterAreMergedAndRemovedOnesStayRemoved() throws IOException {
    for (String name : List.of("touched", "renewed", "reused", "trimmed", "scripted")) {
      run("HSET " + name + " user ada seen 1", "PEXPIREAT " + name + " " + FAR);
    }
    run("SADD ids a b c", "ZADD ranks 1 a 2 b", "FLUSHALL");
    run("HSET touched seen 2", "HSET renewed seen 2", "PEXPIREAT renewed 4102444800999");
    run("DEL reused", "HSET reused seen 2", "HDEL trimmed user");
    run("EVAL \"redis.call('hset','scripted','new',3) redis.call('hdel','scripted','seen')\" 0");
    run("SADD ids d", "ZREM ranks a");
    assertThat(run("WATCH ids", "SREM ids a", "MULTI", "SCARD ids", "EXEC"))
        .isEqualTo("OK 0 OK QUEUED 1");

    undo();

    assertThat(run("HMGET touched user seen", "PEXPIRETIME touched")).isEqualTo("ada 2 " + FAR);
    assertThat(run("HMGET renewed user seen", "PEXPIRETIME renewed"))
        .isEqualTo("ada 2 4102444800999");
    assertThat(run("HMGET reused user seen", "HMGET trimmed user seen")).isEqualTo("nil 2 nil 1");
    assertThat(run("HMGET scripted user seen new")).isEqualTo("ada nil 3");
    assertThat(run("SMISMEMBER ids a b c d", "ZRANGE ranks 0 -1")).isEqualTo("0 1 1 1 b");
  }

  @Test
  void aScriptThatWritesAnExpiredKeyStartsAnEmptyOne() throws IOException {
    run("HSET h flushed 1", "FLUSHALL", "HSET h expired 1", "PEXPIRE h 60000");
    node.clockOffset(Duration.ofSeconds(61));
    node.start();

    run("EVAL \"redis.call('hset','h','new',1)\" 0");
    undo();

    assertThat(run("HGETALL h", "TTL h")).isEqualTo("new 1 -1");
  }

  @Test
  void aCollectionWithManyLaterRemovalsNeedsForce() throws IOException {
    run("SADD ids a 0", "FLUSHALL");
    node.send(IntStream.range(0, 20).mapToObj(i -> "SREM ids " + i));

    LocalNode.Ran skipped = node.rondo("undo-flush");
    assertThat(skipped.out()).contains("1 skipped");
    assertThat(skipped.status()).isOne();
    assertThat(run("EXISTS ids")).isEqualTo("0");
    undo("--force");
    assertThat(run("SMEMBERS ids")).isEqualTo("a");
  }

  @Test
  void aLargeKeyThatIsRenamedAfterAnUndoDoesNotReturn() throws IOException {
    node.send(IntStream.range(0, 2000).mapToObj(i -> "SADD large " + i));
    run("FLUSHALL");
    undo();
    run("RENAME large moved");
    node.start();

    undo();

    assertThat(run("SCARD large", "SCARD moved")).isEqualTo("0 2000");
  }

  @Test
  void undoesTheLatestFlushUnlessAnEarlierOneIsNamed() throws IOException {
    run("MSET first 1 out 1 both 1", "HSET h user ada", "FLUSHALL");
    run("DEL out", "MSET second 2 both 2", "HSET h seen 2", "FLUSHALL");

    String output = undo();
    assertThat(run("MGET first out both second", "HLEN h")).isEqualTo("nil nil 2 2 1");
    undo("--flush", idIn(output));
    assertThat(run("MGET first out both second", "HLEN h")).isEqualTo("1 nil 2 2 2");
  }

  @Test
  void aFlushBeforeDiscardedOnesNeedsForce() throws IOException {
    run("SET session " + "x".repeat(1000), "FLUSHALL");
    for (int i = 0; i < 20; i++) {
      run("SET test " + i, "FLUSHALL");
    }
    String id = undo("--list").lines().reduce((_, next) -> next).orElseThrow().split(" ", -1)[0];

    LocalNode.Ran refused = node.rondo("undo-flush", "--flush", id);
    assertThat(refused.status()).isOne();
    assertThat(refused.err()).contains("--force");
    undo("--flush", id, "--force");
    assertThat(run("STRLEN session", "GET test")).isEqualTo("1000 19");
  }

  @Test
  void theDoctorShowsAFlushUntilItIsUndone() throws IOException {
    run("SELECT 2", "SET session ada", "FLUSHDB");

    String findings = node.rondo("doctor").out();
    assertThat(findings)
        .containsPattern("FLUSHDB \\(database 2\\) from 127.0.0.1:\\d+ \\(user default\\)")
        .contains("about 1 key");
    undo("--flush", idIn(findings));

    LocalNode.await()
        .untilAsserted(() -> assertThat(node.rondo("doctor").out()).doesNotContain("undo-flush"));
  }

  @Test
  void nothingIsRetainedAfterTheUndoTimeOrWithoutOne() throws IOException {
    run("SET session ada", "FLUSHALL");
    node.clockOffset(Duration.ofMinutes(30));
    LocalNode.await().until(() -> run("UNDOFLUSH LIST").equals("{\"flushes\":[]}"));
    run("CONFIG SET flush-undo-time 0", "SET session ada", "FLUSHALL");

    LocalNode.Ran ran = node.rondo("undo-flush");

    assertThat(ran.status()).isOne();
    assertThat(ran.err()).contains("no flush is retained");
  }
}
