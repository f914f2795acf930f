package dev.rondo.cluster.transaction;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.keyspace.Fence;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.transport.FieldWriter;
import dev.rondo.cluster.transport.Handlers;
import dev.rondo.cluster.transport.MalformedMessageException;
import dev.rondo.storage.Completion;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Passes the requests of executors and resolvers to the parts of this node that run them.
 * Thread-safe.
 */
final class HolderService {
  private final Replica local;
  private final KeyService keys;
  private final Handlers<HolderRequest, Client, Completion<HolderReply>> handlers;

  HolderService(
      Replica local,
      Holdings holdings,
      KeyService keys,
      MarkService marks,
      LedgerService ledgers,
      PendingEffects effects) {
    this.local = local;
    this.keys = keys;
    this.handlers =
        new Handlers<HolderRequest, Client, Completion<HolderReply>>(HolderRequest.class)
            .on(HolderRequest.Read.class, (client, m, done) -> readForOther(m, done))
            .on(HolderRequest.Pages.class, (client, m, done) -> keys.pages(m, done))
            .on(HolderRequest.Validate.class, (client, m, done) -> keys.validate(m, done))
            .on(HolderRequest.WriteAll.class, (client, m, done) -> keys.writeAll(m, client, done))
            .on(HolderRequest.Write.class, (client, m, done) -> keys.write(m, done))
            .on(HolderRequest.SetMarks.class, (client, m, done) -> marks.set(m, done))
            .on(HolderRequest.EndMarks.class, (client, m, done) -> marks.end(m, client, done))
            .on(HolderRequest.Enter.class, (client, m, done) -> ledgers.enter(m, done))
            .on(HolderRequest.Decide.class, (client, m, done) -> ledgers.decide(m, done))
            .on(
                HolderRequest.AwaitEffects.class,
                (client, m, done) -> effects.await(() -> done.success(HolderReply.DONE)))
            .on(HolderRequest.Forget.class, notice(m -> ledgers.forget(m.mark())))
            .on(HolderRequest.Renew.class, notice(m -> holdings.find(m.claimant())))
            .on(HolderRequest.Release.class, notice(m -> holdings.close(m.claimant())))
            .complete();
  }

  private static <T> Handlers.Handler<T, Client, Completion<HolderReply>> notice(
      Consumer<T> listener) {
    return (client, request, done) -> {
      listener.accept(request);
      done.success(HolderReply.DONE);
    };
  }

  /** Runs the request of another node. */
  void answer(byte[] forwarded, Fence fence, Completion<byte[]> done) {
    local.runBySize(
        forwarded.length,
        () -> {
          HolderRequest request;
          try {
            request = HolderCodec.decode(forwarded);
          } catch (MalformedMessageException malformed) {
            done.failure(ClusterException.unavailable(String.valueOf(malformed.getMessage())));
            return;
          }
          run(
              request,
              Client.NONE.behind(fence),
              Completions.<HolderReply, byte[]>map(done, HolderCodec::encode));
        },
        done::failure);
  }

  void run(HolderRequest request, Client client, Completion<HolderReply> done) {
    handlers.handle(client, request, done);
  }

  /** Reads for an executor on this node, which needs no bytes. */
  void read(HolderRequest.Read read, Completion<Rows> done) {
    keys.read(read, done);
  }

  private void readForOther(HolderRequest.Read read, Completion<HolderReply> done) {
    keys.read(
        read,
        Completions.orElseOn(
            ConflictException.class,
            Completions.then(done, rows -> keys.encode(read, rows, done)),
            conflict -> {
              byte[] key = new FieldWriter().key(Objects.requireNonNull(conflict.awaited())).done();
              done.success(new HolderReply(HolderReply.Status.GIVE_WAY, key));
            }));
  }
}
