package dev.rondo.compat.faults;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.storage.RandomSeed;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Clients that move money between the accounts of a bank, whose keys share a slot. Each transfer
 * also counts itself. The clients go on with another node after any failure.
 */
final class Transfers implements AutoCloseable {
  private static final int BANKS = 200;
  private static final int ACCOUNTS = 4;
  private static final int CLIENTS = 12;
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final String SCRIPT =
      "redis.call('decrby', KEYS[1], ARGV[1]) redis.call('incrby', KEYS[2], ARGV[1]) return redis.call('incr', KEYS[3])";

  private final List<InetSocketAddress> nodes;
  private final List<Thread> threads;
  private final AtomicLongArray sent = new AtomicLongArray(BANKS);
  private final AtomicLongArray acknowledged = new AtomicLongArray(BANKS);
  private final AtomicLong progress = new AtomicLong();
  private final Set<String> wrongSums = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  Transfers(List<InetSocketAddress> nodes) {
    this.nodes = nodes;
    this.threads =
        IntStream.range(0, CLIENTS)
            .mapToObj(i -> Thread.ofPlatform().start(() -> work(i)))
            .toList();
  }

  private static String key(int bank, Object account) {
    return "{bank" + bank + "}" + account;
  }

  private void work(int number) {
    RandomGenerator random = new SplittableRandom(RandomSeed.get(0) + number);
    for (int turn = number; !isClosed; turn++) {
      try (RawClient client = RawClient.connect(nodes.get(turn % nodes.size()), LIMIT)) {
        while (!isClosed && transfer(client, random)) {
          progress.incrementAndGet();
        }
      } catch (UncheckedIOException nodeIsDown) {
        LockSupport.parkNanos(10_000_000); // a client's backoff
      }
    }
  }

  /** Most transfers go to a few busy banks. The quiet ones keep the trace of a torn transfer. */
  private boolean transfer(RawClient client, RandomGenerator random) {
    int bank = random.nextInt(random.nextBoolean() ? 3 : BANKS);
    String from = key(bank, random.nextInt(ACCOUNTS));
    String to = key(bank, random.nextInt(ACCOUNTS));
    String amount = Integer.toString(1 + random.nextInt(100));
    sent.incrementAndGet(bank);
    Reply reply =
        random.nextInt(4) == 0
            ? client.call("EVAL", SCRIPT, "3", from, to, key(bank, "count"), amount)
            : client
                .callAll(
                    Stream.of(
                        List.of("MULTI"),
                        List.of("DECRBY", from, amount),
                        List.of("INCRBY", to, amount),
                        List.of("INCR", key(bank, "count")),
                        List.of("EXEC")))
                .getLast();
    if (reply.isError()) {
      return false;
    }
    acknowledged.incrementAndGet(bank);
    if (random.nextInt(4) == 0) {
      Reply balances = balances(client, bank);
      if (!balances.isError() && sum(balances) != 0) {
        wrongSums.add("bank " + bank + ": " + balances);
      }
    }
    return true;
  }

  private static Reply balances(RawClient client, int bank) {
    return client.call(
        Stream.concat(Stream.of("MGET"), IntStream.range(0, ACCOUNTS).mapToObj(i -> key(bank, i)))
            .toArray(String[]::new));
  }

  private static long sum(Reply balances) {
    return balances.children().stream().mapToLong(Transfers::number).sum();
  }

  private static long number(Reply value) {
    return value.encode().startsWith("$-1") ? 0 : Long.parseLong(value.string());
  }

  void awaitMore(int transfers) {
    long wanted = progress.get() + transfers;
    Awaitility.await("further transfers").atMost(LIMIT).until(() -> progress.get() >= wanted);
  }

  /** Demands that no money is missing in what a server has, and returns its number of transfers. */
  static long checkSums(InetSocketAddress server) {
    try (RawClient client = RawClient.connect(server, LIMIT)) {
      long transfers = 0;
      for (int bank = 0; bank < BANKS; bank++) {
        Drill.equal(0L, sum(balances(client, bank)));
        transfers += number(client.call("GET", key(bank, "count")));
      }
      return transfers;
    }
  }

  /**
   * After {@link #close}: each acknowledged transfer is there once, and no reader saw a part of
   * one.
   */
  void check(InetSocketAddress node) {
    Drill.equal(Set.of(), wrongSums);
    long transfers = checkSums(node);
    try (RawClient client = RawClient.connect(node, LIMIT)) {
      for (int bank = 0; bank < BANKS; bank++) {
        long count = number(client.call("GET", key(bank, "count")));
        Drill.check(
            "the count of bank " + bank,
            count >= acknowledged.get(bank) && count <= sent.get(bank));
      }
    }
    System.out.printf(
        "%d transfers took effect, %d were acknowledged%n", transfers, progress.get());
  }

  @Override
  public void close() {
    isClosed = true;
    Awaitility.await("the clients end")
        .atMost(LIMIT)
        .until(() -> threads.stream().noneMatch(Thread::isAlive));
  }
}
