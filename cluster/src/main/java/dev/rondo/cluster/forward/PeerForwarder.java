package dev.rondo.cluster.forward;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.transport.Iterations;
import dev.rondo.storage.Completion;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Sends clients' commands to other nodes. Those of one iteration of an event loop leave together,
 * as {@link CommandBatch}es. Thread-safe.
 */
public final class PeerForwarder implements Forwarder {
  /** An hour, because scripts have no time limit. */
  private static final int LONG_MILLIS = 60 * 60 * 1000;

  private final ClusterState state;
  private final Requests requests;
  private final Iterations iterations;
  private final int timeoutMillis;

  /** The open batches of each event loop, which alone uses them. */
  private final List<List<CommandBatch>> outboxes;

  /**
   * @param timeoutMillis how long another node may take
   */
  public PeerForwarder(
      ClusterState state, Requests requests, Iterations iterations, long timeoutMillis) {
    this.state = state;
    this.requests = requests;
    this.iterations = iterations;
    this.timeoutMillis = Math.toIntExact(timeoutMillis);
    this.outboxes =
        Stream.<List<CommandBatch>>generate(ArrayList::new).limit(iterations.loops()).toList();
  }

  @Override
  public void forward(NodeId to, byte[] command, Completion<byte[]> done) {
    add(to, timeoutMillis, new CommandBatch.Command(command, null, done));
  }

  @Override
  public void forwardLong(NodeId to, byte[] command, Completion<byte[]> done) {
    add(to, Math.max(timeoutMillis, LONG_MILLIS), new CommandBatch.Command(command, null, done));
  }

  @Override
  public void forwardRead(NodeId to, byte[] command, Runnable slow, Completion<byte[]> done) {
    add(to, timeoutMillis, new CommandBatch.Command(command, slow, done));
  }

  /**
   * Passes on a command of a third node.
   *
   * @param sentMillis when that node sent it, on this node's monotonic clock
   */
  void passOn(NodeId to, byte[] command, long sentMillis, int leftMillis, Completion<byte[]> done) {
    CommandBatch.Command only = new CommandBatch.Command(command, null, done);
    new CommandBatch(state, requests, to, leftMillis, false, only).send(sentMillis);
  }

  /** Reads have no order, so they have batches of their own, and overtake other commands. */
  private void add(NodeId to, int millis, CommandBatch.Command command) {
    int loop = iterations.currentLoop();
    if (loop == Iterations.NO_LOOP) {
      begin(to, millis, command).send();
      return;
    }
    List<CommandBatch> outbox = outboxes.get(loop);
    for (int i = outbox.size() - 1; i >= 0; i--) {
      CommandBatch open = outbox.get(i);
      if (open.isFor(to, command)) {
        if (open.tryAdd(command, millis)) {
          return;
        }
        break;
      }
    }
    outbox.add(begin(to, millis, command));
    if (outbox.size() == 1) {
      iterations.beforeCommit(() -> send(outbox));
    }
  }

  private CommandBatch begin(NodeId to, int millis, CommandBatch.Command first) {
    boolean isLong = millis >= LONG_MILLIS;
    return new CommandBatch(state, requests, to, millis, isLong, first);
  }

  /** A batch that fails at once may lead to further commands. */
  private static void send(List<CommandBatch> outbox) {
    List<CommandBatch> batches = List.copyOf(outbox);
    outbox.clear();
    batches.forEach(CommandBatch::send);
  }
}
