package dev.rondo.server.simulation;

import dev.rondo.cluster.node.World;
import dev.rondo.cluster.ClusterVersion;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.Scheduler;
import dev.rondo.cluster.gossip.Affiliation;
import dev.rondo.cluster.gossip.LeaseShare;
import dev.rondo.cluster.gossip.Member;
import dev.rondo.cluster.gossip.MemberState;
import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.node.NodeSettings;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.simulation.SimNode;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.cluster.time.ClusterClock;
import dev.rondo.cluster.transport.ConnectionClass;
import dev.rondo.cluster.transport.Contact;
import dev.rondo.cluster.transport.Inbox;
import dev.rondo.cluster.transport.Inbox.ReplyTo;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.NodeAddress;
import dev.rondo.cluster.transport.OpenParts;
import dev.rondo.cluster.transport.RelayMessages;
import dev.rondo.cluster.transport.Transport;
import dev.rondo.cluster.vectorclock.Deletions;
import dev.rondo.server.edge.net.PipelineOrder;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.RangeLimits;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.HintStore;
import dev.rondo.storage.version.HybridClock;
import dev.rondo.storage.version.VectorClock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Breaks the connection of a request that may have been lost. The simulated network loses single
 * messages, where TCP delivers them or breaks its connection. While nothing is lost, a request may take as long as it needs.
 */
final class LongRequests {
  private static final int SILENCE_MILLIS = 2200;

private final SimNode machine;
private final Consumer<NodeAddress> breakConnection;

  /** The open requests that have no deadline to speak of. */
  private final Map<Long, OpenParts> awaited = new HashMap<>();


LongRequests(SimNode machine, Consumer<NodeAddress> breakConnection) { this.machine = machine; this.breakConnection = breakConnection; }

void sent(NodeAddress to, Message message) {if (message instanceof Message.Timed timed && timed.timeoutMillis() > SILENCE_MILLIS) {
          watch(timed, to, machine.lostMessages());
          awaited.put(timed.id(), new OpenParts(timed));
        }}

void received(Message.Reply reply) {OpenParts open = awaited.get(reply.id());
      if (open != null && open.end(reply.parts()) > 0 && open.isEmpty()) {
        awaited.remove(reply.id());
      }}

void clear() { awaited.clear(); }

private void watch(Message.Timed request, NodeAddress to, long lostBefore) {
var unused = machine.scheduler().schedule(SILENCE_MILLIS, () -> check(request, to, lostBefore));
}

private void check(Message.Timed request, NodeAddress to, long lostBefore) {
if (machine.lostMessages() == lostBefore && awaited.containsKey(request.id())) { watch(request, to, lostBefore); }
else if (awaited.remove(request.id()) != null) { breakConnection.accept(to); }
}
}
