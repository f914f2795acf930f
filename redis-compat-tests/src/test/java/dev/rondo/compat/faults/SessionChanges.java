package dev.rondo.compat.faults;

import dev.rondo.compat.faults.RoamingClient.Answered;
import dev.rondo.compat.faults.RoamingClient.Failed;
import dev.rondo.compat.faults.RoamingClient.Outcome;
import dev.rondo.compat.support.Reply;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/**
 * Clients create sessions, and rename them, delete two at once, or do both at the same time. Each
 * case has two keys of its own. No session may be lost, no deleted one may return, and one may have
 * both names only after a RENAME with an unknown outcome.
 */
final class SessionChanges extends Workload {
  private static final int CLIENTS = 3;
  private static final int MIN_CASES = 50;
  private static final Outcome OK = new Answered(Reply.line("+OK"));
  private static final Outcome NO_SUCH_KEY = new Answered(Reply.line("-ERR no such key"));

  /** Which keys of a case exist. */
  private enum Left {
    NEITHER,
    OLD,
    NEW,
    BOTH
  }

  /** What was done with two keys, and what it may have left. */
  private record Case(String oldKey, String newKey, String history, Set<Left> allowed) {}

  private final String prefix;
  private final AtomicInteger numbers = new AtomicInteger();
  private final Queue<Case> cases = new ConcurrentLinkedQueue<>();

  /**
   * @param prefix of keys that do not exist
   */
  SessionChanges(List<InetSocketAddress> nodes, String prefix) {
    super(nodes);
    this.prefix = prefix;
  }

  @Override
  void start(RandomGenerator seeds) {
    for (int i = 1; i <= CLIENTS; i++) {
      RandomGenerator random = new SplittableRandom(seeds.nextLong());
      RoamingClient client = newClient(random);
      RoamingClient other = newClient(random);
      repeat("sessions " + i, () -> runCase(client, other, random));
    }
  }

  private void runCase(RoamingClient client, RoamingClient other, RandomGenerator random) {
    int number = numbers.incrementAndGet();
    String oldKey = prefix + "old:" + number;
    String newKey = prefix + "new:" + number;
    if (!create(client, oldKey, random)) {
      return;
    }
    int kind = random.nextInt(3);
    if (kind == 0) {
      Outcome renamed = client.call("RENAME", oldKey, newKey);
      cases.add(new Case(oldKey, newKey, "RENAME: " + renamed, afterRename(renamed)));
    } else if (kind == 1) {
      other.send("RENAME", oldKey, newKey);
      Outcome deleted = client.call("DEL", newKey, oldKey);
      Outcome renamed = other.receive();
      String history = "RENAME: %s beside DEL: %s".formatted(renamed, deleted);
      cases.add(new Case(oldKey, newKey, history, afterLogout(renamed, deleted)));
    } else if (create(client, newKey, random)) {
      Outcome deleted = client.call(random.nextBoolean() ? "DEL" : "UNLINK", oldKey, newKey);
      cases.add(new Case(oldKey, newKey, "DEL of both: " + deleted, afterDeletion(deleted)));
    }
  }

  /** Whether the session certainly exists. */
  private static boolean create(RoamingClient client, String key, RandomGenerator random) {
    Outcome outcome =
        random.nextBoolean()
            ? client.call("SET", key, "ann")
            : client.call("HSET", key, "user", "ann");
    return outcome instanceof Answered answered && !answered.reply().isError();
  }

  // An empty set means that the reply itself is wrong.

  private static Set<Left> afterRename(Outcome renamed) {
    if (renamed instanceof Failed failed) {
      return failed == Failed.REFUSED ? Set.of(Left.OLD) : Set.of(Left.OLD, Left.NEW, Left.BOTH);
    }
    return renamed.equals(OK) ? Set.of(Left.NEW) : Set.of();
  }

  private static Set<Left> afterDeletion(Outcome deleted) {
    if (deleted instanceof Failed failed) {
      return failed == Failed.REFUSED ? Set.of(Left.BOTH) : Set.of(Left.values());
    }
    return ((Answered) deleted).reply().isError() ? Set.of() : Set.of(Left.NEITHER);
  }

  private static Set<Left> afterLogout(Outcome renamed, Outcome deleted) {
    if (deleted == Failed.REFUSED) {
      return afterRename(renamed);
    }
    if (deleted instanceof Answered answered && answered.reply().isError()) {
      return Set.of();
    }
    boolean isUnknown = deleted == Failed.UNKNOWN;
    if (renamed == Failed.UNKNOWN) {
      // its write of the new key may arrive after the deletion
      return isUnknown ? Set.of(Left.values()) : Set.of(Left.NEITHER, Left.NEW);
    }
    if (renamed == Failed.REFUSED) {
      return isUnknown ? Set.of(Left.NEITHER, Left.OLD) : Set.of(Left.NEITHER);
    }
    if (renamed.equals(OK)) {
      return isUnknown ? Set.of(Left.NEITHER, Left.NEW) : Set.of(Left.NEITHER);
    }
    return renamed.equals(NO_SUCH_KEY) ? Set.of(Left.NEITHER) : Set.of();
  }

  /** The old key is read first, because a RENAME that still runs changes it last. */
  @Override
  void check(RoamingClient reader) {
    for (Case each : cases) {
      boolean hasOld = reader.read("EXISTS", each.oldKey()).integer() == 1;
      boolean hasNew = reader.read("EXISTS", each.newKey()).integer() == 1;
      Left left = hasOld ? (hasNew ? Left.BOTH : Left.OLD) : (hasNew ? Left.NEW : Left.NEITHER);
      if (!each.allowed().contains(left)) {
        violation("%s is left of %s", left, each);
      }
    }
  }

  @Override
  boolean hasDoneEnough() {
    return cases.size() >= MIN_CASES;
  }

  @Override
  String summary() {
    return cases.size() + " renames and deletions";
  }
}
