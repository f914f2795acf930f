package dev.rondo.server.load;

import static dev.rondo.server.load.Connection.words;
import static dev.rondo.server.load.Load.format;
import static dev.rondo.server.load.Load.median;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.server.command.replies.LazyList;
import dev.rondo.server.load.Connection.ErrorReply;
import dev.rondo.server.redis.rdb.RdbPayload;
import dev.rondo.server.redis.rdb.RestoredValue;
import dev.rondo.server.redis.rdb.RestoredValue.HashValue;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.stream.StreamId;
import dev.rondo.storage.stream.StreamMetadata;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Measures one column of scripts/dev/benchmark collections, and prints lines of
 * "what|target|result".
 */
final class CollectionLoad {
  private static final int SMALL = 1000;
  private static final int AT_ONCE = 500;
  private static final int RENAMED_FIELDS = 300_000;
  private static final int WARM_UP_BATCHES = 40;
  private static final int WARM_UP_RUNS = 5;
  private static final int JOB_BYTES = 1024;
  private static final int BYSTANDER_NANOS = 2_000_000_000;

  /** Larger collections are created by RESTORE, which is faster. */
  private static final int MAX_ADDED = 100_000;

  private final Random random = new Random(1);
  private final Load load;
  private final int large;
  private final int batches;
  private final int requests;
  private final Connection client;

  CollectionLoad(Load load) throws IOException {
    this.load = load;
    large = load.number(2);
    batches = load.number(3);
    requests = load.number(4);
    client = new Connection(load.number(1));
  }

  void run() throws Exception {
    try (client) {
      if (load.number(5) > 0) {
        queue(load.number(5));
      }
      growth("RPUSH", _ -> "job");
      growth("HSET", size -> element(random.nextInt(size)) + " " + random.nextInt());
      growth("ZADD", size -> random.nextInt(size) + " " + element(random.nextInt(size)));
      growth("XADD", _ -> "* field value");
      bits(6 << 10, 6 << 20);
      rename();
      bystanders(key("HSET", large));
    }
  }

  /** Fills a list while no worker runs, empties it, and checks each job. */
  private void queue(int jobs) throws IOException {
    byte[] bytes = new byte[AT_ONCE * JOB_BYTES];
    random.nextBytes(bytes);
    String noise = new String(bytes, ISO_8859_1);
    long began = System.nanoTime();
    for (int from = 0; from < jobs; from += AT_ONCE) {
      List<String> push = new ArrayList<>(List.of("RPUSH", "queue"));
      push.addAll(jobs(from, jobs, noise));
      client.call(push.toArray());
    }
    long filled = System.nanoTime();
    for (int from = 0; from < jobs; from += AT_ONCE) {
      if (!jobs(from, jobs, noise).equals(client.call("LPOP", "queue", AT_ONCE))) {
        throw new IOException("wrong jobs from number " + from);
      }
    }
    if (!client.call("EXISTS", "queue").equals(0L)) {
      throw new IOException("the queue has too many jobs");
    }
    load.print(
        format(
            "a queue of %,d jobs of 1 KB is filled / emptied||%.0f / %.0f s",
            jobs, (filled - began) / 1e9, (System.nanoTime() - filled) / 1e9));
  }

  /** Returns the jobs of one command. Each has its number, and incompressible bytes. */
  private static List<String> jobs(int from, int all, String noise) {
    int padding = JOB_BYTES - element(0).length();
    return IntStream.range(0, Math.min(AT_ONCE, all - from))
        .mapToObj(i -> element(from + i) + noise.substring(i * JOB_BYTES, i * JOB_BYTES + padding))
        .toList();
  }

  /** Both sizes are in one slot, so that their requests take the same way through a cluster. */
  private static String key(String command, int size) {
    return "{" + command + "}" + size;
  }

