import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;

/**
 * Writes a request for each key that redis-benchmark makes of a prefix, for {@code redis-cli
 * --pipe}. Arguments: prefix, number of keys, length of a value, command, and what follows the key.
 * The word RANDOM stands for a value that cannot be compressed.
 */
final class EachKey {
  private static final int POOL_BYTES = 64 << 20;

  public static void main(String[] arguments) throws IOException {
    int keys = Integer.parseInt(arguments[1]);
    int valueBytes = Integer.parseInt(arguments[2]);
    SplittableRandom random = new SplittableRandom(1);
    byte[] pool = new byte[POOL_BYTES + valueBytes];
    random.nextBytes(pool);
    try (OutputStream out =
        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 64 << 10)) {
      for (int key = 0; key < keys; key++) {
        out.write(ascii("*" + (arguments.length - 2) + "\r\n"));
        write(arguments[3], out);
        // twelve digits, as redis-benchmark has them
        write(arguments[0] + ":" + Long.toString(1_000_000_000_000L + key).substring(1), out);
        for (int i = 4; i < arguments.length; i++) {
          if (arguments[i].equals("RANDOM")) {
            write(pool, random.nextInt(POOL_BYTES), valueBytes, out);
          } else {
            write(arguments[i], out);
          }
        }
      }
    }
  }

  private static void write(String word, OutputStream out) throws IOException {
    write(ascii(word), 0, word.length(), out);
  }

  private static void write(byte[] bytes, int from, int length, OutputStream out)
      throws IOException {
    out.write(ascii("$" + length + "\r\n"));
    out.write(bytes, from, length);
    out.write(ascii("\r\n"));
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
