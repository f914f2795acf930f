package dev.rondo.storage.memory;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;
import java.util.ArrayList;
import java.util.List;

/** The part of the expiry index that is only in memory. Thread-safe. */
public final class PendingExpiries {
  private final Generations generations;

  /** A row's place in the expiry index, with its time in milliseconds since 1970. */
  public record Due(long millis, Key key) {}

  PendingExpiries(Generations generations) {
    this.generations = generations;
  }

  /** Removes the earliest places in the expiry index that the table does not have yet. */
  public List<Due> takeDue(long beforeMillis, int maxPlaces) {
    List<Due> due = new ArrayList<>();
    for (Generation generation : generations.unwritten()) {
      while (due.size() < maxPlaces) {
        ExpiryQueue.Place place = generation.expiries.take(beforeMillis);
        if (place == null) {
          break;
        }
        generation.rows.visit(
            place.rowHash(),
            (head, _, _) -> {
              if (!head.is(Head.SUPERSEDED | Head.REMOVED)) {
                due.add(new Due(place.millis(), RowKey.decode(ByteCursor.wrap(head.copyRowKey()))));
              }
              return true;
            });
      }
    }
    return due;
  }
}
