package dev.rondo.compat.differential;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisProcess;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.ServerKind;
import dev.rondo.compat.support.SharedServers;
import dev.rondo.compat.support.SharesServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * What {@code scripts/compat} asks, against Redis and Rondo. With {@code
 * -Drondo.recording.write=true} the recordings are made anew from the differential test's grammar:
 * one with the installed redis-server, and one of the newer commands with Redis 8.8.
 */
@SharesServers
class RecordingTest {
  private static final Path DIRECTORY = Path.of("src/test/resources/dev/rondo/compat/differential");
  private static final long SEED = 20_261_218L;
  private static final int ROUNDS = 4;

  /** Their answers depend on the time of the recording, or on the server's settings. */
  private static final Set<String> UNREPEATABLE =
      Set.of("EXPIRETIME", "PEXPIRETIME", "HEXPIRETIME", "HPEXPIRETIME", "HTTL", "HPTTL");

  private static final Set<String> WITHOUT_KEYS = Set.of("MULTI", "EXEC", "PING", "ECHO");

  private static final Set<String> SETTINGS = Set.of("IDLETIME", "FREQ");

  /** Options that lead to another database, or to keys that the command does not name. */
  private static final Set<String> ELSEWHERE = Set.of("DB", "BY", "GET");

  private static boolean isRepeatable(Command command) {
    String name = command.name();
    boolean leavesKeys =
        (name.startsWith("SORT") || name.equals("COPY"))
            && command.words().stream().skip(2).anyMatch(word -> ELSEWHERE.contains(word));
    return !leavesKeys
        && !UNREPEATABLE.contains(name)
        && !name.equals("MOVE")
        && !(name.equals("OBJECT") && SETTINGS.contains(command.word(1)));
  }

  @Test
  @EnabledIfSystemProperty(
      named = "rondo.recording.write",
      matches = "true",
      disabledReason = "it rewrites a recording")
  void write() throws IOException {
    try (RedisUnderTest redis = ServerKind.REDIS.start()) {
      write(redis, Grammar.load(7.0), ROUNDS, Recording.OF_REDIS_7);
    }
  }

  @Test
  @EnabledIfSystemProperty(
      named = "rondo.recording.write",
      matches = "true",
      disabledReason = "it rewrites a recording")
  void writeOfRedis8() throws IOException {
    try (RedisUnderTest redis = RedisProcess.startVersion8()) {
      write(redis, Grammar.load(8.8).since(7.4), 2 * ROUNDS, Recording.OF_REDIS_8);
    }
  }

  private static void write(RedisUnderTest redis, Grammar grammar, int rounds, String file)
      throws IOException {
    List<Recording.Exchange> exchanges = new ArrayList<>();
    try (RawClient client = redis.connect()) {
      double version = ReferenceVersion.of(redis);
      Terms terms = new Terms(grammar, Normalization.OF_ONE_NODE, false);
      Script script =
          Script.draw(terms, SEED, rounds, client, Recording.PREFIX, RecordingTest::isRepeatable);
      for (Script.Part part : script.parts()) {
        if (part.commands().stream().allMatch(command -> isAboutItsKeys(command, client))) {
          Reply reply = Reply.line("+");
          for (Command command : part.commands()) {
            reply = client.call(command.words().toArray(String[]::new));
          }
          exchanges.add(new Recording.Exchange(part.commands(), reply));
        }
      }
      Files.writeString(
          DIRECTORY.resolve(file),
          "# Commands and what redis-server "
              + version
              + " answered. RecordingTest writes this file and says how.\n"
              + Recording.of(exchanges).text(),
          US_ASCII);
    }
  }

  /**
   * Whether Redis itself finds keys in the command, and all of them are the recording's own; or the
   * command never has keys, and does nothing.
   */
  private static boolean isAboutItsKeys(Command command, RawClient redis) {
    if (WITHOUT_KEYS.contains(command.name())) {
      return true;
    }
    List<String> question = new ArrayList<>(List.of("COMMAND", "GETKEYS"));
    question.addAll(command.words());
    Reply keys = redis.call(question.toArray(String[]::new));
    return !keys.isError()
        && keys.children().stream().allMatch(key -> key.string().startsWith(Recording.PREFIX));
  }

  @Test
  void redisAnswersAsRecorded(SharedServers servers) {
    assertAnswersAreRedis(servers.get(ServerKind.REDIS), Recording.OF_REDIS_7);
  }

  @Test
  void rondoAnswersAsRecorded(SharedServers servers) {
    assertAnswersAreRedis(
        servers.get(ServerKind.RONDO), Recording.OF_REDIS_7, Recording.OF_REDIS_8);
  }

  private static void assertAnswersAreRedis(RedisUnderTest server, String... recordings) {
    try (RawClient client = server.connect()) {
      client.call("FLUSHALL");
      client.call("SET", "k1", "mine");
      Replay replay = new Replay(client);
      for (String recording : recordings) {
        replay.run(Recording.load(recording));
      }
      replay.run(CompatibilityTable.scripts());

      assertThat(replay.outcomes()).hasSizeGreaterThan(120);
      assertThat(
              replay.outcomes().values().stream()
                  .filter(outcome -> outcome.different > 0)
                  .map(outcome -> outcome.example))
          .isEmpty();
      assertThat(client.call("KEYS", "*").children()).containsExactly(Reply.bulk("k1"));
    }
  }
}
