package dev.rondo.server.edge.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which commands of a pipeline are in flight together. LATER is a read. */
final class PipelineOrderTest {
  private final NetFixture net = new NetFixture();

  @AfterEach
  void close() {
    net.close();
  }

  @ParameterizedTest
  @CsvSource({
    "LATER a, LATER b, true, false",
    "WRITE a, LATER b, true, false",
    "LATER a, WRITE b, true, false",
    "WRITE a, WRITE b, true, false",
    "WRITE a, SEVERAL b, true, false",
    "WRITE {t}a, WRITE {t}b, true, false",
    "SCRIPT a, SCRIPT a, false, false",
    "SCRIPT a, SCRIPT b, false, false",
    "WRITE a, WRITE a, false, false",
    "WRITE {t}a, LATER {t}b, false, false",
    "LATER {t}a, WRITE {t}b, false, false",
    "LATER {t}a, LATER {t}b, false, false",
    "SCRIPT a, LATER b, false, false",
    "SCRIPT a, WRITE b, false, false",
    "LATER a, SCRIPT b, false, false",
    "WRITE a, SCRIPT b, false, false",
    "WRITE a, SCRIPT_RO b, false, false",
    "SCRIPT_RO a, WRITE b, false, false",
    "SCRIPT a, SCRIPT_RO b, false, false",
    "SEVERAL a b, WRITE c, false, false",
    "SEVERAL a b, LATER c, false, false",
    "WRITE c, SEVERAL a b, false, false",
    "EXEC a, WRITE b, false, false",
    "WRITE a, EXEC b, false, false"
  })
  void secondCommandStartsOnlyIfItMayOverlap(
      String first, String second, boolean byDefault, boolean withoutOverlap) {
    assertThat(overlap(first, second)).as("by default").isEqualTo(byDefault);
    net.pipelineOverlap = false;
    assertThat(overlap(first, second)).as("pipeline-overlap no").isEqualTo(withoutOverlap);
  }

  private boolean overlap(String first, String second) {
    net.connect().send(first, second);
    boolean overlaps = net.unanswered.size() == 2;
    net.answerNext();
    assertThat(net.unanswered).as("the second has started").hasSize(1);
    net.answerNext();
    return overlaps;
  }
}
