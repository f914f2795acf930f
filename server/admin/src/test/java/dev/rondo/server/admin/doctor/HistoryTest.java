package dev.rondo.server.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.admin.doctor.History.Sample;
import dev.rondo.server.admin.doctor.History.Samples;
import dev.rondo.server.json.Json;
import dev.rondo.server.json.JsonReader;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HistoryTest {
  private final History history = new History();

  private static Sample sample(long seconds, long level) {
    return new Sample(
        seconds * 1000,
        10,
        1,
        level,
        4,
        2,
        level,
        level,
        level,
        level,
        level,
        512L,
        Map.of("OOM", 1L),
        null);
  }

  @Test
  void aSummaryHasSumsPeaksAndLastSizes() {
    history.add(sample(295, 9));
    assertThat(history.after(0).summaries()).isEmpty();
    history.add(sample(300, 7));

    String text = Json.of(history.after(295_000));
    assertThat(text)
        .isEqualTo(
            """
            {"samples":[{"time-millis":300000,"requests":10,"errors":1,"latency-micros":7,\
            "reads":4,"disk-reads":2,"disk-bytes":7,"processor-permille":7,"capacity-permille":7,\
            "keys":7,"resident-bytes":7,"node-memory-bytes":512,"error-codes":{"OOM":1}}],\
            "summaries":[{"time-millis":300000,"requests":20,"errors":2,"latency-micros":9,\
            "reads":8,"disk-reads":4,"disk-bytes":7,"processor-permille":9,"capacity-permille":9,\
            "keys":7,"resident-bytes":9,"node-memory-bytes":512,"error-codes":{"OOM":2},\
            "span-millis":10000}]}\
            """);
    assertThat(JsonReader.read(text, Samples.class)).isEqualTo(history.after(295_000));
  }

  @Test
  void keepsAnHourOfSamplesAndADayOfSummaries() {
    LongStream.rangeClosed(1, 2 * 86_400 / 5).forEach(i -> history.add(sample(5 * i, 1)));

    assertThat(history.after(0).samples()).hasSize(720);
    assertThat(history.after(0).summaries()).hasSize(288).allMatch(each -> each.requests() == 600);
  }

  @Test
  void aCopyGetsEachSummaryOnceEvenIfItsLastSampleIsMissing() {
    History copy = new History();
    for (long seconds : new long[] {295, 305, 600, 605}) {
      history.add(sample(seconds, 1));
      Samples more = history.after(copy.latestMillis());
      copy.addNew(more);
      copy.addNew(more);
    }

    assertThat(copy.after(0)).isEqualTo(history.after(0));
    assertThat(copy.after(0).summaries())
        .extracting(Sample::timeMillis)
        .containsExactly(300_000L, 600_000L);
  }

  @Test
  void readsASampleWithoutItsOptionalFields() {
    history.addNew(
        JsonReader.read(
            """
            {"samples":[{"time-millis":5000,"requests":1,"errors":1,"latency-micros":1,"reads":1,\
            "disk-reads":1,"disk-bytes":1,"processor-permille":1,"capacity-permille":1,"keys":1,\
            "node-memory-bytes":1}],"summaries":[]}\
            """,
            Samples.class));

    assertThat(history.after(0).samples()).extracting(Sample::errors).containsExactly(1L);
    assertThat(history.after(0).summaries()).isEmpty();
  }

  @Test
  void keepsAFewCodesAndNoOtherWords() {
    Map<String, Long> counts = new HashMap<>(Map.of("sess:9f3a", 1000L, "UNUSED", 0L));
    LongStream.rangeClosed(1, 20).forEach(i -> counts.put("E".repeat((int) i), i));

    assertThat(History.mostFrequent(counts).values())
        .containsExactlyInAnyOrder(13L, 14L, 15L, 16L, 17L, 18L, 19L, 20L);
  }
}
