import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.server.command.replies.LazyList;
import dev.rondo.server.redis.rdb.RdbPayload;
import dev.rondo.server.redis.rdb.RestoredValue;
import dev.rondo.server.redis.rdb.RestoredValue.HashValue;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.stream.StreamFigures;
import dev.rondo.storage.stream.StreamId;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Measures one column of scripts/bench-collections. Arguments: port, elements, batches, requests,
 * jobs. Prints lines of "what|target|result".
 */
public final class LargeValues {
  private static final int SMALL = 1000;
  private static final int AT_ONCE = 500;
  private static final int RENAMED_FIELDS = 300_000;
  private static final int WARM_UP_BATCHES = 40;
  private static final int WARM_UP_RUNS = 5;
  private static final int JOB_BYTES = 1024;

  /** Larger collections are made by RESTORE, which is quicker. */
  private static final int MAX_ADDED = 100_000;

  private final Random random = new Random(1);
  private final int port;
  private final int large;
  private final int batches;
  private final int requests;
  private final int jobs;
  private final Client client;

  private interface Work {
    void run() throws IOException;
  }

  private LargeValues(int[] arguments) throws IOException {
    port = arguments[0];
    large = arguments[1];
    batches = arguments[2];
    requests = arguments[3];
    jobs = arguments[4];
    client = new Client(port);
  }

  public static void main(String[] arguments) throws Exception {
    Locale.setDefault(Locale.ROOT);
    new LargeValues(Arrays.stream(arguments).mapToInt(Integer::parseInt).toArray()).run();
  }

  private void run() throws Exception {
    if (jobs > 0) {
      queue();
    }
    growth("RPUSH", size -> "job");
    growth("HSET", size -> element(random.nextInt(size)) + " " + random.nextInt());
    growth("ZADD", size -> random.nextInt(size) + " " + element(random.nextInt(size)));
    growth("XADD", size -> "* field value");
    for (int bytes : new int[] {6 << 10, 6 << 20}) {
      client.call("SET " + key("SETBIT", bytes) + " " + "U".repeat(bytes));
    }
    // these bits of U are 0, and setting them is a change
    compare("SETBIT", "6 KB / 6 MB", 6 << 10, 6 << 20, size -> 2 * random.nextInt(4 * size) + " 1");
    rename();
    String hash = key("HSET", large);
    Work pings = () -> client.call("PING");
    for (int i = 0; i < WARM_UP_RUNS; i++) {
      bystander(pings);
    }
    beside("PINGs", pings);
    beside(
        "HSETs", () -> client.call("HSET %s %s x".formatted(hash, element(random.nextInt(large)))));
    beside("HGETALL", () -> client.call("HGETALL " + hash));
    beside("DUMP", () -> client.call("DUMP " + hash));
    beside(
        "COPY and DEL",
        () -> {
          client.call("COPY " + hash + " copy");
          client.call("DEL copy");
        });
  }

  /** Fills a list while no worker runs, empties it, and checks each job. */
  private void queue() throws IOException {
    byte[] noise = new byte[AT_ONCE * JOB_BYTES];
    random.nextBytes(noise);
    long began = System.nanoTime();
    for (int from = 0; from < jobs; from += AT_ONCE) {
      client.out.write(
          bytes("*" + (2 + Math.min(AT_ONCE, jobs - from)) + "\r\n$5\r\nRPUSH\r\n$5\r\nqueue\r\n"));
      client.out.write(jobs(from, noise));
      client.await(1);
    }
    long filled = System.nanoTime();
    for (int from = 0; from < jobs; from += AT_ONCE) {
      client.out.write(bytes("LPOP queue " + AT_ONCE + "\r\n"));
      client.expect(bytes("*" + Math.min(AT_ONCE, jobs - from) + "\r\n"));
      client.expect(jobs(from, noise));
    }
    client.out.write(bytes("EXISTS queue\r\n"));
    client.expect(bytes(":0\r\n"));
    System.out.printf(
        "a queue of %,d jobs of 1 KB is filled / emptied||%.0f / %.0f s%n",
        jobs, (filled - began) / 1e9, (System.nanoTime() - filled) / 1e9);
  }

  /** The jobs of one command in RESP; each has its number, and bytes that cannot be compressed. */
  private byte[] jobs(int from, byte[] noise) {
    ByteArrayOutputStream all = new ByteArrayOutputStream(2 * noise.length);
    for (int i = 0; i < Math.min(AT_ONCE, jobs - from); i++) {
      String name = element(from + i);
      all.writeBytes(bytes("$" + JOB_BYTES + "\r\n" + name));
      all.write(noise, i * JOB_BYTES, JOB_BYTES - name.length());
      all.writeBytes(bytes("\r\n"));
    }
    return all.toByteArray();
  }

