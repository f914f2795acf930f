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
 * and reads r. {@code x//r} changes x, and marks r in place of validating it. Capital letters are
 * the same keys in the scope of a region.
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
    "MARK_NEEDS_ITS_VERSION, xy/, 1",
    "MARK_SPARES_OTHER_MARKS, xy/ yx/, 0",
    "VALIDATION, x/r r/x, 0",
    "VALIDATION_FOLLOWS_MARKS, xy/r, 2",
    "VALIDATION_FAILS_AT_A_MARK, x/r r/x, 0",
    "READS_WAIT, xy/, 2",
    "WRITES_WAIT, xy/, 1",
    "RESOLVER_CLOSES_THE_ID, xy/, 0",
    "EXECUTOR_ASKS_THE_LEDGER, xy/, 0",
    "MISSING_ENTRY_MAY_BE_FINISHED, xy/, 0",
    "END_NEEDS_ITS_MARK, xy/, 0",
    "ENTRY_OUTLASTS_ITS_MARKS, xy/, 0",
    "REPLY_FOLLOWS_THE_COMMIT, xy/, 0",
    "SCAN_AWAITS_THE_EFFECTS, xy/, 0",
    "MARK_NEEDS_ITS_VERSION, x//r r//x, 0",
    "COMMIT_FOLLOWS_THE_MARKS, xy/, 1",
    "EFFECTS_FOLLOW_THE_COMMIT, xy/, 0",
    "SNAPSHOT_NEEDS_OLD_ROWS, /xy, 2",
    "SNAPSHOT_NEEDS_OLD_ROWS, /xy xy/, 0",
    "SCOPE_HAS_ITS_OWN_MARK, XY/ x/, 0",
    "WRITE_KEEPS_FOREIGN_MARK, XY/, 1",
    "RESOLVER_STAYS_IN_ITS_SCOPE, XY/, 0",
    "EFFECTS_SPARE_FOREIGN_WRITES, XY/, 1",
  })
  void needsEachCure(Cure cure, String works, int plainRequests) {
    assertThat(counterexample(works, plainRequests, cure)).isNotEmpty();
  }

  @Test
  void oneWriteOfSeveralKeysIsTornByALaterWriteOfOne() {
    assertThat(counterexample("xy/", 0, Cure.EFFECTS_FOLLOW_THE_MARKS)).isEmpty();
    assertThat(counterexample("xy/", 1, Cure.EFFECTS_FOLLOW_THE_MARKS))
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
