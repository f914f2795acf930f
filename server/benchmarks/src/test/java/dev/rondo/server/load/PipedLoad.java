package dev.rondo.server.load;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Prints requests with incompressible values, for {@code redis-cli --pipe}. */
final class PipedLoad {
  private static final int STEPS_PER_SECOND = 4;

  /** The sizes of ten sessions. The mean is 2 KB. */
  private static final int[] BYTES = {200, 500, 1000, 1000, 1500, 1500, 2000, 2000, 3000, 7300};

  private final SplittableRandom random = new SplittableRandom(1);
  private final Load load;
  private long created;

  PipedLoad(Load load) {
    this.load = load;
  }

  void fill() throws IOException {
    List<String> arguments = load.arguments();
    int bytes = load.number(3);
    byte[] pool = noise(load.scaled(64 << 20) + bytes);
    for (int key = 0; key < load.number(2); key++) {
      // redis-benchmark's keys have twelve digits.
      String name = arguments.get(1) + ":" + Long.toString(1_000_000_000_000L + key).substring(1);
      List<Object> words = new ArrayList<>(List.of(arguments.get(4), name));
      for (String word : arguments.subList(5, arguments.size())) {
        words.add(word.equals("RANDOM") ? slice(pool, bytes) : word);
      }
      Connection.write(load.out(), words.toArray());
    }
    load.out().flush();
  }

  void churn() throws IOException {
    int sessions = load.number(1);
    byte[] pool = noise(load.scaled(16 << 20));
    createSessions(sessions, pool);
    long began = System.nanoTime();
    for (int step = 1; step <= load.scaled(60 * STEPS_PER_SECOND * load.number(2)); step++) {
      createSessions(Math.max(1, sessions / 3600 / STEPS_PER_SECOND), pool);
      LockSupport.parkNanos(
          began + TimeUnit.SECONDS.toNanos(step) / STEPS_PER_SECOND - System.nanoTime());
    }
  }

  /** One session in ten has no TTL. The others last for up to 80 minutes. */
  private void createSessions(int count, byte[] pool) throws IOException {
    for (int i = 0; i < count; i++) {
      boolean expires = random.nextInt(10) > 0;
      byte[] value = slice(pool, BYTES[random.nextInt(BYTES.length)]);
      String key = "session:" + created++;
      if (expires) {
        Connection.write(load.out(), "SET", key, value, "EX", random.nextInt(60, 4800));
      } else {
        Connection.write(load.out(), "SET", key, value);
      }
    }
    load.out().flush();
  }

  private byte[] noise(int length) {
    byte[] noise = new byte[length];
    random.nextBytes(noise);
    return noise;
  }

  private byte[] slice(byte[] pool, int length) {
    int from = random.nextInt(pool.length - length);
    return Arrays.copyOfRange(pool, from, from + length);
  }
}
