package dev.rondo.server.command.copy;

import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.NewCollection;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.Steps;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.store.StoreTransaction;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Clones a large collection in steps, without a lock. Writes to both keys wait until the clone is
 * complete; reads do not. So the command is as atomic as in Redis.
 */
final class LargeClone {

  /**
   * Only a script that had locked a key, or a change of the whole database makes an attempt fail.
   */
  private static final int MAX_ATTEMPTS = 10;

  private final Invocation call;

  private final KeyTransfer transfer;

  LargeClone(Invocation call, KeyTransfer transfer) {
    this.call = call;

    this.transfer = transfer;
  }

  /** Returns whether the target was written. */
  boolean run() {
    try (KeyLocks.KeyLock lock = call.keyspace().openLock()) {
      for (int i = 0; i < MAX_ATTEMPTS; i++) {
        lock.add(transfer.keys());
        Optional<Boolean> written = attempt(lock);
        if (written.isPresent()) {
          return written.get();
        }
      }
      throw CommandException.refusal("BUSY the key was changed whenever it had been copied");
    }
  }

  private Optional<Boolean> attempt(KeyLocks.KeyLock lock) {
    try (StoreTransaction.Held held =
        Steps.read(call, transfer.keys(), view -> view.hold(transfer.source()))) {
      Entry source = held.entry();
      if (source == null || !transfer.isLarge(source, call.largeValues())) {
        return finish(lock, view -> transfer.runIfQuick(view, call.largeValues()));
      }
      try (NewCollection collection =
          call.keyspace().newCollection(transfer.target(), source.type())) {
        MapElements elements = (MapElements) source.elements();
        BiConsumer<byte[], byte[]> adding = Steps.adding(collection);
        for (int i = 0; i < elements.size(); i++) {
          adding.accept(elements.key(i), elements.value(i));
        }
        Entry clone = collection.finish().orElseThrow();
        return finish(
            lock,
            view ->
                isSame(source, view.read(transfer.source()))
                    ? Optional.of(transfer.run(view, clone))
                    : transfer.runIfQuick(view, call.largeValues()));
      }
    }
  }

  private static boolean isSame(Entry cloned, @Nullable Entry now) {
    return now != null
        && now.elements().collection() == cloned.elements().collection()
        && now.version().equals(cloned.version());
  }

  private Optional<Boolean> finish(KeyLocks.KeyLock lock, Transaction<Optional<Boolean>> work) {
    return Steps.transact(call, transfer.keys(), work.withLock(lock));
  }
}
