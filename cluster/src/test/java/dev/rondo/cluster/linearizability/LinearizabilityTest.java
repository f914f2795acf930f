package dev.rondo.cluster.linearizability;

import static dev.rondo.cluster.linearizability.Command.NIL;
import static dev.rondo.cluster.linearizability.Command.del;
import static dev.rondo.cluster.linearizability.Command.delIfEqual;
import static dev.rondo.cluster.linearizability.Command.delIfNotEqual;
import static dev.rondo.cluster.linearizability.Command.expire;
import static dev.rondo.cluster.linearizability.Command.get;
import static dev.rondo.cluster.linearizability.Command.ifAbsent;
import static dev.rondo.cluster.linearizability.Command.ifEqual;
import static dev.rondo.cluster.linearizability.Command.incr;
import static dev.rondo.cluster.linearizability.Command.set;
import static dev.rondo.cluster.linearizability.Command.setIfEqual;
import static dev.rondo.cluster.linearizability.Command.setIfNotEqual;
import static dev.rondo.cluster.linearizability.Command.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Histories of each command that a single Redis server can and cannot produce. */
final class LinearizabilityTest {
  private static final long TOLERANCE_MILLIS = 10;

  private final Linearizability check = new Linearizability(Duration.ofMillis(TOLERANCE_MILLIS));

  private static Call call(long startMillis, long endMillis, Command command, String reply) {
    return Call.answered("client", command, nanos(startMillis), nanos(endMillis), reply);
  }

  private static Call lost(long startMillis, Command command) {
    return Call.unanswered("client", command, nanos(startMillis));
  }

