package dev.rondo.server.simulation;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridClock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.function.Consumer;

/** A short run of a member's directory as a single node; see {@link SimMember#runAlone}. */
final class SingleNodeRun {
  private SingleNodeRun() {}

  static void run(
      SimMember member,
      Simulation aside,
      Map<String, String> strings,
      Consumer<Metadata> changes,
      boolean wasFlushed) {
    Scheduler scheduler =
        (millis, task) -> aside.after(Duration.ofMillis(millis).toNanos(), "alone", task)::cancel;
    SimThreads threads = new SimThreads(scheduler, aside::nowNanos, aside.newRandom());
    InstantSource time = member.machine.wallClock();
    DiskStore opened = member.disk.open(time, threads);
    Replica replica =
        new Replica(opened, time, new HybridClock(time), Deletions.PURGE, ClockPruning.DEFAULT);
    if (wasFlushed) {
      new StoreProbe(opened, threads).flush(replica.nextHybridTime());
    }
    strings.forEach((key, value) ->
        replica
            .keyspace()
            .update(
                new Key(0, SimCommand.bytes(key)),
                Consistency.ONE,
                (_, _) -> Change.putString(true, SimCommand.bytes(value), Entry.NO_EXPIRY),
                Completions.of(
                    _ -> {},
                    cause -> {
                      throw new AssertionError(cause);
                    })));
    aside.runFor(Duration.ofMillis(100));
    opened.transactExclusively(_ -> true, Completions.always(() -> {})); // commits
    Metadata metadata =
        new Metadata(member.disk.metadata, replica::nextHybridTime, member.id().actor());
    changes.accept(metadata);
    metadata.save();
    aside.runFor(Duration.ofMillis(1100)); // until the log is synced
  }
}
