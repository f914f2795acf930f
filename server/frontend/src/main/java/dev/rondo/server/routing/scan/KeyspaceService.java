package dev.rondo.server.routing.scan;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.server.keyspace.blocking.AwaitedKeys;
import dev.rondo.server.routing.peer.Arrival;
import dev.rondo.server.routing.peer.ForwardReplyCodec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.ForwardRequest.Await;
import dev.rondo.server.routing.peer.ForwardRequest.AwaitUnpaused;
import dev.rondo.server.routing.peer.ForwardRequest.Count;
import dev.rondo.server.routing.peer.ForwardRequest.Scan;
import dev.rondo.server.routing.peer.ForwardRequest.Time;
import dev.rondo.server.routing.peer.ReplicaChunk;
import dev.rondo.server.routing.peer.RequestChecks;
import dev.rondo.server.routing.peer.RequestHandlers;
import dev.rondo.server.routing.peer.SlotSizes;
import dev.rondo.server.session.ClientPause;
import dev.rondo.storage.Completion;

/** Lists, counts and awaits this node's keys for other nodes. Thread-safe. */
public final class KeyspaceService {
  private final OwnKeys own;
  private final Replica replica;
  private final AwaitedKeys awaited;
  private final RequestChecks checks;

  public KeyspaceService(OwnKeys own, AwaitedKeys awaited, RequestChecks checks) {
    this.own = own;
    this.replica = own.replica();
    this.awaited = awaited;
    this.checks = checks;
  }

  public void addHandlers(RequestHandlers table) {
    table
        .on(
            ForwardRequest.ScanReplica.class,
            (_, scan, done) -> {
              checks.checkDatabase(scan.database());
              own.scan(scan, Completions.map(done, ReplicaChunk::encode));
            })
        .on(
            ForwardRequest.CountSlots.class,
            (_, count, done) -> {
              checks.checkDatabase(count.database());
              own.count(count, Completions.map(done, SlotSizes::encode));
            })
        .on(Scan.class, (_, scan, done) -> scan(scan, done))
        .number(Count.class, m -> replica.keyspace().size(checks.checkDatabase(m.database())))
        .number(Time.class, _ -> replica.nextHybridTime())
        .on(
            AwaitUnpaused.class,
            (at, _, done) -> whenUnpaused(at, done, () -> done.success(RequestHandlers.NOTHING)))
        .on(Await.class, (_, await, done) -> await(await, done));
  }

  private void scan(Scan scan, Completion<byte[]> done) {
    ScanRun.read(
        replica.keyspace(),
        checks.checkDatabase(scan.database()),
        scan.cursor(),
        scan.maxKeys(),
        scan.lastSlot(),
        Completions.map(done, ForwardReplyCodec::chunk));
  }

  private void await(Await await, Completion<byte[]> done) {
    checks.checkDatabase(await.waitTarget().key().database());
    awaited.await(
        await.waitTarget(),
        await.seen(),
        await.timeoutMillis(),
        Completions.map(done, ForwardReplyCodec::number));
  }

  private void whenUnpaused(Arrival at, Completion<byte[]> done, Runnable task) {
    if (checks.pause().mode() == ClientPause.Mode.NONE) {
      task.run();
    } else {
      checks.afterPause(at.deadlineMillis(), () -> whenUnpaused(at, done, task), done);
    }
  }
}