  private static long nanos(long millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private void accepts(Call... history) {
    assertThat(check.contradiction(List.of(history))).isNull();
  }

  private void rejects(Call... history) {
    assertThat(check.contradiction(List.of(history))).isNotNull();
  }

  @Test
  void getReturnsLatestValue() {
    accepts(
        call(0, 1, get(), NIL),
        call(2, 3, set("a"), "OK"),
        call(4, 5, set("b"), "OK"),
        call(6, 7, get(), "b"));
    rejects(call(0, 1, set("a"), "OK"), call(2, 3, set("b"), "OK"), call(4, 5, get(), "a"));
    rejects(call(0, 1, set("a"), "OK"), call(2, 3, get(), NIL));
    rejects(call(0, 1, get(), "a"), call(2, 3, set("a"), "OK"));
  }

  @Test
  void overlappingCallsMayHaveAnyOrder() {
    accepts(call(0, 9, set("a"), "OK"), call(1, 2, get(), NIL), call(3, 4, get(), "a"));
    rejects(call(0, 9, set("a"), "OK"), call(1, 2, get(), "a"), call(3, 4, get(), NIL));
    accepts(
        call(0, 9, set("a"), "OK"),
        call(0, 9, set("b"), "OK"),
        call(1, 2, get(), "b"),
        call(3, 4, get(), "a"));
    rejects(
        call(0, 9, set("a"), "OK"),
        call(0, 9, set("b"), "OK"),
        call(1, 2, get(), "b"),
        call(3, 4, get(), "a"),
        call(5, 6, get(), "b"));
  }

  @Test
  void oneSetNxSucceeds() {
    accepts(call(0, 5, ifAbsent(set("a")), "OK"), call(0, 5, ifAbsent(set("b")), NIL));
    rejects(call(0, 5, ifAbsent(set("a")), "OK"), call(0, 5, ifAbsent(set("b")), "OK"));
    rejects(call(0, 5, ifAbsent(set("a")), NIL));
  }

  @Test
  void oneSetIfEqualSucceeds() {
    Call before = call(0, 1, set("a"), "OK");
    Command toB = setIfEqual("a", set("b"));
    Command toC = setIfEqual("a", set("c"));
    accepts(before, call(2, 5, toB, NIL), call(2, 5, toC, "OK"), call(6, 7, get(), "c"));
    rejects(before, call(2, 5, toB, NIL), call(2, 5, toC, "OK"), call(6, 7, get(), "b"));
    rejects(before, call(2, 5, toB, "OK"), call(2, 5, toC, "OK"));
    rejects(before, call(2, 5, toB, NIL), call(2, 5, toC, NIL));
    rejects(call(2, 5, toB, "OK"));
  }

  @Test
  void setIfNotEqualAlsoCreatesTheKey() {
    Command unlessA = setIfNotEqual("a", set("a"));
    accepts(call(0, 5, unlessA, "OK"), call(0, 5, unlessA, NIL));
    rejects(call(0, 5, unlessA, "OK"), call(0, 5, unlessA, "OK"));
    rejects(call(0, 1, set("b"), "OK"), call(2, 3, unlessA, NIL));
  }

  @Test
  void delexDeletesOnlyIfItsConditionHolds() {
    Call before = call(0, 1, set("a"), "OK");
    accepts(before, call(2, 3, delIfEqual("b"), "0"), call(4, 5, delIfEqual("a"), "1"));
    rejects(before, call(2, 3, delIfEqual("b"), "1"));
    rejects(before, call(2, 5, delIfEqual("a"), "1"), call(2, 5, delIfEqual("a"), "1"));
    rejects(before, call(2, 3, delIfEqual("a"), "1"), call(4, 5, get(), "a"));
    accepts(before, call(2, 3, delIfNotEqual("a"), "0"), call(4, 5, delIfNotEqual("b"), "1"));
    rejects(before, call(2, 3, delIfNotEqual("a"), "1"));
    rejects(call(2, 3, delIfNotEqual("a"), "1"));
  }

  /** A node that repeats a conditional write after a failover would give these replies. */
  @Test
  void conditionalWriteThatWasAppliedMustNotReportFailure() {
    Call before = call(0, 1, set("a"), "OK");
    rejects(before, call(2, 9, setIfEqual("a", set("b")), NIL), call(10, 11, get(), "b"));
    rejects(before, call(2, 9, delIfEqual("a"), "0"), call(10, 11, get(), NIL));
    accepts(before, lost(2, setIfEqual("a", set("b"))), call(10, 11, get(), "b"));
    accepts(before, lost(2, delIfEqual("a")), call(10, 11, get(), NIL));
    rejects(before, lost(2, setIfEqual("x", set("b"))), call(10, 11, get(), "b"));
  }

  @Test
  void conditionShowsThatUnansweredWriteHappened() {
    accepts(lost(0, set("a")), call(2, 3, setIfEqual("a", set("b")), "OK"));
    rejects(lost(0, set("x")), call(2, 3, setIfEqual("a", set("b")), "OK"));
  }

  @Test
  void incrCountsEachCallOnce() {
    accepts(call(0, 5, incr(), "2"), call(0, 5, incr(), "1"), call(6, 7, get(), "2"));
    rejects(call(0, 5, incr(), "1"), call(0, 5, incr(), "1"));
    rejects(call(0, 1, incr(), "1"), call(2, 3, incr(), "3"));
    accepts(call(0, 1, set("a"), "OK"), call(2, 3, incr(), Command.NO_INTEGER));
  }

  @Test
  void delRepliesWhetherKeyExisted() {
    accepts(
        call(0, 1, set("a"), "OK"),
        call(2, 3, del(), "1"),
        call(4, 5, del(), "0"),
        call(6, 7, get(), NIL));
    rejects(call(0, 1, set("a"), "OK"), call(2, 3, del(), "0"));
    rejects(call(0, 1, set("a"), "OK"), call(2, 3, del(), "1"), call(4, 5, get(), "a"));
  }

  @Test
  void keyExpiresAroundItsDeadline() {
    Call set = call(0, 5, set("a", 100), "OK");
    accepts(set, call(89, 89, get(), "a"));
    rejects(set, call(89, 89, get(), NIL));
    accepts(set, call(90, 90, get(), NIL));
    accepts(set, call(115, 115, get(), "a"));
    rejects(set, call(116, 116, get(), "a"));
    accepts(set, call(116, 116, get(), NIL));
    accepts(set, call(50, 60, set("b"), "OK"), call(200, 201, get(), "b"));
  }

  @Test
  void expiredKeyDoesNotReturn() {
    Call set = call(0, 5, set("a", 100), "OK");
    accepts(set, call(98, 99, get(), "a"), call(100, 101, get(), NIL));
    rejects(set, call(98, 99, get(), NIL), call(100, 101, get(), "a"));
    accepts(
        set, call(98, 99, get(), NIL), call(100, 101, set("a"), "OK"), call(102, 103, get(), "a"));
  }

  @Test
  void expireGivesKeyNewDeadline() {
    Call set = call(0, 1, set("a"), "OK");
    accepts(set, call(2, 3, expire(100), "1"), call(80, 81, get(), "a"), call(99, 99, get(), NIL));
    rejects(set, call(2, 3, expire(100), "1"), call(80, 81, get(), NIL));
    rejects(set, call(2, 3, expire(100), "1"), call(114, 115, get(), "a"));
    rejects(set, call(2, 3, expire(100), "0"));
    accepts(call(2, 3, expire(100), "0"), call(4, 5, set("a"), "OK"), call(200, 201, get(), "a"));
    accepts(call(0, 1, set("5", 100), "OK"), call(2, 3, incr(), "6"), call(200, 201, get(), NIL));
  }

  private static Call call(long millis, String line, String reply) {
    return call(millis, millis, Model.command(line), reply);
  }

  @Test
  void pttlShowsTheExpiryOfTheLastWrite() {
    Call set = call(0, "SET k a PX 1000", "OK");
    accepts(set, call(400, "PTTL k", "615"), call(1100, "PTTL k", "-2"));
    rejects(set, call(400, "PTTL k", "630"));
    rejects(set, call(400, "PTTL k", "-1"));
    accepts(set, call(1, "SET k b", "OK"), call(400, "PTTL k", "-1"));
    rejects(set, call(1, "SET k b", "OK"), call(400, "PTTL k", "600"));
  }

  @Test
  void failedWriteBringsItsValueWithItsExpiry() {
    Call failed = lost(0, Model.command("SET k a PX 1000"));
    Call set = call(5, "SET k b", "OK");
    accepts(failed, set, call(400, "PTTL k", "900"), call(401, "GET k", "a"));
    rejects(failed, set, call(400, "PTTL k", "900"), call(401, "GET k", "b"));
    rejects(failed, set, call(400, "PTTL k", "100"));
    rejects(failed, set, call(400, "GET k", NIL));
    rejects(failed, set, call(400, "PTTL k", "900"), call(500, "PTTL k", "900"));
  }

  @Test
  void fieldsExpireOneByOne() {
    Call set = call(0, "HSET h a 1 b 2", "2");
    Call expire = call(1, "HPEXPIRE h 100 FIELDS 1 a", "1");
    accepts(set, expire, call(50, "HPTTL h FIELDS 1 a", "51"), call(200, "HGETALL h", "b, 2"));
    rejects(set, expire, call(50, "HGETALL h", "b, 2"));
    rejects(set, expire, call(200, "HGETALL h", "a, 1, b, 2"));
    rejects(set, expire, call(200, "HGETALL h", ""));
    accepts(set, expire, call(2, "HSET h a 3", "0"), call(200, "HGETALL h", "a, 3, b, 2"));
  }

  @Test
  void replyThatChangesNothingStillCounts() {
    Call a = lost(0, Model.command("SADD s a"));
    Call b = lost(1, Model.command("SADD s b"));
    accepts(a, b, call(5, "SMEMBERS s", "b"));
    accepts(a, b, call(4, "SADD s a", "0"), call(5, "SMEMBERS s", "a, b"));
    rejects(a, b, call(4, "SADD s a", "0"), call(5, "SMEMBERS s", "b"));
  }

  @Test
  void failedTransactionRunsWholeOrNotAtAll() {
    Call set = call(0, "MSET x 10 y 10", "OK");
    Call move = lost(1, Model.command("MULTI; INCRBY x -1; INCRBY y 1; EXEC"));
    accepts(set, move, call(2, "MGET x y", "10, 10"), call(3, "MGET x y", "9, 11"));
    rejects(set, move, call(2, "MGET x y", "10, 11"));
  }

  @Test
  void scriptAndTransactionAreAtomic() {
    Command release = ifEqual("a", del());
    accepts(call(0, 1, set("a"), "OK"), call(2, 3, release, "1"), call(4, 5, get(), NIL));
    rejects(call(0, 1, set("b"), "OK"), call(2, 3, release, "1"));
    Command next = transaction(get(), incr());
    accepts(call(0, 5, next, "1, 2"), call(0, 5, next, "(nil), 1"));
    rejects(call(0, 5, next, "(nil), 1"), call(0, 5, next, "(nil), 1"));
    rejects(call(0, 5, next, "(nil), 1"), call(0, 5, incr(), "2"), call(0, 5, next, "1, 3"));
  }

  @Test
  void unansweredCallMayHappenLaterOrNever() {
    Call before = call(0, 1, set("a"), "OK");
    accepts(before, lost(2, set("b")), call(50, 51, get(), "a"), call(90, 91, get(), "b"));
    accepts(before, lost(2, set("b")), call(90, 91, get(), "a"));
    rejects(before, lost(2, set("b")), call(50, 51, get(), "b"), call(90, 91, get(), "a"));
    rejects(before, call(2, 3, get(), "b"), lost(4, set("b")));
    accepts(lost(0, incr()), lost(0, incr()), call(2, 3, incr(), "3"));
    rejects(lost(0, incr()), lost(0, incr()), call(2, 3, incr(), "4"));
  }

  @Test
  void contradictionIsShownByFewestCalls() {
    List<Call> history = new ArrayList<>();
    int first = Effort.of(170, 0);
    for (int i = first; i < Effort.of(215, 300); i++) {
      long start = 10L * i;
      history.add(call(start, start + 15, set("v" + i), "OK"));
      history.add(call(start + 16, start + 17, get(), i == 200 ? "v198" : "v" + i));
      history.add(lost(start, set("lost" + i)));
    }
    assertThat(check.contradiction(history))
        .isEqualToNormalizingNewlines(
            """
            no order of these calls explains their replies:
                  1980.000 ms  client       |-|             SET v198 -> OK
                  2006.000 ms  client           |-|         GET -> v199
                  2016.000 ms  client               |-|     GET -> v198
              (%d other calls of this time do not explain them either)\
            """
                .formatted(207 - first));
  }

  @Test
  void manyCallsWithoutReplyAreDecided() {
    List<Call> history = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      history.add(lost(i, incr()));
      history.add(lost(i, set(Integer.toString(1000 * i))));
      history.add(lost(i, del()));
    }
    for (int i = 0; i < 20; i++) {
      history.add(call(100 + i, 100 + i, incr(), Integer.toString(1000 * i + 1)));
    }
    assertThat(check.contradiction(history)).isNull();
    history.add(call(150, 151, get(), "-1"));
    assertThat(check.contradiction(history)).contains("GET -> -1");
  }

