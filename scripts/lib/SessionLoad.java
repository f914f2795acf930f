import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * What a web application does with its sessions, for scripts/bench: each request reads a session,
 * extends its expiry, and often changes a field; now and then somebody logs in or out.
 *
 * <p>Arguments: port, clients, commands in all, pipeline depth, sessions, bytes of a session,
 * commands a second (0: as many as possible). Prints commands a second and the milliseconds within
 * which 50, 99, 99.9 and 100 % of them were answered. At a fixed rate, another second of commands
 * comes first and does not count, because Java compiles this program meanwhile.
 */
final class SessionLoad {
  private static final int TTL_SECONDS = 1800;
  private static final long START_NANOS = 500_000_000;
  private static final long UNCOUNTED_NANOS = 1_000_000_000;

  private final int port;
  private final int depth;
  private final int sessions;
  private final String contents;
  private final AtomicLong left;

  private SessionLoad(int port, long commands, int depth, int sessions, int bytes) {
    this.port = port;
    this.depth = depth;
    this.sessions = sessions;
    this.contents = "x".repeat(bytes);
    this.left = new AtomicLong(commands);
  }

  public static void main(String[] arguments) throws InterruptedException {
    int[] given = Arrays.stream(arguments).mapToInt(Integer::parseInt).toArray();
    SessionLoad load = new SessionLoad(given[0], given[2], given[3], given[4], given[5]);
    long periodNanos = given[6] == 0 ? 0 : 1_000_000_000L * given[1] * given[3] / given[6];
    long[][] nanos = new long[given[1]][];
    Thread[] clients = new Thread[given[1]];
    long begin = System.nanoTime();
    for (int i = 0; i < clients.length; i++) {
      int client = i;
      clients[i] = new Thread(() -> nanos[client] = load.run(periodNanos));
      clients[i].start();
    }
    for (Thread client : clients) {
      client.join();
    }
    double seconds = (System.nanoTime() - begin) / 1e9;
    long[] all = Arrays.stream(nanos).flatMapToLong(Arrays::stream).sorted().toArray();
    System.out.printf(
        "%.0f %.3f %.3f %.3f %.3f%n",
        all.length * (double) load.depth / seconds,
        all[all.length / 2] / 1e6,
        all[(int) (all.length * 0.99)] / 1e6,
        all[(int) (all.length * 0.999)] / 1e6,
        all[all.length - 1] / 1e6);
  }

  /** One client; answers how long each of its batches took. */
  private long[] run(long periodNanos) {
    SplittableRandom random = new SplittableRandom();
    long[] nanos = new long[1024];
    int batches = 0;
    try (Socket socket = new Socket("127.0.0.1", port)) {
      socket.setTcpNoDelay(true);
      InputStream in = new BufferedInputStream(socket.getInputStream(), 64 << 10);
      // at a fixed rate, the first batch waits until all clients have connected
      long due = System.nanoTime() + (periodNanos == 0 ? 0 : START_NANOS + random.nextLong(periodNanos));
      long uncounted = periodNanos == 0 ? 0 : UNCOUNTED_NANOS / periodNanos;
      for (; uncounted > 0 || left.addAndGet(-depth) >= 0; due += periodNanos) {
        LockSupport.parkNanos(due - System.nanoTime());
        ByteArrayOutputStream out = new ByteArrayOutputStream(256 * depth);
        for (int i = 0; i < depth; i++) {
          out.writeBytes(command(random));
        }
        long begin = System.nanoTime();
        out.writeTo(socket.getOutputStream());
        for (int i = 0; i < depth; i++) {
          skipReply(in);
        }
        if (uncounted-- <= 0) {
          nanos = batches == nanos.length ? Arrays.copyOf(nanos, 2 * batches) : nanos;
          nanos[batches++] = System.nanoTime() - begin;
        }
      }
    } catch (IOException e) {
      throw new IllegalStateException("the server does not answer", e);
    }
    return Arrays.copyOf(nanos, batches);
  }

  private byte[] command(SplittableRandom random) {
    // twelve digits, as in the keys that scripts/bench has written
    String key = "session:" + Long.toString(1_000_000_000_000L + random.nextInt(sessions)).substring(1);
    int kind = random.nextInt(100);
    if (kind < 45) {
      return encode("HGETALL", key);
    } else if (kind < 85) {
      return encode("EXPIRE", key, Integer.toString(TTL_SECONDS));
    } else if (kind < 97) {
      return encode("HSET", key, "lastAccessedTime", Long.toString(random.nextLong() >>> 20));
    } else if (kind < 99) {
      return encode("HSET", key, "user", contents, "lastAccessedTime", "0");
    }
    return encode("DEL", key);
  }

  private static byte[] encode(String... words) {
    StringBuilder text = new StringBuilder().append('*').append(words.length).append("\r\n");
    for (String word : words) {
      text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    return text.toString().getBytes(StandardCharsets.US_ASCII);
  }

  private static void skipReply(InputStream in) throws IOException {
    int kind = in.read();
    if (kind == '-') {
      String error = new BufferedReader(new InputStreamReader(in, StandardCharsets.US_ASCII)).readLine();
      throw new IOException("the server refuses a command: " + error);
    }
    int number = 0;
    int next = in.read();
    boolean isNumber = kind == '$' || kind == '*';
    for (; next != '\r'; next = in.read()) {
      if (next < 0) {
        throw new IOException("the connection ended");
      }
      number = isNumber && next != '-' ? 10 * number + next - '0' : number;
    }
    in.skipNBytes(1);
    if (kind == '$') {
      in.skipNBytes(number + 2L);
    } else if (kind == '*') {
      for (int i = 0; i < number; i++) {
        skipReply(in);
      }
    }
  }
}
