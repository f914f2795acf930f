package dev.rondo.cluster.data.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.async.Completions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who waits for a locked key, and who gives way. */
class KeyLocksTest {
  private static final Key KEY = new Key(0, new byte[] {'k'});
  private static final Key OTHER = new Key(0, new byte[] {'o'});
  private static final long DEADLINE = 100;
  private static final KeyLocks.Patience BRIEFLY = KeyLocks.Patience.until(DEADLINE);
  private static final KeyLocks.Patience IN_TURN = new KeyLocks.Patience(DEADLINE, 100, 1000);

  private long time;
  private final KeyLocks locks = new KeyLocks(() -> new KeyLocks.Age(++time, 1));
  private final List<String> log = new ArrayList<>();

  private KeyLocks.KeyLock command() {
    return locks.open(KeyLocks.Kind.COMMAND, new KeyLocks.Age(++time, 1));
  }

  private Completion<Boolean> logging(String name) {
    return Completions.of(
        isGranted -> log.add(name + (isGranted ? " has it" : " gives way")),
        _ -> log.add(name + " fails"));
  }

  /** A write as the replica runs it. */
  private void write(String name, Key key, KeyLocks.@Nullable KeyLock own) {
    write(name, key, own, Completions.of(_ -> log.add(name), _ -> log.add(name + " fails")));
  }

  private void write(
      String name, Key key, KeyLocks.@Nullable KeyLock own, Completion<Boolean> done) {
    RuntimeException obstacle = locks.obstacleToWrite(key, own, true);
    if (obstacle == null) {
      done.success(true);
    } else {
      locks.retrying(done, DEADLINE, then -> write(name, key, own, then)).failure(obstacle);
    }
  }

