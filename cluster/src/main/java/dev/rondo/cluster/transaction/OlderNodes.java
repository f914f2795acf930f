package dev.rondo.cluster.transaction;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Loop;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.coordinator.WriteAdmission;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.UsedKey;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.transaction.HolderRequest.Claiming;
import dev.rondo.cluster.transport.Handlers;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreTransaction.Held;
import dev.rondo.storage.version.VectorClock;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Transactions with nodes of protocol version 8, which know only claims and direct writes. This
 * class goes with the package {@code upgrade}.
 */
final class OlderNodes {
  private OlderNodes() {}

  /** Answers their executors. */
  static Handlers<HolderRequest, Client, Completion<HolderReply>> addHandlers(
      KeyService keys, Handlers<HolderRequest, Client, Completion<HolderReply>> table) {
    return table
        .on(HolderRequest.Acquire.class, (client, m, done) -> acquire(keys, m, done))
        .on(HolderRequest.Insert.class, (client, m, done) -> insert(keys, m, done));
  }

  private static void acquire(
      KeyService keys, HolderRequest.Acquire m, Completion<HolderReply> done) {
    Claiming claiming = m.hasOtherKeys() ? Claiming.FURTHER : Claiming.FIRST;
    keys.read(
        new HolderRequest.Read(m.claimant(), List.of(m.key()), claiming, true, false),
        givingWay(
            done,
            rows -> {
              Entry stored = rows.rows().get(0).entry();
              byte[] version =
                  stored == null ? new byte[0] : EntryCodec.encodeVersion(stored.unloaded());
              rows.close();
              done.success(HolderReply.of(version));
            }));
  }

  private static void insert(
      KeyService keys, HolderRequest.Insert m, Completion<HolderReply> done) {
    Transaction<HolderReply> work =
        view ->
            view.update(m.key(), m.insertion())
                ? HolderReply.DONE
                : new HolderReply(HolderReply.Status.WRONG_TYPE);
    List<UsedKey> target =
        List.of(new UsedKey(m.key(), VectorClock.EMPTY, Entry.NO_EXPIRY, List.of()));
    keys.claim(
        m.claimant(),
        List.of(m.key()),
        Claiming.FURTHER,
        givingWay(
            done,
            claimed ->
                keys.write(
                    m.claimant(),
                    target,
                    WriteAdmission.Mode.STRICT,
                    Client.NONE,
                    hasLease -> work,
                    done)));
  }

  private static <T> Completion<T> givingWay(Completion<HolderReply> done, Consumer<T> next) {
    return Completions.orElseOn(
        ConflictException.class,
        Completions.then(done, next),
        conflict -> done.success(new HolderReply(HolderReply.Status.GIVE_WAY)));
  }

  /**
   * Claims keys at one of their holders. The rows are only versions; contents are read from the
   * replicas.
   */
  static void claim(
      ClusterState state,
      HolderRequest.Read read,
      BiConsumer<HolderRequest, Completion<HolderReply>> holder,
      Completion<Rows> done) {
    Map<Key, Held> rows = new ConcurrentHashMap<>();
    boolean hasOtherKeys = read.claiming() == Claiming.FURTHER || read.keys().size() > 1;
    boolean isLeased =
        read.keys().stream().allMatch(key -> state.hasMajority(state.replicas(key.slot())));
    Loop.forEach(
        read.keys(),
        Parts.KEYS_AT_ONCE,
        (key, claimed) ->
            holder.accept(
                new HolderRequest.Acquire(read.claimant(), key, hasOtherKeys),
                Completions.attempt(
                    claimed,
                    reply -> {
                      rows.put(key, versionIn(key, reply));
                      return Done.DONE;
                    })),
        Completions.map(
            done, all -> new Rows(read.keys().stream().map(rows::get).toList(), isLeased, false)));
  }

  private static Held versionIn(Key key, HolderReply reply) {
    if (!reply.isDone()) {
      throw new ConflictException(key);
    }
    ByteCursor version = ByteCursor.wrap(reply.bytes());
    return Held.of(version.hasRemaining() ? EntryCodec.decodeVersion(version).entry() : null);
  }

  /**
   * The first of them that holds a key; null if none does. It keeps the lease of a claimed key, so
   * it gets the write even if another node is to coordinate the slot.
   */
  static @Nullable NodeId holderOf(ClusterState state, Map<NodeId, Set<Key>> holdings, Key key) {
    return holdings.entrySet().stream()
        .filter(each -> each.getValue().contains(key) && !state.isUpgraded(each.getKey()))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }
}
