package dev.rondo.cluster.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.model.ProtocolModel.Feature;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each case has the numbers of replicas, terms and writes, and then its features. */
class ProtocolModelTest {
  @ParameterizedTest
  @CsvSource({
    "3, 3, 3,",
    "5, 2, 2,",
    "3, 2, 2, READERS EXPIRY",
    "3, 2, 2, READERS POWER",
    "3, 2, 1, MOVE",
    "3, 3, 3, CLEAN",
    "3, 2, 2, CLEAN POWER",
    "3, 2, 2, CLEAN READERS EXPIRY",
    "3, 2, 1, CLEAN MOVE",
    "3, 2, 2, REGION",
    "3, 2, 1, REGION READERS CLEAN",
    "3, 2, 1, REGION POWER",
  })
  void isLinearizable(int replicas, int terms, int writes, @Nullable String features) {
    assertThat(counterexample(replicas, terms, writes, features, null)).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "3, 3, 4,",
    "5, 3, 2,",
    "3, 3, 3, READERS EXPIRY",
    "5, 2, 2, READERS",
    "3, 3, 3, POWER",
    "3, 3, 4, CLEAN",
    "5, 3, 2, CLEAN",
    "3, 3, 3, CLEAN POWER",
    "3, 2, 2, CLEAN MOVE",
    "3, 3, 2, REGION",
    "3, 2, 1, MOVE READERS",
    "3, 2, 2, MOVE READERS_IN_SWITCH",
  })
  void isLinearizableInLargerBounds(
      int replicas, int terms, int writes, @Nullable String features) {
    assertThat(counterexample(replicas, terms, writes, features, null)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "ONE_NAME, 3, 2, 2,",
    "PROMISE, 3, 2, 2,",
    "FALLBACK_NODES_DO_NOT_COUNT, 3, 2, 2,",
    "RESTART_KEEPS_PROMISE, 3, 2, 2,",
    "READ_FIRST, 3, 2, 2,",
    "READ_ONLY_GRANTERS, 5, 2, 2,",
    "WRITE_BACK, 3, 3, 3,",
    "SHOW_ONLY_CONFIRMED, 3, 2, 2,",
    "WRITE_BACK_EXPIRED, 3, 2, 3, EXPIRY",
    "DELTA_NEEDS_ITS_BALLOT, 3, 3, 4,",
    "READERS_CHECK_TERM, 3, 3, 3, READERS",
    "READERS_NEED_LIVE_VERSION, 3, 1, 2, READERS EXPIRY",
    "WRITES_WAIT_FOR_LEASE, 3, 1, 2,",
    "CLEAN_NEEDS_ALL_REPLICAS, 3, 2, 2, CLEAN",
    "CLEAN_NEEDS_NO_HINTS, 3, 2, 1, CLEAN MOVE",
    "CLEAN_ASKS_DECOMMISSIONED_NODES, 3, 2, 1, CLEAN MOVE",
    "RECOVERY, 3, 2, 2, POWER",
    "RECOVERY_MERGES_ALL_REGIONS, 3, 2, 1, POWER",
    "RECOVERY, 3, 2, 0, REGION POWER",
    "SCOPE_HAS_ITS_OWN_ACTOR, 3, 2, 2, REGION",
    "EACH_QUORUM_IS_IMPORTED, 3, 1, 0, REGION",
    "IMPORT_NEEDS_A_MAJORITY, 3, 2, 0, REGION",
    "IMPORT_NEEDS_THE_LEASE, 3, 2, 0, REGION",
    "RECOVERY_OUTLASTS_MESSAGES, 3, 2, 2, READERS POWER",
  })
  void needsEachRule(Rule rule, int replicas, int terms, int writes, @Nullable String features) {
    assertThat(counterexample(replicas, terms, writes, features, rule)).isNotEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "WRITES_NEED_BOTH_RINGS, 3, 2, 1, MOVE",
    "NO_TERM_WHILE_MOVING, 3, 2, 1, MOVE READERS",
    "ALL_REPLICAS_IN_SWITCH, 3, 2, 2, MOVE READERS_IN_SWITCH",
  })
  void needsEachRuleOfMoves(Rule rule, int replicas, int terms, int writes, String features) {
    assertThat(counterexample(replicas, terms, writes, features, rule)).isNotEmpty();
  }

  private static String counterexample(
      int replicas, int terms, int writes, @Nullable String names, @Nullable Rule without) {
    Set<Feature> features = EnumSet.noneOf(Feature.class);
    if (names != null) {
      Stream.of(names.split(" ")).map(Feature::valueOf).forEach(features::add);
    }
    return Search.of(new ProtocolModel(replicas, terms, writes, features, without))
        .counterexample();
  }
}
