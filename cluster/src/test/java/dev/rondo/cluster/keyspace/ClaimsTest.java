package dev.rondo.cluster.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Completions;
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

/** Who waits for a claimed key, and who gives way. */
class ClaimsTest {
  private static final Key KEY = new Key(0, new byte[] {'k'});
  private static final Key OTHER = new Key(0, new byte[] {'o'});
  private static final long DEADLINE = 100;
  private static final Claims.Patience BRIEFLY = Claims.Patience.until(DEADLINE);
  private static final Claims.Patience IN_TURN = new Claims.Patience(DEADLINE, 100, 1000);

  private long time;
  private final Claims claims = new Claims(() -> new Claims.Age(++time, 1));
  private final List<String> log = new ArrayList<>();

  private Claims.Claim command() {
    return claims.open(Claims.Kind.COMMAND, new Claims.Age(++time, 1));
  }

  private Completion<Boolean> logging(String name) {
    return Completions.of(
        isGranted -> log.add(name + (isGranted ? " has it" : " gives way")),
        cause -> log.add(name + " fails"));
  }

  /** A write as the replica runs it. */
  private void write(String name, Key key, Claims.@Nullable Claim own) {
    write(
        name,
        key,
        own,
        Completions.of(written -> log.add(name), cause -> log.add(name + " fails")));
  }

  private void write(String name, Key key, Claims.@Nullable Claim own, Completion<Boolean> done) {
    RuntimeException obstacle = claims.obstacleToWrite(key, own, true);
    if (obstacle == null) {
      done.success(true);
    } else {
      claims.repeating(done, DEADLINE, then -> write(name, key, own, then)).failure(obstacle);
    }
  }

  @Test
  void writesRunInTheirOrderBeforeTheNextClaim() {
    Claims.Claim first = command();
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
  void nextClaimWaitsAMomentForAWriteThatNeedsTheDisk(boolean ends) {
    Claims.Claim first = command();
    first.add(List.of(KEY));
    command().acquire(KEY, false, BRIEFLY, logging("second"));
    List<Completion<Boolean>> atDisk = new ArrayList<>();
    claims
        .repeating(logging("write"), DEADLINE, atDisk::add)
        .failure(Objects.requireNonNull(claims.obstacleToWrite(KEY, null, true)));
    first.close();
    assertThat(log).isEmpty();
    if (ends) {
      atDisk.get(0).success(true);
    } else {
      LongStream.range(0, 10).forEach(claims::tick);
    }
    assertThat(log).contains("second has it");
  }

  @Test
  void olderClaimWaitsAndYoungerOneGivesWay() {
    Claims.Claim older = command();
    Claims.Claim owner = command();
    owner.add(List.of(KEY));
    older.acquire(KEY, true, BRIEFLY, logging("older"));
    command().acquire(KEY, true, BRIEFLY, logging("younger"));
    assertThat(log).containsExactly("younger gives way");
    owner.release(KEY);
    assertThat(log).endsWith("older has it");
  }

  @Test
  void waitingClaimGivesWayWhenAnOlderOneGetsTheKey() {
    Claims.Claim oldest = command();
    Claims.Claim between = command();
    Claims.Claim owner = command();
    owner.add(List.of(KEY));
    oldest.acquire(KEY, true, BRIEFLY, logging("oldest"));
    between.acquire(KEY, true, BRIEFLY, logging("between"));
    owner.close();
    assertThat(log).containsExactly("oldest has it", "between gives way");
  }

  @Test
  void keyPassesToTheOldestClaimWhicheverCameFirst() {
    List<Claims.Claim> byAge = List.of(command(), command(), command());
    Claims.Claim owner = command();
    owner.add(List.of(KEY));
    for (int age : List.of(0, 2, 1)) {
      Claims.Claim claim = byAge.get(age);
      claim.acquire(KEY, false, BRIEFLY, Completions.after(claim::close, logging("" + age)));
    }
    owner.close();
    assertThat(log).containsExactly("0 has it", "1 has it", "2 has it");
  }

  /** Queues 20 claims for the key. Returns them after the owner. */
  private List<Claims.Claim> queue() {
    List<Claims.Claim> all = Stream.generate(this::command).limit(21).toList();
    all.forEach(claim -> claim.acquire(KEY, false, IN_TURN, logging("one")));
    claims.tick(0);
    return all;
  }

  @Test
  void claimsWaitWhileTheQueueAdvancesButNotBeyondTheirLimit() {
    List<Claims.Claim> queue = queue();
    for (int turn = 1; turn <= 11; turn++) {
      claims.tick(turn * 90L);
      queue.get(turn - 1).close();
      claims.tick(turn * 90L);
    }
    assertThat(log).hasSize(12).containsOnly("one has it");
    claims.tick(1000);
    assertThat(log).hasSize(21).endsWith("one fails");
  }

  @Test
  void claimsFailWhenOneOwnerKeepsTheKeyForAWholeTurn() {
    queue().get(0).close();
    claims.tick(90);
    claims.tick(189);
    assertThat(log).hasSize(2);
    claims.tick(190);
    assertThat(log).hasSize(21).endsWith("one fails");
  }

  @Test
  void scriptReleasesItsKeysForAnOlderCommand() {
    Claims.Claim command = command();
    Claims.Claim script = claims.open();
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
    Claims.Claim command = command();
    Claims.Claim script = claims.open();
    command.add(List.of(KEY));
    script.add(List.of(OTHER));
    write("behind the command", KEY, null);
    write("behind the script", OTHER, null);
    claims.tick(DEADLINE);
    command.close();
    script.close();
    assertThat(log).containsExactly("behind the command fails", "behind the script");
  }

  @Test
  void commandKeepsOutWritesThatOnlyLook() {
    Claims.Claim command = command();
    command.add(List.of(KEY));
    assertThat(command.has(KEY)).isTrue();
    assertThat(claims.obstacleToWrite(KEY, null, false)).isNotNull();
  }

  @Test
  void longLineDoesNotOverflowTheStack() {
    Claims.Claim first = command();
    first.add(List.of(KEY));
    for (int i = 0; i < 50_000; i++) {
      Claims.Claim next = command();
      next.acquire(KEY, false, BRIEFLY, Completions.after(next::close, logging("one")));
    }
    first.close();
    assertThat(log).hasSize(50_000);
    assertThat(claims.obstacleToWrite(KEY, null, true)).isNull();
  }
}
