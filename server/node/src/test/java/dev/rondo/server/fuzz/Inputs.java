package dev.rondo.server.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** Builds inputs. For a target with several parsers, the first byte of an input chooses one. */
final class Inputs {
  private Inputs() {}

  static byte[] of(int choice, byte[] rest) {
    return ByteBuffer.allocate(1 + rest.length).put((byte) choice).put(rest).array();
  }

  static byte[] of(int choice, String rest) {
    return of(choice, rest.getBytes(ISO_8859_1));
  }

  static int choice(byte[] input, int choices) {
    return Byte.toUnsignedInt(input[0]) % choices;
  }

  static byte[] rest(byte[] input) {
    return Arrays.copyOfRange(input, 1, input.length);
  }

  /** The lines of a resource below {@code dev/rondo/server}. */
  static List<String> lines(String resource) throws IOException {
    try (InputStream in = Inputs.class.getResourceAsStream("/dev/rondo/server/" + resource)) {
      return new String(Objects.requireNonNull(in, resource).readAllBytes(), ISO_8859_1)
          .lines()
          .toList();
    }
  }
}
