import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.Security;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Clients that write, delete and read their own sessions, and check each read. Arguments: host and
 * port. Each line of the input is an order: {@code password [USER] WORD}, {@code rate N} for the
 * requests a second, {@code fill} to write all sessions, or {@code report}. A report reads all
 * sessions, and prints since the last one: requests, wrong reads, failed requests, refused logins,
 * broken connections, and the longest wait in ms.
 */
final class CheckedLoad {
  private static final int CLIENTS = 8;
  private static final int SESSIONS = 250;
  private static final int TIMEOUT_MILLIS = 5000;
  private static final int ATTEMPTS = 3;
  private static final String PADDING = "x".repeat(2000);

  /** Each fifth change of a session deletes it. */
  private static final int DELETION = 5;

  /** New connections log in, and reach new nodes. */
  private static final int REQUESTS_PER_CONNECTION = 100;

  private static final AtomicLong requests = new AtomicLong();
  private static final AtomicLong wrong = new AtomicLong();
  private static final AtomicLong failed = new AtomicLong();
  private static final AtomicLong refused = new AtomicLong();
  private static final AtomicLong broken = new AtomicLong();
  private static final AtomicLong longestMillis = new AtomicLong();
  private static final Set<String> errorCodes = ConcurrentHashMap.newKeySet();
  private static volatile String password = "";
  private static volatile int rate;

  private final String host;
  private final int port;
  private final int client;

  // For each session, the number of the last change that was acknowledged or read, and that was
  // sent.
  private final int[] known = new int[SESSIONS];
  private final int[] sent = new int[SESSIONS];

  private Socket socket;
  private BufferedReader in;
  private int uses;

  private CheckedLoad(String host, int port, int client) {
    this.host = host;
    this.port = port;
    this.client = client;
  }

  public static void main(String[] arguments) throws IOException {
    // a service that is made again has another address
    Security.setProperty("networkaddress.cache.ttl", "1");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    List<CheckedLoad> clients =
        IntStream.range(0, CLIENTS)
            .mapToObj(i -> new CheckedLoad(arguments[0], Integer.parseInt(arguments[1]), i))
            .toList();
    for (CheckedLoad each : clients) {
      Thread thread = new Thread(each::run);
      thread.setDaemon(true);
      thread.start();
    }
    BufferedReader orders =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = orders.readLine(); line != null; line = orders.readLine()) {
      String[] words = line.split(" ", 2);
      switch (words[0]) {
        case "password" -> password = words[1];
        case "rate" -> rate = Integer.parseInt(words[1]);
        case "fill" -> clients.forEach(each -> IntStream.range(0, SESSIONS).forEach(each::write));
        case "report" -> report(clients);
        default -> throw new IllegalArgumentException("no order: " + line);
      }
    }
  }

  private static void report(List<CheckedLoad> clients) {
    clients.parallelStream()
        .forEach(
            each ->
                wrong.addAndGet(IntStream.range(0, SESSIONS).filter(i -> !each.read(i)).count()));
    for (AtomicLong figure : List.of(requests, wrong, failed, refused, broken, longestMillis)) {
      System.out.print(figure.getAndSet(0) + " ");
    }
    errorCodes.clear();
    System.out.println();
  }

  private void run() {
    SplittableRandom random = new SplittableRandom(client);
    while (true) {
      int now = rate;
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(CLIENTS) / (now == 0 ? 100 : now));
      if (now > 0 && random.nextBoolean()) {
        write(random.nextInt(SESSIONS));
      } else if (now > 0) {
        read(random.nextInt(SESSIONS));
      }
    }
  }

  private String keyOf(int session) {
    return "checked:" + client + ":" + session;
  }

  private static String valueOf(int change) {
    return change % DELETION == 0 ? "" : change + PADDING;
  }

  private synchronized void write(int session) {
    String value = valueOf(++sent[session]);
    if (request((value.isEmpty() ? "DEL " : "SET ") + keyOf(session) + " " + value) != null) {
      known[session] = sent[session];
    }
  }

  /** Returns false if there was no answer. */
  private synchronized boolean read(int session) {
    String value = request("GET " + keyOf(session));
    if (value != null) {
      IntStream.rangeClosed(known[session], sent[session])
          .filter(change -> valueOf(change).equals(value))
          .findFirst()
          .ifPresentOrElse(change -> known[session] = change, wrong::incrementAndGet);
    }
    return value != null;
  }

  /** Null for a failure. As clients of Redis do, it repeats a request whose connection breaks. */
  private String request(String command) {
    requests.incrementAndGet();
    long begun = System.nanoTime();
    String reply = null;
    for (int attempt = 0; attempt < ATTEMPTS && reply == null; attempt++) {
      try {
        if (uses++ % REQUESTS_PER_CONNECTION == 0) {
          connect();
        }
        reply = exchange(command);
      } catch (IOException e) {
        broken.incrementAndGet();
        uses = 0;
      }
    }
    longestMillis.accumulateAndGet((System.nanoTime() - begun) / 1_000_000, Math::max);
    if (reply != null && !reply.startsWith("-")) {
      return reply;
    }
    failed.incrementAndGet();
    if (errorCodes.add(reply == null ? "" : reply.split(" ", 2)[0])) {
      System.err.printf("failed at %s: %s%n", Instant.now(), reply == null ? "no reply" : reply);
    }
    return null;
  }

  private void connect() throws IOException {
    if (socket != null) {
      socket.close();
    }
    socket = new Socket();
    socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
    in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    if (!password.isEmpty() && !exchange("AUTH " + password).equals("+OK")) {
      refused.incrementAndGet();
    }
  }

  /** Nil is empty. */
  private String exchange(String command) throws IOException {
    socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.UTF_8));
    String head = line();
    return head.equals("$-1") ? "" : head.startsWith("$") ? line() : head;
  }

  private String line() throws IOException {
    String line = in.readLine();
    if (line == null) {
      throw new EOFException();
    }
    return line;
  }
}
