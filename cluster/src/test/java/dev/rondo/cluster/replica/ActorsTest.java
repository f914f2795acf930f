package dev.rondo.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.VectorClock;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The holder has made the latest event of a version, at the time 9. */
final class ActorsTest {
  private static final NodeId HOLDER = new NodeId(1);
  private static final NodeId FORMER = new NodeId(2);

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a new value,                          STRING, false, 5, 9, 0, true",
    "a new value with an expiry,           STRING, false, 5, 9, 9, true",
    "a touch of its own value,             STRING, false, 5, 7, 9, true",
    "a touch of another value,             STRING, false, 5, 5, 9, false",
    "a new value beside another expiry,    STRING, false, 5, 9, 5, false",
    "a new value after a transaction,      STRING, true,  5, 9, 0, false",
    "a removal that supersedes the former, SET,    false, 5, 3, 0, true",
    "a new member beside a transaction,    SET,    true,  5, 9, 0, false"
  })
  void holderHasOnlyWhatItsLatestEventReplaces(
      String event,
      DataType type,
      boolean inTransaction,
      long formerTime,
      long contentsTime,
      long expiryTime,
      boolean isKnown) {
    long former = inTransaction ? Actors.of(FORMER).transacting() : FORMER.actor();
    VectorClock clock = VectorClock.EMPTY.advance(former, formerTime).advance(HOLDER.actor(), 9);
    Dot dot =
        new Dot(contentsTime == formerTime ? former : HOLDER.actor(), contentsTime, contentsTime);
    Elements contents =
        type == DataType.STRING
            ? SingleElement.of(dot, new byte[1])
            : MapElements.of(new ElementEdits().add(new byte[1]), dot);
    Entry version =
        new Entry(type, clock, expiryTime == 0 ? Entry.NO_EXPIRY : 1000, expiryTime, contents);

    assertThat(Actors.of(HOLDER).madeContents(version, List.of(HOLDER, FORMER))).isEqualTo(isKnown);
  }
}
