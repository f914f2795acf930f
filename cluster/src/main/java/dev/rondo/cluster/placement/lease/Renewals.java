package dev.rondo.cluster.placement.lease;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.LeaseMessages.ForLeases;
import dev.rondo.cluster.network.transport.LeaseMessages.LeaseRenewal;
import dev.rondo.cluster.network.transport.LeaseMessages.LeaseRequest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Shortens requests for leases that repeat their slots and terms, and restores them at the replica.
 * A {@link LeaseRenewal} becomes exactly the request that it stands for, or counts as lost. So the
 * rules of leases do not depend on this class. Thread-safe.
 */
final class Renewals {
  /** Consecutive requests to one replica that have the same incarnation, slots and terms. */
  static final class Series {
    private final long incarnation;
    private final long since;
    private final byte[] slots;
    private final byte[] terms;
    private volatile boolean isKnown;

    private Series(long incarnation, long since, byte[] slots, byte[] terms) {
      this.incarnation = incarnation;
      this.since = since;
      this.slots = slots;
      this.terms = terms;
    }

    /** Creates a request of the series: a short renewal if the replica has the slots and terms. */
    ForLeases request(long id, long number, long heard) {
      return isKnown
          ? new LeaseRenewal(id, incarnation, number, heard, since)
          : new LeaseRequest(id, incarnation, number, heard, slots, terms);
    }

    /** Notes whether the replica probably has the slots and terms. A wrong guess costs a round. */
    void setKnown(boolean known) {
      isKnown = known;
    }

    /** The slots in the encoding of {@link SlotRuns}; the array must not be modified. */
    byte[] slots() {
      return slots;
    }
  }

  private final Map<NodeId, Series> sent = new HashMap<>();

  /** The latest full request of each node. */
  private final Map<NodeId, LeaseRequest> received = new HashMap<>();

  /** The series of the next request to a replica. Numbers must ascend from call to call. */
  synchronized Series next(NodeId to, long incarnation, long number, byte[] slots, byte[] terms) {
    Series series = sent.get(to);
    if (series == null
        || series.incarnation != incarnation
        || !Arrays.equals(series.slots, slots)
        || !Arrays.equals(series.terms, terms)) {
      series = new Series(incarnation, number, slots, terms);
      sent.put(to, series);
    }
    return series;
  }

  /** Ends the series to all nodes that are not in {@code replicas}. */
  synchronized void keepOnly(Set<NodeId> replicas) {
    sent.keySet().retainAll(replicas);
  }

  /** Keeps the slots and terms of a request for the renewals that follow, unless it is late. */
  synchronized void received(NodeId from, LeaseRequest request) {
    LeaseRequest last = received.get(from);
    if (last == null
        || last.incarnation() != request.incarnation()
        || last.number() < request.number()) {
      received.put(from, request);
    }
  }

  /** The request that a renewal stands for; null if the latest full one is of another series. */
  synchronized @Nullable LeaseRequest restore(NodeId from, LeaseRenewal renewal) {
    LeaseRequest full = received.get(from);
    if (full == null
        || full.incarnation() != renewal.incarnation()
        || full.number() < renewal.since()
        || full.number() > renewal.number()) {
      return null;
    }
    return new LeaseRequest(
        renewal.id(),
        renewal.incarnation(),
        renewal.number(),
        renewal.heard(),
        full.slots(),
        full.terms());
  }
}
