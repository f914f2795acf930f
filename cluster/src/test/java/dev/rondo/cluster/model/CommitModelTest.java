package dev.rondo.cluster.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.model.CommitModel.Cure;
import dev.rondo.cluster.model.CommitModel.Work;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each case has its transactions, and the number of plain requests. {@code xy/r} changes x and y,
 * and reads r. {@code x//r} changes x, and sets a write intent on r in place of validating it.
 * Capital letters are the same keys in the scope of a region.
 */
class CommitModelTest {
  @ParameterizedTest
  @CsvSource({
    "xy/r, 2",
    "xy/r r/x, 1",
    "xy/r yx/, 0",
    "x/y/r, 2",
    "x//r r/x, 1",
    "/xy, 3",
    "/xy xy/, 1",
    "XY/, 2",
    "XY/ xy/, 0"
  })
  void isStrictlySerializable(String works, int plainRequests) {
    assertThat(counterexample(works, plainRequests, null)).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"xy/r, 3", "xy/r yr/x, 1", "XY/ x/, 1"})
  void isStrictlySerializableInLargerBounds(String works, int plainRequests) {
    assertThat(counterexample(works, plainRequests, null)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "INTENT_NEEDS_ITS_VERSION, xy/, 1",
    "INTENT_SPARES_OTHER_INTENTS, xy/ yx/, 0",
    "VALIDATION, x/r r/x, 0",
    "VALIDATION_FOLLOWS_INTENTS, xy/r, 2",
    "VALIDATION_FAILS_AT_AN_INTENT, x/r r/x, 0",
    "READS_WAIT, xy/, 2",
    "WRITES_WAIT, xy/, 1",
    "RESOLVER_CLOSES_THE_ID, xy/, 0",
    "EXECUTOR_ASKS_THE_TABLE, xy/, 0",
    "MISSING_ENTRY_MAY_BE_FINISHED, xy/, 0",
    "END_NEEDS_ITS_INTENT, xy/, 0",
    "RECORD_OUTLASTS_ITS_INTENTS, xy/, 0",
    "REPLY_FOLLOWS_THE_COMMIT, xy/, 0",
    "SCAN_AWAITS_THE_EFFECTS, xy/, 0",
    "INTENT_NEEDS_ITS_VERSION, x//r r//x, 0",
    "COMMIT_FOLLOWS_THE_INTENTS, xy/, 1",
    "EFFECTS_FOLLOW_THE_COMMIT, xy/, 0",
    "SNAPSHOT_NEEDS_OLD_ROWS, /xy, 2",
    "SNAPSHOT_NEEDS_OLD_ROWS, /xy xy/, 0",
    "SCOPE_HAS_ITS_OWN_INTENT, XY/ x/, 0",
    "WRITE_KEEPS_FOREIGN_INTENT, XY/, 1",
    "RESOLVER_STAYS_IN_ITS_SCOPE, XY/, 0",
    "EFFECTS_SPARE_FOREIGN_WRITES, XY/, 1",
  })
  void needsEachCure(Cure cure, String works, int plainRequests) {
    assertThat(counterexample(works, plainRequests, cure)).isNotEmpty();
  }

  @Test
  void oneWriteOfSeveralKeysIsTornByALaterWriteOfOne() {
    assertThat(counterexample("xy/", 0, Cure.EFFECTS_FOLLOW_THE_INTENTS)).isEmpty();
    assertThat(counterexample("xy/", 1, Cure.EFFECTS_FOLLOW_THE_INTENTS))
        .contains("a client writes", "a new holder gets the row of");
  }

  private static String counterexample(String works, int plainRequests, @Nullable Cure without) {
    List<Work> parsed =
        Stream.of(works.split(" "))
            .map(work -> work.split("/", -1))
            .map(keys -> new Work(keys[0], keys[1], keys.length > 2 ? keys[2] : ""))
            .toList();
    return Search.of(new CommitModel(parsed, plainRequests, without)).counterexample();
  }
}
