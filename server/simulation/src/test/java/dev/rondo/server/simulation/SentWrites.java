package dev.rondo.server.simulation;

import dev.rondo.cluster.data.replication.BatchCodec;
import dev.rondo.cluster.network.transport.KeyedRow;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.RelayMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.key.Key;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The writes of a process that reach another node only by repair if the process ends now. */
final class SentWrites {
  /** How long a write may be waiting for its reply, in virtual nanoseconds. */
  private static final long REPLY_NANOS = 5_000_000_000L;

  private record Sent(List<List<Key>> records, long atNanos) {}

  private final Simulation simulation;
  private final History history;
  private final Map<Long, Sent> unanswered = new TreeMap<>();

  /** The keys that were changed since nothing waited to leave. */
  private final Set<Key> unsent = new LinkedHashSet<>();

  SentWrites(Simulation simulation, History history) {
    this.simulation = simulation;
    this.history = history;
  }

  /** The keys of each record in a message. */
  private static List<List<Key>> keysOf(Message message) {
    if (message instanceof WriteMessages.Batch batch) {
      return BatchCodec.decode(batch).stream()
          .map(item -> item.record().rows().stream().map(KeyedRow::key).toList())
          .toList();
    }
    return message instanceof WriteMessages.Write write ? List.of(List.of(write.key())) : List.of();
  }

  /**
   * @param othersWait whether earlier changes may still be waiting for their batch
   */
  void changed(Key key, boolean othersWait) {
    if (!othersWait) {
      unsent.clear();
    }
    unsent.add(key);
  }

  void sent(Message message) {
    List<List<Key>> records = keysOf(message);
    if (!records.isEmpty()) {
      unanswered.put(((Message.Request) message).id(), new Sent(records, simulation.nowNanos()));
    }
  }

  void received(Message.Reply arrived) {
    Sent sent = unanswered.remove(arrived.id());
    if (sent == null) {
      return;
    }
    Message.Reply reply =
        arrived instanceof RelayMessages.RelayReply relayed ? relayed.reply() : arrived;
    for (int i = 0; i < sent.records().size(); i++) {
      boolean isRefused =
          reply instanceof WriteMessages.BatchReply batch
              ? BatchCodec.decode(batch, sent.records().size())[i] == Message.Status.SUPERSEDED
              : reply instanceof WriteMessages.WriteReply one
                  && one.status() == Message.Status.SUPERSEDED;
      if (isRefused) {
        history.onlyRepairFinds(sent.records().get(i)); // such a refusal leaves no hint
      }
    }
  }

  /**
   * The process ends.
   *
   * @param writesWait whether some wait for their batch
   */
  void lose(boolean writesWait) {
    if (writesWait) {
      history.onlyRepairFinds(unsent);
    }
    for (Sent sent : unanswered.values()) {
      if (simulation.nowNanos() - sent.atNanos() < REPLY_NANOS) {
        sent.records().forEach(history::onlyRepairFinds);
      }
    }
    unsent.clear();
    unanswered.clear();
  }
}
