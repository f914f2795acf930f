package dev.rondo.compat.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Random writes of all types, with TTLs, renames and several databases. A seed decides them. */
final class RandomTraffic implements AutoCloseable {
  private static final int SHORT_TTL_MILLIS = 200;
  private static final int TAGS = 12;
  private static final int NAMES_PER_TYPE = 3;

  /**
   * A word that begins with @ is a key of that type, and @? one of any type. The other capitals in
   * brackets are a value, an element, a number, a TTL and a database.
   */
  private static final List<String> COMMANDS =
      List.of(
          "SET @s [V]",
          "SET @s [V] PX [T]",
          "SET @s [V] KEEPTTL",
          "APPEND @s [V]",
          "GETDEL @s",
          "MSET @s [V] @s [V]",
          "INCRBY @n [N]",
          "SETBIT @s [N] 1",
          "PFADD @p [E] [E]",
          "RPUSH @l [V] [E]",
          "LPUSH @l [E]",
          "LPOP @l",
          "LMOVE @l @l LEFT RIGHT",
          "SADD @t [E] [N]",
          "SREM @t [E]",
          "SPOP @t",
          "SUNIONSTORE @t @t @t",
          "ZADD @z [N].5 [E] [N] [E]",
          "ZINCRBY @z [N] [E]",
          "ZPOPMIN @z",
          "ZUNIONSTORE @z 1 @z",
          "HSET @h [E] [V] [E] [N]",
          "HSET @h [E] [V]",
          "HDEL @h [E]",
          "HPEXPIRE @h [T] FIELDS 2 [E] [E]",
          "HPERSIST @h FIELDS 1 [E]",
          "XADD @x * [E] [V]",
          "XADD @x MAXLEN 5 * [E] [V]",
          "XGROUP CREATE @x g 0 MKSTREAM",
          "XREADGROUP GROUP g [E] COUNT 2 STREAMS @x >",
          "PEXPIRE @? [T]",
          "PEXPIRE @? [T]",
          "PERSIST @?",
          "DEL @?",
          "UNLINK @? @?",
          "RENAME @? @r",
          "RENAME @r @r",
          "COPY @? @r REPLACE",
          "EVAL redis.call('SET',KEYS[1],ARGV[1]);redis.call('DEL',KEYS[2]) 2 @s @? [V]",
          "MULTI|INCRBY @n -1|SADD @t [E]|DEL @r|EXEC");

  private static final List<String> ACROSS_DATABASES =
      List.of("SELECT [D]", "SELECT [D]", "MOVE @? [D]", "COPY @? @r DB [D] REPLACE");

  /** Each makes the copy compare everything again. */
  private static final List<String> RARE = List.of("SWAPDB 1 5", "SELECT 5|FLUSHDB");

  private static final Pattern PLACEHOLDER = Pattern.compile("@.|\\[[A-Z]]");
  private static final String TYPES = "snpltzhxr";

  private final Random random;
  private final List<Integer> databases;
  private final List<RawClient> masters = new ArrayList<>();
  private long expiredByMillis;
  private int sent;
  private int refused;

  /**
   * @param masters of a cluster, or the one server
   * @param databases that are written
   */
  RandomTraffic(Random random, List<? extends RedisUnderTest> masters, List<Integer> databases) {
    this.random = random;
    this.databases = databases;
    for (RedisUnderTest master : masters) {
      RawClient client = RawClient.connect(master.address(), RunningCopy.LIMIT);
      this.masters.add(client);
      assertThat(client.call("SELECT", "" + databases.getFirst()).isError()).isFalse();
    }
  }

  void send(int commands) {
    for (int i = 0; i < commands; i++) {
      int kind = databases.size() == 1 ? 1_000 : random.nextInt(1_500);
      List<String> choices = kind == 0 ? RARE : kind < 100 ? ACROSS_DATABASES : COMMANDS;
      int tag = random.nextInt(TAGS);
      List<List<String>> batch =
          Stream.of(choices.get(random.nextInt(choices.size())).split("\\|"))
              .map(command -> Stream.of(command.split(" ")).map(word -> fill(word, tag)).toList())
              .toList();
      run(batch);
    }
    expiredByMillis = System.currentTimeMillis() + SHORT_TTL_MILLIS;
  }

  /** Keeps writing until a condition holds. */
  void sendUntil(Callable<Boolean> condition) {
    Awaitility.await()
        .atMost(RunningCopy.LIMIT)
        .pollInSameThread()
        .until(() -> {
          send(20);
          return condition.call();
        });
  }

  private void run(List<List<String>> batch) {
    for (RawClient master : masters) {
      List<Reply> replies = master.callAll(batch.stream());
      if (replies.stream().noneMatch(reply -> reply.encode().startsWith("-MOVED"))) {
        sent++;
        refused += replies.stream().anyMatch(Reply::isError) ? 1 : 0;
        return;
      }
    }
    throw new AssertionError("no master takes " + batch);
  }

  private String fill(String word, int tag) {
    return PLACEHOLDER
        .matcher(word)
        .replaceAll(found -> Matcher.quoteReplacement(draw(found.group(), tag)));
  }

  private String draw(String placeholder, int tag) {
    return switch (placeholder) {
      case "[V]" -> bytes(random.nextInt(200) == 0 ? 20_000 : random.nextInt(80));
      case "[E]" -> "e" + random.nextInt(8);
      case "[N]" -> "" + random.nextInt(1_000);
      case "[T]" ->
          "" + (1 + random.nextInt(SHORT_TTL_MILLIS) + (random.nextInt(3) == 0 ? 0 : 3_600_000));
      case "[D]" -> "" + databases.get(random.nextInt(databases.size()));
      case "@?" -> draw("@" + TYPES.charAt(random.nextInt(TYPES.length())), tag);
      default ->
          "{%d}%s:\u00ff%d"
              .formatted(tag, placeholder.substring(1), random.nextInt(NAMES_PER_TYPE));
    };
  }

  private String bytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return new String(bytes, ISO_8859_1);
  }

  /** Returns when all short TTLs have passed, so that the data no longer changes. */
  void awaitExpiries() {
    Awaitility.await().until(() -> System.currentTimeMillis() > expiredByMillis);
    assertThat(refused).as("refused commands of %d", sent).isLessThan(sent / 2);
  }

  @Override
  public void close() {
    masters.forEach(RawClient::close);
  }
}
