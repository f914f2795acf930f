package dev.rondo.compat.faults;

import dev.rondo.compat.faults.RoamingClient.Answered;
import dev.rondo.compat.faults.RoamingClient.Failed;
import dev.rondo.compat.faults.RoamingClient.Outcome;
import dev.rondo.compat.support.Reply;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/**
 * Clients push jobs to one queue, move each to a list of jobs in progress, and remove it from
 * there. No job may be lost or delivered twice, and no removed job may return. Only a move with an
 * unknown outcome may leave a job, or a copy of one, in the list of jobs in progress.
 */
final class ReliableQueue extends Workload {
  private static final int WORKERS = 4;
  private static final int MIN_JOBS = 50;

  private final String queue;
  private final AtomicInteger jobs = new AtomicInteger();

  /** Grows after each failure, so that the list in use is often emptied, which deletes its key. */
  private final AtomicInteger listNumber = new AtomicInteger();

  private final Set<String> pushed = ConcurrentHashMap.newKeySet();
  private final Set<String> maybePushed = ConcurrentHashMap.newKeySet();
  private final Set<String> delivered = ConcurrentHashMap.newKeySet();

  /** The delivered jobs whose removal failed, with their lists. */
  private final Map<String, String> unfinished = new ConcurrentHashMap<>();

  /** For each list, the number of moves to it with an unknown outcome. */
  private final Map<String, Integer> unknownMoves = new ConcurrentHashMap<>();

  /**
   * @param prefix of keys that do not exist
   */
  ReliableQueue(List<InetSocketAddress> nodes, String prefix) {
    super(nodes);
    this.queue = prefix + "jobs";
  }

  @Override
  void start(RandomGenerator seeds) {
    for (int i = 1; i <= WORKERS; i++) {
      RandomGenerator random = new SplittableRandom(seeds.nextLong());
      RoamingClient client = newClient(random);
      repeat(
          "worker " + i,
          () -> {
            if (random.nextInt(10) > 0) { // so the queue is empty at times, and BLMOVE waits
              push(client);
            }
            work(client, random);
          });
    }
  }

  private void push(RoamingClient client) {
    String job = "job" + jobs.incrementAndGet();
    Outcome outcome = client.call("LPUSH", queue, job);
    if (outcome instanceof Answered answered && answered.reply().isError()) {
      violation("LPUSH of %s: %s", job, answered.reply());
    } else if (outcome != Failed.REFUSED) {
      (outcome == Failed.UNKNOWN ? maybePushed : pushed).add(job);
    }
  }

  private void work(RoamingClient client, RandomGenerator random) {
    String list = list(listNumber.get());
    Outcome moved =
        switch (random.nextInt(3)) {
          case 0 -> client.call("RPOPLPUSH", queue, list);
          case 1 -> client.call("LMOVE", queue, list, "RIGHT", "RIGHT");
          default -> client.call("BLMOVE", queue, list, "RIGHT", "LEFT", "0.05");
        };
    if (moved == Failed.UNKNOWN) {
      unknownMoves.merge(list, 1, Integer::sum);
      listNumber.incrementAndGet();
    } else if (moved instanceof Answered answered && answered.reply().isError()) {
      violation("a move to %s: %s", list, answered.reply());
    } else if (moved instanceof Answered answered && !answered.reply().isNull()) {
      finish(client, list, answered.reply().string());
    }
  }

  private void finish(RoamingClient client, String list, String job) {
    if (!delivered.add(job)) {
      violation("%s was delivered twice", job);
    }
    if (!(client.call("LREM", list, "1", job) instanceof Answered removed)) {
      unfinished.put(job, list);
      listNumber.incrementAndGet();
    } else if (!removed.reply().equals(Reply.line(":1"))) {
      violation("%s was moved to %s, but LREM returned %s", job, list, removed.reply());
    }
  }

  private String list(int number) {
    return queue + ":in-progress:" + number;
  }

  /** The source is read first, because a move that still runs changes it last. */
  @Override
  void check(RoamingClient reader) {
    Set<String> found = new HashSet<>(delivered);
    for (String job : items(reader, queue)) {
      if (!found.add(job)) {
        violation("%s is in the queue once more", job);
      }
    }
    for (int i = 0; i <= listNumber.get(); i++) {
      String list = list(i);
      List<String> left = items(reader, list);
      found.addAll(left);
      unfinished.forEach((job, itsList) -> {
        if (itsList.equals(list)) {
          left.remove(job);
        }
      });
      int unknown = unknownMoves.getOrDefault(list, 0);
      if (left.size() > unknown) {
        violation("%s holds %s after %d moves with an unknown outcome", list, left, unknown);
      }
    }
    pushed.stream()
        .filter(job -> !found.contains(job))
        .forEach(job -> violation("%s is lost", job));
    found.stream()
        .filter(job -> !pushed.contains(job) && !maybePushed.contains(job))
        .forEach(job -> violation("%s exists, although its LPUSH was refused", job));
  }

  private static List<String> items(RoamingClient reader, String list) {
    return new ArrayList<>(
        reader.read("LRANGE", list, "0", "-1").children().stream().map(Reply::string).toList());
  }

  @Override
  boolean hasDoneEnough() {
    return delivered.size() >= MIN_JOBS;
  }

  @Override
  String summary() {
    return delivered.size() + " jobs";
  }
}
