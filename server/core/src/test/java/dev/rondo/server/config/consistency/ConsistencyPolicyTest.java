package dev.rondo.server.config.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.Level.Named;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsistencyPolicyTest {
  private static final ConsistencyPolicy POLICY =
      new ConsistencyPolicy(
          Consistency.QUORUM,
          List.of(new ConsistencyRule("ann", new ConsistencyChoice(Named.TWO, null), null, null)),
          List.of(
              new ConsistencyRule("sess:vip:*", new ConsistencyChoice(Named.ALL, null), null, null),
              new ConsistencyRule(
                  "sess:*", new ConsistencyChoice(Named.ONE, Named.ONE), null, null),
              new ConsistencyRule(
                  "log:*", new ConsistencyChoice(null, Named.LOCAL_ONE), null, null)),
          3,
          ConsistencyChoice.NONE);

  private static List<byte[]> keys(String keys) {
    return Stream.of(keys.split(" "))
        .filter(key -> !key.isEmpty())
        .map(key -> key.getBytes(StandardCharsets.US_ASCII))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "'', QUORUM, QUORUM",
    "other, QUORUM, QUORUM",
    "sess:1, ONE, ONE",
    "sess:vip:1, ALL, QUORUM",
    "log:1, QUORUM, LOCAL_ONE",
    "sess:1 sess:2, ONE, ONE",
    "sess:1 other, QUORUM, QUORUM",
    "sess:1 sess:vip:1, ALL, QUORUM",
    "log:1 sess:1, QUORUM, LOCAL_ONE"
  })
  void theFirstPatternOfAKeyAndTheStrictestOfSeveralKeys(String keys, String read, String write) {
    assertThat(POLICY.decide(ConsistencyChoice.NONE, keys(keys)))
        .isEqualTo(new Consistency(Level.parse(read), Level.parse(write)));
  }

  @Test
  void nearestChoiceDecides() {
    ConsistencyChoice asked = new ConsistencyChoice(null, Named.THREE);
    ConsistencyChoice said = asked.orElse(POLICY.ofUser("ann"));
    assertThat(POLICY.decide(said, keys("sess:1")))
        .isEqualTo(new Consistency(Named.TWO, Named.THREE));
    assertThat(POLICY.decide(asked.orElse(POLICY.ofUser("bob")), keys("sess:1")))
        .isEqualTo(new Consistency(Named.ONE, Named.THREE));
    assertThat(POLICY.dependsOnKeys(said)).isFalse();
  }

  /** A lock that some requests treat less strictly is no lock. */
  @Test
  void noChoiceLowersSerialPattern() {
    ConsistencyPolicy policy =
        new ConsistencyPolicy(
            Consistency.QUORUM,
            List.of(),
            List.of(
                new ConsistencyRule(
                    "lock:*", new ConsistencyChoice(null, Named.SERIAL), null, null)),
            3,
            ConsistencyChoice.NONE);
    ConsistencyChoice one = new ConsistencyChoice(Named.ONE, Named.ONE);
    assertThat(policy.decide(one, keys("other lock:1")))
        .isEqualTo(new Consistency(Named.ONE, Named.SERIAL));
    assertThat(policy.decide(one, keys("other"))).isEqualTo(new Consistency(Named.ONE, Named.ONE));
  }

  @Test
  void showsSerialForKeysOfSerialAndAll() {
    List<ConsistencyRule> patterns =
        List.of(
            new ConsistencyRule("all:*", new ConsistencyChoice(null, Named.ALL), null, null),
            new ConsistencyRule("lock:*", new ConsistencyChoice(null, Named.SERIAL), null, null));
    ConsistencyPolicy policy =
        new ConsistencyPolicy(Consistency.QUORUM, List.of(), patterns, 3, ConsistencyChoice.NONE);
    assertThat(policy.write(keys("all:1 lock:1")))
        .isEqualTo(new ConsistencyPolicy.Decision(Named.SERIAL, "pattern lock:*"));
  }

  @Test
  void showsSourceOfLevel() {
    assertThat(POLICY.read(keys("sess:1")).by()).isEqualTo("pattern sess:*");
    assertThat(POLICY.read(keys("sess:1 sess:vip:2")).by()).isEqualTo("pattern sess:vip:*");
    assertThat(POLICY.write(keys("sess:vip:2")).by()).isEqualTo("server");
    assertThat(POLICY.write(List.of()).by()).isEqualTo("server");
  }

  @Test
  void levelsByStrictness() {
    List<Level> levels =
        Stream.of(
                "ONE LOCAL_ONE 2 LOCAL_QUORUM LOCAL_SERIAL QUORUM EACH_QUORUM SERIAL 3 ALL"
                    .split(" "))
            .map(Level::parse)
            .toList();
    Level[] shuffled = levels.toArray(Level[]::new);
    Arrays.sort(shuffled, Level.byStrictness(3).reversed());
    Arrays.sort(shuffled, Level.byStrictness(3));
    assertThat(shuffled).containsExactlyElementsOf(levels);
  }

  @Test
  void rulesForDeletionCountersAndLevelsDoNotHideEachOther() {
    ConsistencyPolicy policy =
        new ConsistencyPolicy(
            Consistency.QUORUM,
            List.of(),
            List.of(
                new ConsistencyRule("cart:*", ConsistencyChoice.NONE, false, null),
                new ConsistencyRule("*", new ConsistencyChoice(Named.ONE, Named.ONE), null, null),
                new ConsistencyRule("*:*", ConsistencyChoice.NONE, true, null),
                new ConsistencyRule("sess:*", ConsistencyChoice.NONE, null, false),
                new ConsistencyRule("*:1", ConsistencyChoice.NONE, null, true)),
            3,
            ConsistencyChoice.NONE);

    assertThat(keys("cart:1 sess:1 other"))
        .map(policy::hasFinalDeletion)
        .containsExactly(false, true, null);
    assertThat(keys("cart:1 sess:1 other"))
        .map(policy::sumsCounters)
        .containsExactly(true, false, null);
    assertThat(policy.decide(ConsistencyChoice.NONE, keys("cart:1")))
        .isEqualTo(new Consistency(Named.ONE, Named.ONE));
  }
}
