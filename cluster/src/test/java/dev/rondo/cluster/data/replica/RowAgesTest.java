package dev.rondo.cluster.data.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.data.replication.UnconfirmedKeys;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

final class RowAgesTest {
  private static final Key X = new Key(0, new byte[] {'x'});
  private static final Key Y = new Key(0, new byte[] {'y'});

  private long nowNanos = -500;
  private long offsetNanos;
  private final RowAges ages = new RowAges(() -> nowNanos, _ -> offsetNanos);

  @Test
  void youngestRowCounts() {
    nowNanos += 100;
    ages.reset(X);
    nowNanos += 30;
    assertThat(ages.youngestNanos(List.of(Y))).isEqualTo(130);
    assertThat(ages.youngestNanos(List.of(X, Y))).isEqualTo(30);
    ages.resetAll();
    assertThat(ages.youngestNanos(List.of(Y))).isZero();
  }

  @Test
  void ageOfAWriteCountsFromItsConfirmation() {
    var write = new UnconfirmedKeys(SlotLeases.NONE, ages).begin(X, new SlotLeases.Lease(1, 9));
    write.mayHaveMade(5);
    nowNanos += 100;
    write.end(true);
    nowNanos += 30;
    assertThat(ages.youngestNanos(List.of(X))).isEqualTo(30);
  }

  @Test
  void rowMustBeOlderThanTheReadByAQuarter() {
    LongPredicate isOlder = ages.beginRead();
    assertThat(isOlder).rejects(0);
    nowNanos += 100;
    assertThat(isOlder).rejects(125).accepts(126);
  }

  @Test
  void suspensionCountsTowardsTheRead() {
    LongPredicate isOlder = ages.beginRead();
    offsetNanos += 1_000_000_000;
    assertThat(isOlder).rejects(1_000_000_000).accepts(2_000_000_000);
  }
}
