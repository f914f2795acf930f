package dev.rondo.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

class SharedNamesTest {
  private static byte[] read(String input, int length) {
    return SharedNames.get(Unpooled.copiedBuffer(input, US_ASCII), 0, length);
  }

  @Test
  void nameIsSharedWhateverFollowsIt() {
    assertThat(read("GET\r\n$1\r\n", 3)).asString().isEqualTo("GET");
    assertThat(read("GET\r\n$25\r\n", 3)).isSameAs(read("GET\r\n$1\r\n", 3));
  }

  @Test
  void namesDifferByTheirLengthAndEachByte() {
    for (int length = 0; length < Long.BYTES; length++) {
      assertThat(read("\0".repeat(8), length)).isEqualTo(new byte[length]);
    }
    for (int number = 1_000_000; number < 1_005_000; number++) {
      assertThat(read(number + "\r\n", 7)).asString().isEqualTo(Integer.toString(number));
    }
  }
}
