import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Sessions that are created, touched, grow and expire, for scripts/bench. Arguments: port, number
 * of sessions in use, minutes. Prints the minute and its visits per second after each minute.
 */
final class SoakLoad {
  private static final int VISITS_AT_ONCE = 100;
  private static final int ATTRIBUTES = 8;
  private static final int ATTRIBUTE_BYTES = 400;
  private static final String SECONDS_TO_LIVE = "60";

  private final SplittableRandom random = new SplittableRandom(1);
  private final OutputStream out;
  private final int inUse;
  private long created;

  private SoakLoad(OutputStream out, int inUse) {
    this.out = out;
    this.inUse = inUse;
  }

  public static void main(String[] arguments) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", Integer.parseInt(arguments[0]))) {
      OutputStream out = new BufferedOutputStream(socket.getOutputStream(), 64 << 10);
      BufferedReader in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
      SoakLoad load = new SoakLoad(out, Integer.parseInt(arguments[1]));
      for (int minute = 1; minute <= Integer.parseInt(arguments[2]); minute++) {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        long visits = 0;
        for (; System.nanoTime() - end < 0; visits += VISITS_AT_ONCE) {
          load.visitSome(in);
        }
        System.out.println(minute + " " + visits / 60);
      }
    }
  }

  private void visitSome(BufferedReader in) throws IOException {
    for (int i = 0; i < VISITS_AT_ONCE; i++) {
      visit();
    }
    out.flush();
    for (int i = 0; i < 2 * VISITS_AT_ONCE; i++) {
      String reply = in.readLine();
      if (reply == null || !reply.startsWith(":")) {
        throw new IOException("the server answered " + reply);
      }
    }
  }

  /** One of twenty visits begins a session, and five store an attribute in one of the latest. */
  private void visit() throws IOException {
    int kind = random.nextInt(20);
    boolean isNew = kind == 0 || created == 0;
    long number = isNew ? ++created : created - random.nextLong(Math.min(created, inUse));
    byte[] key = ascii("session:" + number);
    if (kind <= 5) {
      byte[] value = new byte[1 + random.nextInt(2 * ATTRIBUTE_BYTES)];
      random.nextBytes(value);
      send(ascii("HSET"), key, ascii("attribute" + random.nextInt(ATTRIBUTES)), value);
    } else {
      send(ascii("HSET"), key, ascii("seen"), ascii(Long.toString(System.currentTimeMillis())));
    }
    send(ascii("EXPIRE"), key, ascii(SECONDS_TO_LIVE));
  }

  private void send(byte[]... words) throws IOException {
    out.write(ascii("*" + words.length + "\r\n"));
    for (byte[] word : words) {
      out.write(ascii("$" + word.length + "\r\n"));
      out.write(word);
      out.write(ascii("\r\n"));
    }
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
