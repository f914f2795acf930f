import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Reads and writes sessions while nodes stop and start, for scripts/bench: five GETs for each SET. A
 * client whose connection breaks goes on at the next node.
 *
 * <p>Arguments: first port, nodes, clients, sessions, bytes of a session. For each line of its input
 * it prints that line and what has happened since the one before: requests a second, errors and
 * missing sessions, broken connections, and the longest wait in milliseconds. The first failures go to
 * standard error.
 */
final class FailoverLoad {
  private static final int MAX_SHOWN = 100;
  private static final AtomicLong shown = new AtomicLong();
  private static final AtomicLong answered = new AtomicLong();
  private static final AtomicLong failed = new AtomicLong();
  private static final AtomicLong broken = new AtomicLong();
  private static final AtomicLong longestNanos = new AtomicLong();

  private FailoverLoad() {}

  public static void main(String[] arguments) throws IOException {
    int port = Integer.parseInt(arguments[0]);
    int nodes = Integer.parseInt(arguments[1]);
    int sessions = Integer.parseInt(arguments[3]);
    String value = "x".repeat(Integer.parseInt(arguments[4]));
    for (int i = 0; i < Integer.parseInt(arguments[2]); i++) {
      int first = i;
      Thread client =
          new Thread(
              () -> {
                for (int node = first; true; node++) {
                  use(port + node % nodes, sessions, value);
                }
              });
      client.setDaemon(true);
      client.start();
    }
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    long begin = System.nanoTime();
    for (String name = input.readLine(); name != null; name = input.readLine()) {
      long end = System.nanoTime();
      System.out.printf(
          "%-40s %10.0f %7d %7d %10d%n",
          name,
          answered.getAndSet(0) * 1e9 / (end - begin),
          failed.getAndSet(0),
          broken.getAndSet(0),
          longestNanos.getAndSet(0) / 1_000_000);
      begin = end;
    }
  }

  /** Sends requests to a node until the connection breaks. */
  private static void use(int port, int sessions, String value) {
    boolean wasConnected = false;
    try (Socket socket = new Socket("127.0.0.1", port)) {
      wasConnected = true;
      socket.setTcpNoDelay(true);
      InputStream in = new BufferedInputStream(socket.getInputStream());
      ThreadLocalRandom random = ThreadLocalRandom.current();
      while (true) {
        String key = "key:" + Long.toString(1_000_000_000_000L + random.nextInt(sessions)).substring(1);
        String command = random.nextInt(6) == 0 ? "SET " + key + " " + value + " EX 86400" : "GET " + key;
        long begin = System.nanoTime();
        socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.US_ASCII));
        (succeeds(in) ? answered : failed).incrementAndGet();
        longestNanos.accumulateAndGet(System.nanoTime() - begin, Math::max);
      }
    } catch (IOException ended) {
      broken.addAndGet(wasConnected ? 1 : 0);
      LockSupport.parkNanos(10_000_000);
    }
  }

  private static boolean succeeds(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException();
      }
      line.append((char) next);
    }
    if ((line.charAt(0) == '-' || line.charAt(1) == '-') && shown.incrementAndGet() <= MAX_SHOWN) {
      System.err.println(Instant.now() + " " + line.toString().strip());
    }
    if (line.charAt(0) != '$') {
      return line.charAt(0) == '+';
    }
    int length = Integer.parseInt(line.substring(1).trim());
    in.skipNBytes(length < 0 ? 0 : length + 2L);
    return length >= 0;
  }
}