  /** Random short histories, most of which have an order; all orders are tried. */
  @Test
  void agreesWithTryingAllOrders() {
    int linearizable = 0;
    int histories = Effort.of(1_000, 5_000);
    long firstSeed = RandomSeed.get(0);
    for (long seed = firstSeed; seed < firstSeed + histories; seed++) {
      List<Call> history = randomHistory(new SplittableRandom(seed));
      boolean hasOrder = hasOrder(history, KeyState.ABSENT);
      linearizable += hasOrder ? 1 : 0;
      assertThat(check.contradiction(history) == null).as("%s", history).isEqualTo(hasOrder);
    }
    assertThat(linearizable).isBetween(histories / 2, histories * 19 / 20);
  }

  private static List<Call> randomHistory(RandomGenerator random) {
    List<Command> commands =
        List.of(
            get(),
            get(),
            set("1"),
            set("2"),
            ifAbsent(set("3")),
            incr(),
            del(),
            setIfEqual("1", set("4")),
            setIfNotEqual("2", set("5")),
            delIfEqual("2"),
            delIfNotEqual("1"));
    List<Call> history = new ArrayList<>();
    KeyState state = KeyState.ABSENT;
    for (int i = 0; i < 6; i++) {
      Command command = commands.get(random.nextInt(commands.size()));
      long start = 10L * i - random.nextInt(25);
      long end = 10L * i + random.nextInt(25);
      if (random.nextInt(5) == 0) {
        history.add(lost(start, command));
        continue;
      }
      Command.Result result = command.apply(state, Window.NEVER);
      // sometimes the reply of a server that missed the write before
      state = random.nextInt(6) == 0 ? state : result.after();
      history.add(call(start, end, command, result.reply()));
    }
    return history;
  }

  private static boolean hasOrder(List<Call> rest, KeyState state) {
    long firstEnd = rest.stream().mapToLong(call -> call.time().toNanos()).min().orElse(0);
    if (rest.stream().noneMatch(Call::isAnswered)) {
      return true;
    }
    for (Call next : rest) {
      Command.Result result = next.command().apply(state, Window.NEVER);
      if (next.time().fromNanos() <= firstEnd
          && (!next.isAnswered() || result.reply().equals(next.reply()))) {
        List<Call> others = new ArrayList<>(rest);
        others.remove(next);
        if (hasOrder(others, result.after())) {
          return true;
        }
      }
    }
    return false;
  }
}
