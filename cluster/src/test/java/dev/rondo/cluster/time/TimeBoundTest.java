package dev.rondo.cluster.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class TimeBoundTest {
  private static TimeBound decode(String hex) {
    return TimeBound.decode(HexFormat.of().parseHex(hex));
  }

  @Test
  void bytesAreFixed() {
    TimeBound bound = new TimeBound(0x1A2_0000_0001L, true);

    assertThat(HexFormat.of().formatHex(bound.encode())).isEqualTo("0101000001a200000001");
    assertThat(decode("0101000001a200000001")).isEqualTo(bound);
  }

  @Test
  void otherBytesAreNoBound() {
    assertThat(decode("")).isNull();
    assertThat(decode("0201000001a200000001")).isNull();
    assertThat(decode("0101000001a2000000")).isNull();
    assertThat(decode("0101ff0001a200000001")).isNull();
  }
}
