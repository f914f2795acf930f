package dev.rondo.cluster.data.flush;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class FlushFileTest {
  private static long decode(String hex) {
    return FlushFile.decode(HexFormat.of().parseHex(hex));
  }

  @Test
  void bytesAreFixed() {
    assertThat(HexFormat.of().formatHex(FlushFile.encode(258))).isEqualTo("010000000000000102");
    assertThat(decode("010000000000000102")).isEqualTo(258);
  }

  @Test
  void otherBytesNameNoFlush() {
    assertThat(decode("")).isZero();
    assertThat(decode("020000000000000102")).isZero();
  }
}
