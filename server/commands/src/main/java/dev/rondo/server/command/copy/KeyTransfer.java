package dev.rondo.server.command.copy;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.LargeValues;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.lists.ListItems;
import dev.rondo.server.command.streams.StreamDump;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Copies or moves the value and expiry of one key to another.
 *
 * @param replace whether an existing target is replaced
 */
record KeyTransfer(Kind kind, Key source, Key target, boolean replace) {

  private static final Update<Boolean> RELEASE =
      Update.ofVersion((_, _) -> new Change<>(true, new Change.Release(), Change.PUBLISHED));

  enum Kind {
    COPY,
    RENAME,
    MOVE
  }

  List<Key> keys() {
    return List.of(source, target);
  }

  /** As {@link #run}; does nothing and returns nothing if the source has to be cloned in steps. */
  Optional<Boolean> runIfQuick(Transaction.View view, LargeValues limits) {
    Entry entry = view.read(source);
    boolean isSlow =
        entry != null
            && isLarge(entry, limits)
            && (limits.needsOtherNodes() || (!isByReference(view, entry) && mayWrite(view)));
    return isSlow ? Optional.empty() : Optional.of(run(view, null));
  }

  /** Whether an entry is cloned in steps. A {@link LargeClone} would lose siblings. */
  boolean isLarge(Entry entry, LargeValues limits) {
    return entry.elements().weightBytes() >= limits.cloneBytes()
        && (limits.needsOtherNodes()
            ? entry.mayBeTree()
            : entry.elements() instanceof TreeElements tree && !tree.hasSiblings());
  }

  /** As {@link #run}, in a transaction whose replicas copy the source in steps. */
  boolean runOnSnapshots(Transaction.View view) {
    Entry entry = view.read(source);
    return run(view, entry != null && entry.mayBeTree() ? entry : null);
  }

  /**
   * Returns whether the target was written.
   *
   * @param copy the source's contents, if they are copied in steps
   */
  boolean run(Transaction.View view, @Nullable Entry copy) {
    Entry entry = kind == Kind.COPY ? view.lookUp(source) : view.read(source);
    if (entry == null && kind == Kind.RENAME) {
      throw CommandException.noSuchKey();
    }
    if (entry == null || !mayWrite(view)) {
      return false;
    }
    Entry replaced = view.peek(target);
    List<KeyEvent> ofReplacement =
        KeyEvent.ofReplacement(replaced == null ? null : replaced.type(), entry.type());
    if (isByReference(view, entry)) {
      view.update(source, RELEASE);
      put(view, Change.adopt(true, entry, entry.expireAtMillis()));
      deleteSource(view, List.of()); // leaves a tombstone if a flush can be undone
      view.happened(source, eventOfSource());
    } else {
      put(view, copy == null ? copyOf(entry) : Change.adopt(true, copy, entry.expireAtMillis()));
      if (kind != Kind.COPY) {
        deleteSource(view, eventOfSource().alone());
      }
    }
    view.happened(
        target,
        switch (kind) {
          case COPY -> Events.COPY_TO;
          case RENAME -> Events.RENAME_TO;
          case MOVE -> Events.MOVE_TO;
        });
    ofReplacement.forEach(event -> view.happened(target, event));
    return true;
  }

  private boolean mayWrite(Transaction.View view) {
    return !source.equals(target) && (replace || view.peek(target) == null);
  }

  private boolean isByReference(Transaction.View view, Entry entry) {
    return kind != Kind.COPY && view.canMove(entry);
  }

  private KeyEvent eventOfSource() {
    return kind == Kind.RENAME ? Events.RENAME_FROM : Events.MOVE_FROM;
  }

  private void deleteSource(Transaction.View view, List<KeyEvent> events) {
    view.update(source, Update.ofVersion((_, _) -> Change.delete(true).as(events)));
  }

  /** A replaced key counts as new. */
  private void put(Transaction.View view, Change<Boolean> contents) {
    view.update(
        target,
        Update.ofVersion((current, _) -> current == null ? contents : contents.as(KeyEvent.NEW)));
  }

  /**
   * The entry's visible value. For a list that includes concurrent pushes to one position; for a
   * stream its siblings are merged.
   */
  private static Change<Boolean> copyOf(Entry entry) {
    if (entry.type() == DataType.LIST) {
      return Change.putCollection(
          true, DataType.LIST, ListItems.of(entry).copying(), entry.expireAtMillis());
    }
    if (entry.type() == DataType.STREAM
        && entry.shownElements() instanceof MapElements elements
        && elements.hasSiblings()) {
      return Change.putCollection(
          true, DataType.STREAM, StreamDump.edits(StreamDump.of(entry)), entry.expireAtMillis());
    }
    return Change.putCopy(true, entry);
  }
}