  private static String element(int number) {
    return "e:" + (100_000_000_000L + number);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  /** Adds elements in the order in which Rondo stores them, which only saves time. */
  private void fill(String command, String key, int size) throws IOException {
    long[] order =
        IntStream.range(0, size)
            .mapToLong(i -> (MapElements.hashOf(bytes(element(i))) << 31) | i)
            .sorted()
            .toArray();
    long began = System.nanoTime();
    IntFunction<String> elements = i -> element((int) order[i] & Integer.MAX_VALUE);
    if (size > load.scaled(MAX_ADDED)) {
      client.call("RESTORE", key, 0, new RdbPayload().dump(value(command, size, elements)));
    } else {
      for (int from = 0; from < size; from += AT_ONCE) {
        add(command, key, from, Math.min(size, from + AT_ONCE), elements);
      }
    }
    System.err.println(format("filled %s in %.1f s", key, (System.nanoTime() - began) / 1e9));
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
              new LazyList<>(size, i -> Map.entry(new StreamId(i + 1L, 0), field)),
              new StreamMetadata(new StreamId(size, 0), size, StreamId.MIN),
              List.of());
      default -> new RestoredValue.ListValue(names);
    };
  }

  private void add(String command, String key, int from, int to, IntFunction<String> elements)
      throws IOException {
    List<Object> words = new ArrayList<>(List.of(command, key));
    if (command.equals("XADD")) {
      client.send("MULTI");
      words = List.of("EXEC");
    }
    for (int i = from; i < to; i++) {
      switch (command) {
        case "HSET" -> words.addAll(List.of(elements.apply(i), "value"));
        case "ZADD" -> words.addAll(List.of(i, elements.apply(i)));
        case "XADD" -> client.send("XADD", key, "*", "field", "value");
        default -> words.add(elements.apply(i));
      }
    }
    client.call(words.toArray());
  }

  private void growth(String command, IntFunction<String> arguments) throws IOException {
    fill(command, key(command, SMALL), SMALL);
    fill(command, key(command, large), large);
    compare(command, "1,000 / all elements", SMALL, large, arguments);
  }

  /** The even bits of U are 0, so setting them is a change. */
  private void bits(int small, int big) throws IOException {
    client.call("SET", key("SETBIT", small), "U".repeat(small));
    client.call("SET", key("SETBIT", big), "U".repeat(big));
    compare("SETBIT", "6 KB / 6 MB", small, big, size -> 2 * random.nextInt(4 * size) + " 1");
  }

  /** The sizes alternate, so that other work on the machine delays both. */
  private void compare(
      String command, String sizes, int small, int big, IntFunction<String> arguments)
      throws IOException {
    double[] ofSmall = new double[batches];
    double[] ofBig = new double[batches];
    double[] ratios = new double[batches];
    for (int batch = -load.scaled(WARM_UP_BATCHES); batch < batches; batch++) {
      int i = Math.max(0, batch);
      ofSmall[i] = micros(command, small, arguments);
      ofBig[i] = micros(command, big, arguments);
      ratios[i] = ofBig[i] / ofSmall[i];
    }
    load.print(
        format(
            "%s, %s|3 times|%.0f / %.0f us: %s",
            command, sizes, median(ofSmall), median(ofBig), withSpread(ratios)));
  }

  private double micros(String command, int size, IntFunction<String> arguments)
      throws IOException {
    String key = key(command, size);
    double[] times = new double[requests];
    for (int i = 0; i < requests; i++) {
      times[i] = client.time(words(command + " " + key + " " + arguments.apply(size))) / 1e3;
    }
    if (command.equals("RPUSH")) {
      client.call("LPOP", key, requests);
    } else if (command.equals("XADD")) {
      client.call("XTRIM", key, "MAXLEN", size);
    }
    return median(times);
  }

  private void rename() throws IOException {
    int fields = load.scaled(RENAMED_FIELDS);
    fill("HSET", "name0", fields);
    String row = format("RENAME of %,d fields to another slot|100 ms; cluster 1 s|", fields);
    double[] millis = new double[WARM_UP_RUNS + batches];
    try {
      for (int i = 0; i < millis.length; i++) {
        millis[i] = client.time("RENAME", "name" + i, "name" + (i + 1)) / 1e6;
      }
      double[] warm = Arrays.copyOfRange(millis, WARM_UP_RUNS, millis.length);
      load.print(row + format("%s ms, the first %.0f", withSpread(warm), millis[0]));
    } catch (ErrorReply e) {
      load.print(row + failure(e));
    }
  }

  private void bystanders(String hash) throws Exception {
    for (int i = 0; i < WARM_UP_RUNS; i++) {
      bystander(() -> client.time("PING"));
    }
    beside("PINGs", () -> client.time("PING"));
    beside("HSETs", () -> client.time("HSET", hash, element(random.nextInt(large)), "x"));
    beside("HGETALL", () -> client.time("HGETALL", hash));
    beside("DUMP", () -> client.time("DUMP", hash));
    beside("COPY and DEL", () -> client.time("COPY", hash, "copy") + client.time("DEL", "copy"));
  }

  private void beside(String name, Callable<Long> work) throws Exception {
    load.print("99.9 % of GETs and SETs beside " + name + "|5 ms|" + bystander(work));
  }

  /** Repeats work for at least two seconds while another client reads and writes small keys. */
  private String bystander(Callable<Long> work) throws Exception {
    AtomicBoolean ended = new AtomicBoolean();
    FutureTask<long[]> other = new FutureTask<>(() -> useSmallKeys(ended));
    new Thread(other).start();
    try {
      long end = System.nanoTime() + load.scaled(BYSTANDER_NANOS);
      do {
        work.call();
      } while (System.nanoTime() - end < 0);
      ended.set(true);
      long[] nanos = other.get();
      return format(
          "%.1f ms, longest %.0f",
          nanos[(int) (nanos.length * 0.999)] / 1e6, nanos[nanos.length - 1] / 1e6);
    } catch (ErrorReply e) {
      return failure(e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ErrorReply error) {
        return "other client " + failure(error);
      }
      throw e;
    } finally {
      ended.set(true);
    }
  }

  /** Returns the sorted latencies in nanoseconds. */
  private long[] useSmallKeys(AtomicBoolean ended) throws IOException {
    LongStream.Builder nanos = LongStream.builder();
    try (Connection second = new Connection(load.number(1))) {
      int i = 0;
      do {
        String key = "small:" + i++ % 5000;
        nanos.add(second.time("SET", key, "value")).add(second.time("GET", key));
      } while (!ended.get());
    }
    return nanos.build().sorted().toArray();
  }

  private static String failure(ErrorReply error) {
    System.err.println(error.getMessage());
    return "fails: " + error.code();
  }

  private static String withSpread(double[] values) {
    var all = Arrays.stream(values).summaryStatistics();
    return format("%.1f (%.1f - %.1f)", median(values), all.getMin(), all.getMax());
  }
}
