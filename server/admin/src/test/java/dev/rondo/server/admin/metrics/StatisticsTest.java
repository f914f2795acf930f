package dev.rondo.server.admin.metrics;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatisticsTest {
  private static final long TENTH_NANOS = 100_000_000;

  @Test
  void countsCommands() {
    CommandStatistics statistics = new CommandStatistics();

    statistics.completed("get", 3_500, false);
    statistics.completed("get", 1_500, true);
    statistics.rejected("set");

    CommandStats get = requireNonNull(statistics.stats().get("get"));
    assertThat(get.calls()).isEqualTo(2);
    assertThat(get.totalMicros()).isEqualTo(5);
    assertThat(get.failedCalls()).isEqualTo(1);
    assertThat(statistics.stats().get("set"))
        .satisfies(set -> {
          assertThat(set.calls()).isZero();
          assertThat(set.rejectedCalls()).isEqualTo(1);
        });
    statistics.reset();
    assertThat(statistics.stats()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ERR unknown command | ERR",
        "WRONGTYPE Operation against a key | WRONGTYPE",
        "nospace | ERR",
        "AVERYLONGPREFIXTHATISLONGERTHANTHIRTYONE chars | ERR",
        "' blank first' | ERR"
      })
  void countsErrorsByTheirFirstWord(String error, String prefix) {
    ErrorStatistics statistics = new ErrorStatistics();

    statistics.count(error);

    assertThat(statistics.stats()).containsExactly(entry(prefix, 1L));
  }

  @Test
  void boundsTheKindsOfErrors() {
    ErrorStatistics statistics = new ErrorStatistics();
    for (int i = 0; i < ErrorStatistics.MAX_PREFIXES; i++) {
      statistics.count("E" + i + " text");
    }
    statistics.count("MORE text");
    statistics.count("STILL more");
    statistics.count("E5 text");

    assertThat(statistics.stats())
        .hasSize(ErrorStatistics.MAX_PREFIXES + 1)
        .containsEntry(ErrorStatistics.OVERFLOW, 2L)
        .containsEntry("E5", 2L);
  }

  @Test
  void wordsOfScriptsAreNoCodesAndDisplaceNone() {
    ErrorStatistics statistics = new ErrorStatistics();
    for (int i = 0; i < ErrorStatistics.MAX_PREFIXES; i++) {
      statistics.count("SESSION" + i + " is locked");
    }
    statistics.count("TIMEOUT no answer");
    statistics.count("WRONGTYPE not a hash");

    assertThat(statistics.byCode())
        .containsExactly(entry("OTHER", 128L), entry("TIMEOUT", 1L), entry("WRONGTYPE", 1L));
    statistics.reset();
    assertThat(statistics.byCode()).isEmpty();
  }

  @Test
  void averagesTheRateOverSixteenSamples() {
    RateSampler sampler = new RateSampler(0);

    sampler.sample(10, TENTH_NANOS);
    assertThat(sampler.perSecond()).isEqualTo(100.0 / 16);
    for (int i = 2; i <= 16; i++) {
      sampler.sample(10L * i, i * TENTH_NANOS);
    }
    assertThat(sampler.perSecond()).isEqualTo(100);
    for (int i = 17; i <= 32; i++) {
      sampler.sample(160, i * TENTH_NANOS);
    }
    assertThat(sampler.perSecond()).isZero();
  }

  @Test
  void aRateNeedsTimeToPass() {
    RateSampler sampler = new RateSampler(5);

    sampler.sample(10, 5);

    assertThat(sampler.perSecond()).isZero();
  }

  @Test
  void countsWhatTheServerDoes() {
    AtomicLong nanos = new AtomicLong();
    ServerStatistics statistics = new ServerStatistics(nanos::get);
    statistics.connected();
    statistics.rejected();
    statistics.received(0, 100);
    statistics.received(1, 60);
    statistics.sent(1, 1_600);
    statistics.commandProcessed();
    statistics.errorReplied();
    statistics.evicted();
    statistics.clientEvicted();
    statistics.fieldsExpired(3);
    statistics.lookedUp(true);
    statistics.lookedUp(false);
    statistics.lookedUp(false);
    statistics.sampleMemory(77, 5);
    statistics.sampleRates();
    nanos.addAndGet(TENTH_NANOS);
    statistics.sampleMemory(66, 6);
    statistics.sampleRates();

    assertThat(statistics.stats())
        .isEqualTo(
            new ServerStats(
                1, 1, 1, 1, 160, 1_600, 2, 1, 1, 2, 1, 10.0 / 16, 100, 1_000, 77, 0, 0, 0, 5, 3, 0,
                1));
    assertThat(List.of(statistics.reads(1), statistics.writes(0))).containsExactly(1L, 0L);
  }

  @Test
  void countsFromZeroAfterAReset() {
    ServerStatistics statistics = new ServerStatistics(() -> 0);
    statistics.received(0, 100);
    statistics.reset(0);
    statistics.received(0, 7);

    assertThat(statistics.stats().inputBytes()).isEqualTo(7);
    assertThat(statistics.stats().reads()).isEqualTo(1);
  }
}
