package dev.rondo.server.routing;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.async.EarlyReply;
import dev.rondo.server.command.dispatch.RequestCost;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.session.Charge;
import dev.rondo.server.session.ClientMemory;
import dev.rondo.storage.Completion;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Charges the large requests that other nodes forward. Each of those nodes has an account of its
 * own, and all may choose this node. The limits on messages in flight bound the small requests.
 */
final class ForwardedMemory {
  private static final int MIN_MESSAGE_BYTES = 4 << 10;

  private final ClientMemory memory;
  private final CommandTable table;
  private final RequestCost cost;

  ForwardedMemory(ClientMemory memory, CommandTable table) {
    this.memory = memory;
    this.table = table;
    this.cost = new RequestCost(memory, true);
  }

  /**
   * Runs work with a completion that ends the charge, or fails {@code done} if there is no room.
   */
  void run(
      ForwardRequest request,
      int messageBytes,
      Completion<byte[]> done,
      Consumer<Completion<byte[]>> work) {
    if (messageBytes < MIN_MESSAGE_BYTES
        || !(request instanceof ForwardRequest.OfClient commands)) {
      work.accept(done);
      return;
    }
    LongAdder bytes = new LongAdder();
    var _ =
        commands.map(arguments -> {
          bytes.add(cost.of(table.command(arguments), 0));
          return arguments;
        });
    Charge charge = memory.forRequests();
    if (!charge.tryReserve(bytes.sum())) {
      done.failure(ClusterException.overloaded("node-memory of the coordinator has no room"));
      return;
    }
    try {
      work.accept(new Releasing(charge, done));
    } catch (RuntimeException e) {
      charge.close();
      throw e;
    }
  }

  private record Releasing(Charge charge, Completion<byte[]> done)
      implements Completion<byte[]>, EarlyReply.Source {
    @Override
    public void success(byte[] answer) {
      charge.close();
      done.success(answer);
    }

    @Override
    public void failure(Throwable cause) {
      charge.close();
      done.failure(cause);
    }

    @Override
    public void successWithoutCommit(byte[] answer) {
      charge.close();
      done.successWithoutCommit(answer);
    }

    @Override
    public boolean isAbandoned() {
      return done.isAbandoned();
    }

    @Override
    public @Nullable EarlyReply earlyReply() {
      return EarlyReply.of(done);
    }
  }
}
