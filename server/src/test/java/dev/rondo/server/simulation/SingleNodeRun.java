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

/** A short run of a member's directory as a single node; see {@link SimMember#runAlone}. */
final class SingleNodeRun {
private SingleNodeRun() {}

static void run(SimMember member, Simulation aside, Map<String, String> strings, Consumer<Metadata> changes, boolean wasFlushed) {
Scheduler scheduler =
        (millis, task) -> aside.after(Duration.ofMillis(millis).toNanos(), "alone", task)::cancel;
    SimThreads threads = new SimThreads(scheduler, aside.newRandom());
    InstantSource time = member.machine.wallClock();
    DiskStore opened = member.disk.open(time, threads);
    Replica replica = new Replica(opened, time, new HybridClock(time), Deletions.PURGE);
    if (wasFlushed) {
      new StoreProbe(opened, threads).flush(replica.nextHybridTime());
    }
    strings.forEach(
        (key, value) ->
            replica
                .keyspace()
                .update(
                    new Key(0, SimCommand.bytes(key)),
                    Consistency.ONE,
                    (current, now) ->
                        Change.putString(true, SimCommand.bytes(value), Entry.NO_EXPIRY),
                    Completions.of(
                        stored -> {},
                        cause -> {
                          throw new AssertionError(cause);
                        })));
    aside.runFor(Duration.ofMillis(100));
    opened.transactExclusively(rows -> true, Completions.always(() -> {})); // commits
    Metadata metadata = new Metadata(member.disk.metadata, replica::nextHybridTime, member.id().actor());
    changes.accept(metadata);
    metadata.save();
    aside.runFor(Duration.ofMillis(1100)); // until the log is synced
}
}