  @Test
  void writesRunInTheirOrderBeforeTheNextLock() {
    KeyLocks.KeyLock first = command();
    first.add(List.of(KEY));
    command().acquire(KEY, false, BRIEFLY, logging("second"));
    write("a", KEY, null);
    write("b", KEY, null);
    write("own", KEY, first);
    write("other", OTHER, null);
    first.close();
    assertThat(log).containsExactly("own", "other", "a", "b", "second has it");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nextLockWaitsAMomentForAWriteThatNeedsTheDisk(boolean ends) {
    KeyLocks.KeyLock first = command();
    first.add(List.of(KEY));
    command().acquire(KEY, false, BRIEFLY, logging("second"));
    List<Completion<Boolean>> atDisk = new ArrayList<>();
    locks
        .retrying(logging("write"), DEADLINE, atDisk::add)
        .failure(Objects.requireNonNull(locks.obstacleToWrite(KEY, null, true)));
    first.close();
    assertThat(log).isEmpty();
    if (ends) {
      atDisk.getFirst().success(true);
    } else {
      LongStream.range(0, 10).forEach(now -> locks.tick(now, 0));
    }
    assertThat(log).contains("second has it");
  }

  @Test
  void olderLockWaitsAndYoungerOneGivesWay() {
    KeyLocks.KeyLock older = command();
    KeyLocks.KeyLock owner = command();
    owner.add(List.of(KEY));
    older.acquire(KEY, true, BRIEFLY, logging("older"));
    command().acquire(KEY, true, BRIEFLY, logging("younger"));
    assertThat(log).containsExactly("younger gives way");
    owner.release(KEY);
    assertThat(log).endsWith("older has it");
  }

  @Test
  void waitingLockGivesWayWhenAnOlderOneGetsTheKey() {
    KeyLocks.KeyLock oldest = command();
    KeyLocks.KeyLock between = command();
    KeyLocks.KeyLock owner = command();
    owner.add(List.of(KEY));
    oldest.acquire(KEY, true, BRIEFLY, logging("oldest"));
    between.acquire(KEY, true, BRIEFLY, logging("between"));
    owner.close();
    assertThat(log).containsExactly("oldest has it", "between gives way");
  }

  @Test
  void keyPassesToTheOldestLockWhicheverCameFirst() {
    List<KeyLocks.KeyLock> byAge = List.of(command(), command(), command());
    KeyLocks.KeyLock owner = command();
    owner.add(List.of(KEY));
    for (int age : List.of(0, 2, 1)) {
      KeyLocks.KeyLock lock = byAge.get(age);
      lock.acquire(KEY, false, BRIEFLY, Completions.after(lock::close, logging("" + age)));
    }
    owner.close();
    assertThat(log).containsExactly("0 has it", "1 has it", "2 has it");
  }

  /** Queues 20 locks for the key. Returns them after the owner. */
  private List<KeyLocks.KeyLock> queue() {
    List<KeyLocks.KeyLock> all = Stream.generate(this::command).limit(21).toList();
    all.forEach(lock -> lock.acquire(KEY, false, IN_TURN, logging("one")));
    locks.tick(0, 0);
    return all;
  }

  @Test
  void locksWaitWhileTheQueueAdvancesButNotBeyondTheirLimit() {
    List<KeyLocks.KeyLock> queue = queue();
    for (int turn = 1; turn <= 11; turn++) {
      locks.tick(turn * 90L, 0);
      queue.get(turn - 1).close();
      locks.tick(turn * 90L, 0);
    }
    assertThat(log).hasSize(12).containsOnly("one has it");
    locks.tick(1000, 0);
    assertThat(log).hasSize(21).endsWith("one fails");
  }

  @Test
  void locksFailWhenOneOwnerKeepsTheKeyForAWholeTurn() {
    queue().getFirst().close();
    locks.tick(90, 0);
    locks.tick(189, 0);
    assertThat(log).hasSize(2);
    locks.tick(190, 0);
    assertThat(log).hasSize(21).endsWith("one fails");
  }

  @Test
  void largeLockRefusesRequestsEarlyAndLetsLocksWaitUntilTheirLimit() {
    KeyLocks.KeyLock large = command();
    large.add(List.of(KEY));
    for (int i = 0; i < KeyLocks.MANY_KEYS; i++) {
      large.add(List.of(new Key(1, new byte[] {(byte) i, (byte) (i >> 8)})));
    }
    List<Throwable> refusals = new ArrayList<>();
    write("write", KEY, null, Completions.of(_ -> log.add("write"), refusals::add));
    command().acquire(KEY, false, IN_TURN, logging("lock"));

    locks.tick(DEADLINE - 41, 40);
    assertThat(refusals).isEmpty();
    locks.tick(DEADLINE - 40, 40);
    assertThat(refusals).singleElement().isInstanceOf(LargeCommandException.class);
    locks.tick(999, 40);
    assertThat(log).isEmpty();
    locks.tick(1000, 40);
    assertThat(log).containsExactly("lock fails");
  }

  @Test
  void scriptReleasesItsKeysForAnOlderCommand() {
    KeyLocks.KeyLock command = command();
    KeyLocks.KeyLock script = locks.open();
    command.add(List.of(KEY));
    script.add(List.of(KEY, OTHER));
    command.acquire(OTHER, true, BRIEFLY, logging("command"));
    write("script", KEY, script);
    assertThat(log).containsExactly("command has it");
    command.close();
    assertThat(log).endsWith("script");
  }

  @Test
  void onlyWritesBehindACommandHaveADeadline() {
    KeyLocks.KeyLock command = command();
    KeyLocks.KeyLock script = locks.open();
    command.add(List.of(KEY));
    script.add(List.of(OTHER));
    write("behind the command", KEY, null);
    write("behind the script", OTHER, null);
    locks.tick(DEADLINE, 0);
    command.close();
    script.close();
    assertThat(log).containsExactly("behind the command fails", "behind the script");
  }

  @Test
  void commandKeepsOutWritesThatOnlyLook() {
    KeyLocks.KeyLock command = command();
    command.add(List.of(KEY));
    assertThat(command.has(KEY)).isTrue();
    assertThat(locks.obstacleToWrite(KEY, null, false)).isNotNull();
  }

  @Test
  void longLineDoesNotOverflowTheStack() {
    KeyLocks.KeyLock first = command();
    first.add(List.of(KEY));
    for (int i = 0; i < 50_000; i++) {
      KeyLocks.KeyLock next = command();
      next.acquire(KEY, false, BRIEFLY, Completions.after(next::close, logging("one")));
    }
    first.close();
    assertThat(log).hasSize(50_000);
    assertThat(locks.obstacleToWrite(KEY, null, true)).isNull();
  }
}
