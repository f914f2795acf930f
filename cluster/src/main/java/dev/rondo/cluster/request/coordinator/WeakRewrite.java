package dev.rondo.cluster.request.coordinator;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.replica.IncomingRow;
import dev.rondo.cluster.network.peer.SlotLeases.Lease;
import dev.rondo.cluster.network.transport.KeyedRow;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.CounterWrite;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.Increment;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.version.RowVersion;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Turns a leased write into a weak write after its majority was lost in flight. Fallback nodes
 * cannot count for the leased version, because the next leaseholder would replace it. Writing the
 * same elements again gives them this node's own dots, which survive every merge.
 *
 * @param actor the actor of the leased write
 * @param lease the lease under which that write was applied
 * @param rows the rows of that write
 */
public record WeakRewrite(
    long actor,
    Lease lease,
    WriteAdmission.Request request,
    List<IncomingRow> rows,
    Completion<Done> done)
    implements Transaction<Done> {

  /**
   * Creates the rewrite. The result is empty if the write has deleted a key, because no element is
   * left to write again.
   */
  static Optional<WeakRewrite> of(
      long actor,
      Lease lease,
      WriteAdmission.Request request,
      List<KeyedRow> sent,
      Completion<Done> done) {
    List<IncomingRow> rows =
        sent.stream().map(row -> IncomingRow.decode(row.key(), row.bytes())).toList();
    return rows.stream().anyMatch(row -> row.entry() != null && row.entry().isTombstone())
        ? Optional.empty()
        : Optional.of(new WeakRewrite(actor, lease, request, rows, done));
  }

  @Override
  public Done run(View view) {
    for (IncomingRow row : rows) {
      view.update(row.key(), (current, _) -> rewritten(row.delta(), requireOwn(current)));
    }
    return Done.DONE;
  }

  /**
   * Returns the current entry, and throws if it is gone or a later leaseholder has written it.
   * Later writes of this node are based on the leased write, but those of another node are not.
   */
  private Entry requireOwn(@Nullable Entry current) {
    RowVersion version = Entry.versionOf(current);
    if (current == null || version.clock().counterOf(actor) > lease.lastTime()) {
      throw ClusterException.unavailable("the key was written by another node, or is gone");
    }
    return current;
  }

  private static Change<Boolean> rewritten(@Nullable EntryDelta delta, Entry current) {
    ElementEdits edits =
        delta != null && current.shownElements() instanceof MapElements elements
            ? present(delta.changed().keySet(), elements)
            : new ElementEdits();
    Change.Effect effect;
    if (delta == null) {
      effect = copyOf(current);
    } else {
      effect =
          edits.isEmpty()
              ? new Change.Expire(current.expireAtMillis())
              : new Change.Edit(current.type(), edits);
    }
    return new Change<>(true, effect, Change.PUBLISHED);
  }

  /**
   * Returns an effect that writes the whole entry again. A counter's total is written in a way that
   * resets no increment.
   */
  private static Change.Effect copyOf(Entry current) {
    if (!CounterWrite.mayHaveCounters(current)) {
      return Change.putCopy(true, current).effect();
    } else if (current.shownElements() instanceof MapElements fields) {
      List<byte[]> all = IntStream.range(0, fields.size()).mapToObj(fields::key).toList();
      return new Change.Edit(current.type(), present(all, fields));
    }
    byte[] total = current.stringValue();
    return new Change.PutString(
        total, current.expireAtMillis(), false, true, Increment.rewriting(total));
  }

  /**
   * Returns edits that write again those of the given elements that exist. A removed element needs
   * no edit, because any later weak write keeps the removal.
   */
  private static ElementEdits present(Collection<byte[]> keys, MapElements elements) {
    ElementEdits edits = new ElementEdits();
    for (byte[] key : keys) {
      int index = elements.indexOf(key);
      if (index >= 0 && elements.element(index).isCounter()) {
        edits.put(key, elements.value(index), Increment.rewriting(elements.value(index)));
      } else if (index >= 0) {
        edits.put(key, elements.value(index));
      }
    }
    return edits;
  }
}
