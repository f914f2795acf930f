package dev.rondo.cluster.repair.antientropy;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.RepairMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.storage.Completion;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.OfferCodec;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.SlotLeaves;
import dev.rondo.storage.store.Store;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the requests of nodes that compare replicas. Thread-safe. */
final class RepairService {
  private static final Logger LOG = LoggerFactory.getLogger(RepairService.class);

  private final ClusterState state;
  private final Store store;
  private final RepairClient client;
  private final LeafChunks chunks;
  private final Promises promises;
  private final Purge purge;

  RepairService(
      ClusterState state, Store store, RepairClient client, Promises promises, Purge purge) {
    this.state = state;
    this.store = store;
    this.client = client;
    this.chunks = new LeafChunks(store);
    this.promises = promises;
    this.purge = purge;
  }

  void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    table
        .on(RepairMessages.Hashes.class, (_, asked, replyTo) -> hashes(asked, replyTo))
        .on(RepairMessages.Versions.class, (_, asked, replyTo) -> versions(asked, replyTo))
        .on(RepairMessages.Promise.class, (_, asked, replyTo) -> promise(asked, replyTo))
        .on(RepairMessages.Settle.class, (_, settle, replyTo) -> settle(settle, replyTo))
        .on(RepairMessages.RepairRow.class, this::repairRow)
        .on(RepairMessages.PurgeRow.class, (_, row, replyTo) -> purgeRow(row, replyTo));
  }

  private void promise(RepairMessages.Promise asked, ReplyTo replyTo) {
    boolean given = promises.give(asked.upTo());
    replyTo.send(new WriteMessages.WriteReply(asked.id(), given ? Status.OK : Status.NOT_READY));
  }

  private void hashes(RepairMessages.Hashes asked, ReplyTo replyTo) {
    Consumer<Status> refuse =
        why -> replyTo.send(new RepairMessages.HashesReply(asked.id(), why, new byte[0]));
    if (isNoReplica(asked.epoch(), asked.firstSlot())
        || asked.lastSlot() - asked.firstSlot() >= SlotRange.MAX_SLOTS) {
      refuse.accept(Status.NOT_MINE);
      return;
    }
    store.leaves(
        asked.firstSlot(),
        asked.lastSlot(),
        orFailing(
            refuse,
            slots -> {
              byte[] hashes = asked.leaves() ? leavesOf(slots.getFirst()) : rootsOf(slots);
              replyTo.send(new RepairMessages.HashesReply(asked.id(), Status.OK, hashes));
            }));
  }

  private static byte[] rootsOf(List<SlotLeaves> slots) {
    ByteCursor roots = ByteCursor.allocate(slots.size() * Long.BYTES);
    slots.forEach(slot -> roots.putLong(slot.root()));
    return roots.array();
  }

  private static byte[] leavesOf(SlotLeaves slot) {
    ByteCursor leaves = ByteCursor.allocate(SlotLeaves.COUNT * Long.BYTES);
    for (int leaf = 0; leaf < SlotLeaves.COUNT; leaf++) {
      leaves.putLong(slot.leaf(leaf));
    }
    return leaves.array();
  }

  private void versions(RepairMessages.Versions asked, ReplyTo replyTo) {
    Consumer<Status> refuse =
        why -> replyTo.send(new RepairMessages.VersionsReply(asked.id(), why, 0, 0, new byte[0]));
    if (isNoReplica(asked.epoch(), asked.slot())) {
      refuse.accept(Status.NOT_MINE);
      return;
    }
    chunks.chunk(
        asked.slot(),
        asked.leaf(),
        asked.cursor(),
        orFailing(
            refuse,
            (ScanChunk chunk) ->
                replyTo.send(
                    new RepairMessages.VersionsReply(
                        asked.id(),
                        Status.OK,
                        chunk.nextCursor(),
                        chunks.completeUpTo(asked.slot()),
                        RowList.encode(chunk.rows())))));
  }

  private void settle(RepairMessages.Settle settle, ReplyTo replyTo) {
    BitSet slots = SlotNumbers.decode(settle.slots());
    if (slots.stream().anyMatch(slot -> isNoReplica(settle.epoch(), slot))
        || slots.length() > Slots.COUNT) {
      replyTo.send(new WriteMessages.WriteReply(settle.id(), Status.NOT_MINE));
      return;
    }
    purge.settled(slots, settle.upTo());
    replyTo.send(new WriteMessages.WriteReply(settle.id(), Status.OK));
  }

  private void repairRow(NodeId from, RepairMessages.RepairRow repairRow, ReplyTo replyTo) {
    Consumer<Status> answer =
        why -> replyTo.send(new WriteMessages.WriteReply(repairRow.id(), why));
    if (isNoReplica(repairRow.epoch(), repairRow.key().slot())) {
      answer.accept(Status.NOT_MINE);
      return;
    }
    Entry entry;
    try {
      entry = OfferCodec.decodeRowOrOffer(repairRow.row());
    } catch (StoreException corrupt) {
      LOG.warn("node {} sent an entry that cannot be decoded", from, corrupt);
      answer.accept(Status.FAILED);
      return;
    }
    client.merge(
        from,
        repairRow.key(),
        entry,
        repairRow.settledUpTo(),
        orFailing(answer, _ -> answer.accept(Status.OK)));
  }

  private void purgeRow(RepairMessages.PurgeRow purgeRow, ReplyTo replyTo) {
    Consumer<Status> answer = why -> replyTo.send(new WriteMessages.WriteReply(purgeRow.id(), why));
    if (isNoReplica(purgeRow.epoch(), purgeRow.key().slot())) {
      answer.accept(Status.NOT_MINE);
      return;
    }
    Purge.dropLeftOver(
        store, purgeRow.key(), purgeRow.upTo(), orFailing(answer, _ -> answer.accept(Status.OK)));
  }

  private static <T> Completion<T> orFailing(Consumer<Status> answer, Consumer<T> next) {
    return Completions.of(
        next,
        cause -> {
          LOG.warn("a request of another replica's comparison failed", cause);
          answer.accept(Status.FAILED);
        });
  }

  /**
   * Whether this node has no copy of the slot in its ring, which is at least as new as the
   * sender's.
   */
  private boolean isNoReplica(long senderEpoch, int slot) {
    return senderEpoch <= state.epoch() && !state.replicas(slot).contains(state.self());
  }
}
