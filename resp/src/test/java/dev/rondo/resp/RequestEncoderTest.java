package dev.rondo.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RequestEncoderTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 9, 10, 99, 100, 12_345})
  void encodesAnArrayOfBulkStrings(int length) {
    String word = "x".repeat(length);
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    RequestEncoder.encode(new byte[][] {{'a'}, word.getBytes(US_ASCII)}, out::writeBytes);

    assertThat(out.toString(US_ASCII))
        .isEqualTo("*2\r\n$1\r\na\r\n$" + length + "\r\n" + word + "\r\n");
  }
}
