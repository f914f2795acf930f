import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes sessions of mixed sizes and lifetimes, for {@code redis-cli --pipe}. Arguments: about how
 * many exist at a time, and minutes. They are written at once, and then so many in each hour.
 */
final class ChurnLoad {
  private static final int STEPS_A_SECOND = 4;

  /** Of ten sessions. The mean is 2 KB. */
  private static final int[] BYTES = {200, 500, 1000, 1000, 1500, 1500, 2000, 2000, 3000, 7300};

  private final SplittableRandom random = new SplittableRandom(1);
  private final byte[] pool = new byte[16 << 20];
  private final OutputStream out =
      new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 64 << 10);
  private long created;

  public static void main(String[] arguments) throws IOException {
    int sessions = Integer.parseInt(arguments[0]);
    ChurnLoad load = new ChurnLoad();
    load.random.nextBytes(load.pool);
    load.write(sessions);
    long begun = System.nanoTime();
    for (int step = 1; step <= 60 * STEPS_A_SECOND * Integer.parseInt(arguments[1]); step++) {
      load.write(Math.max(1, sessions / 3600 / STEPS_A_SECOND));
      LockSupport.parkNanos(
          begun + TimeUnit.SECONDS.toNanos(step) / STEPS_A_SECOND - System.nanoTime());
    }
  }

  /** One of ten sessions has no expiry. The others last for up to 80 minutes. */
  private void write(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      boolean expires = random.nextInt(10) > 0;
      int bytes = BYTES[random.nextInt(BYTES.length)];
      line(expires ? "*5" : "*3");
      word("SET");
      word("session:" + created++);
      line("$" + bytes);
      out.write(pool, random.nextInt(pool.length - bytes), bytes);
      line("");
      if (expires) {
        word("EX");
        word(Integer.toString(random.nextInt(60, 4800)));
      }
    }
    out.flush();
  }

  private void word(String text) throws IOException {
    line("$" + text.length());
    line(text);
  }

  private void line(String text) throws IOException {
    out.write((text + "\r\n").getBytes(StandardCharsets.US_ASCII));
  }
}