  /** Both sizes are in one slot, so that their requests take the same way through a cluster. */
  private static String key(String command, int size) {
    return "{" + command + "}" + size;
  }

  private static String element(int number) {
    return "e:" + (100_000_000_000L + number);
  }

  /** Adds elements in the order in which Rondo stores them, which only shortens the wait. */
  private void fill(String command, String key, int size) throws IOException {
    long[] order =
        IntStream.range(0, size)
            .mapToLong(i -> MapElements.hashOf(element(i).getBytes(ISO_8859_1)) << 31 | i)
            .sorted()
            .toArray();
    long began = System.nanoTime();
    IntFunction<String> elements = i -> element((int) order[i] & Integer.MAX_VALUE);
    if (size > MAX_ADDED) {
      byte[] payload = new RdbPayload().dump(value(command, size, elements));
      client.restore(key, payload);
    } else {
      add(command, key, size, elements);
    }
    System.err.printf("filled %s in %.1f s%n", key, (System.nanoTime() - began) / 1e9);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private static RestoredValue value(String command, int size, IntFunction<String> elements) {
    List<byte[]> names = new LazyList<>(size, i -> bytes(elements.apply(i)));
    List<byte[]> field = List.of(bytes("field"), bytes("value"));
    return switch (command) {
      case "HSET" ->
          new HashValue(
              new LazyList<>(
                  size, i -> new HashValue.Field(names.get(i), field.get(1), Long.MAX_VALUE)));
      case "ZADD" ->
          new RestoredValue.SortedSetValue(
              new LazyList<>(size, i -> Map.entry(names.get(i), (double) i)));
      case "XADD" ->
          new RestoredValue.StreamValue(
              new LazyList<>(size, i -> Map.entry(new StreamId(i + 1, 0), field)),
              new StreamFigures(new StreamId(size, 0), size, StreamId.MIN),
              List.of());
      default -> new RestoredValue.ListValue(names);
    };
  }

  private void add(String command, String key, int size, IntFunction<String> elements)
      throws IOException {
    for (int from = 0; from < size; from += AT_ONCE) {
      List<String> parts = new ArrayList<>();
      for (int i = from; i < Math.min(size, from + AT_ONCE); i++) {
        String element = elements.apply(i);
        parts.add(
            switch (command) {
              case "HSET" -> element + " value";
              case "ZADD" -> i + " " + element;
              case "XADD" -> "XADD " + key + " * field value";
              default -> element;
            });
      }
      if (command.equals("XADD")) {
        parts.add(0, "MULTI");
        parts.add("EXEC");
        client.call(parts.toArray(String[]::new));
      } else {
        client.call(command + " " + key + " " + String.join(" ", parts));
      }
    }
  }

  private void growth(String command, IntFunction<String> arguments) throws IOException {
    fill(command, key(command, SMALL), SMALL);
    fill(command, key(command, large), large);
    compare(command, "1,000 / all elements", SMALL, large, arguments);
  }

  /** The sizes take turns, so that other work of the machine delays both. */
  private void compare(
      String command, String sizes, int small, int big, IntFunction<String> arguments)
      throws IOException {
    double[] ofSmall = new double[batches];
    double[] ofBig = new double[batches];
    double[] ratios = new double[batches];
    for (int batch = -WARM_UP_BATCHES; batch < batches; batch++) {
      int i = Math.max(0, batch);
      ofSmall[i] = micros(command, small, arguments);
      ofBig[i] = micros(command, big, arguments);
      ratios[i] = ofBig[i] / ofSmall[i];
    }
    System.out.printf(
        "%s, %s|3 times|%.0f / %.0f us: %s%n",
        command, sizes, median(ofSmall), median(ofBig), withSpread(ratios));
  }

  private double micros(String command, int size, IntFunction<String> arguments)
      throws IOException {
    String key = key(command, size);
    double[] times = new double[requests];
    for (int i = 0; i < requests; i++) {
      times[i] = client.call(command + " " + key + " " + arguments.apply(size)) / 1e3;
    }
    if (command.equals("RPUSH")) {
      client.call("LPOP " + key + " " + requests);
    } else if (command.equals("XADD")) {
      client.call("XTRIM " + key + " MAXLEN " + size);
    }
    return median(times);
  }

  private void rename() throws IOException {
    fill("HSET", "name0", RENAMED_FIELDS);
    System.out.print("RENAME of 300,000 fields to another slot|100 ms; cluster 1 s|");
    double[] millis = new double[WARM_UP_RUNS + batches];
    try {
      for (int i = 0; i < millis.length; i++) {
        millis[i] = client.call("RENAME name" + i + " name" + (i + 1)) / 1e6;
      }
      System.out.printf(
          "%s ms, the first %.0f%n",
          withSpread(Arrays.copyOfRange(millis, WARM_UP_RUNS, millis.length)), millis[0]);
    } catch (ErrorReply e) {
      System.out.println(e.cell());
    }
  }

  private void beside(String name, Work work) throws Exception {
    System.out.println("99.9 % of GETs and SETs beside " + name + "|5 ms|" + bystander(work));
  }

  /** Repeats work for at least two seconds while another client reads and writes small keys. */
  private String bystander(Work work) throws Exception {
    AtomicBoolean ended = new AtomicBoolean();
    FutureTask<long[]> other =
        new FutureTask<>(
            () -> {
              LongStream.Builder nanos = LongStream.builder();
              try (Client second = new Client(port)) {
                for (int i = 0; !ended.get(); i = (i + 1) % 5000) {
                  nanos
                      .add(second.call("SET small:" + i + " value"))
                      .add(second.call("GET small:" + i));
                }
              }
              return nanos.build().sorted().toArray();
            });
    new Thread(other).start();
    try {
      for (long began = System.nanoTime(); System.nanoTime() - began < 2e9; ) {
        work.run();
      }
    } catch (ErrorReply e) {
      return e.cell();
    } finally {
      ended.set(true);
    }
    long[] nanos;
    try {
      nanos = other.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ErrorReply error) {
        return "other client " + error.cell();
      }
      throw e;
    }
    return "%.1f ms, longest %.0f"
        .formatted(nanos[(int) (nanos.length * 0.999)] / 1e6, nanos[nanos.length - 1] / 1e6);
  }

  private static double median(double[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }

  private static String withSpread(double[] values) {
    var all = Arrays.stream(values).summaryStatistics();
    return "%.1f (%.1f - %.1f)".formatted(median(values), all.getMin(), all.getMax());
  }

  private static final class ErrorReply extends IOException {
    ErrorReply(String text) {
      super(text);
    }

    String cell() {
      System.err.println(getMessage());
      return "fails: " + getMessage().split(" ")[0];
    }
  }

  private static final class Client implements AutoCloseable {
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;

    Client(int port) throws IOException {
      socket = new Socket("127.0.0.1", port);
      socket.setTcpNoDelay(true);
      in = new BufferedInputStream(socket.getInputStream(), 1 << 16);
      out = new BufferedOutputStream(socket.getOutputStream(), 1 << 16);
    }

    /** Sends commands, and returns the nanoseconds until all are answered. */
    long call(String... commands) throws IOException {
      for (String command : commands) {
        String[] words = command.split(" ");
        out.write(("*" + words.length + "\r\n").getBytes(ISO_8859_1));
        for (String word : words) {
          out.write(("$" + word.length() + "\r\n" + word + "\r\n").getBytes(ISO_8859_1));
        }
      }
      return await(commands.length);
    }

    void restore(String key, byte[] payload) throws IOException {
      out.write(
          bytes(
              "*4\r\n$7\r\nRESTORE\r\n$%d\r\n%s\r\n$1\r\n0\r\n$%d\r\n"
                  .formatted(key.length(), key, payload.length)));
      out.write(payload);
      out.write(bytes("\r\n"));
      await(1);
    }

    void expect(byte[] reply) throws IOException {
      out.flush();
      byte[] read = in.readNBytes(reply.length);
      if (!Arrays.equals(read, reply)) {
        throw new IOException(
            "unexpected reply: " + new String(read, 0, Math.min(40, read.length), ISO_8859_1));
      }
    }

    private long await(int replies) throws IOException {
      long began = System.nanoTime();
      out.flush();
      StringBuilder line = new StringBuilder();
      for (long missing = replies; missing > 0; missing--) {
        readLine(line);
        char type = line.charAt(0);
        if (type == '-') {
          throw new ErrorReply(line.substring(1));
        } else if (type == '*') {
          missing += Math.max(0, Long.parseLong(line, 1, line.length(), 10));
        } else if (type == '$' && line.charAt(1) != '-') {
          in.skipNBytes(Long.parseLong(line, 1, line.length(), 10) + 2);
        }
      }
      return System.nanoTime() - began;
    }

    private void readLine(StringBuilder line) throws IOException {
      line.setLength(0);
      for (int next = in.read(); next != '\r'; next = in.read()) {
        if (next < 0) {
          throw new EOFException("the server closed the connection");
        }
        line.append((char) next);
      }
      in.skipNBytes(1);
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
