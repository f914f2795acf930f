package dev.rondo.cluster.network.netty;

import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.ForwardMessages;
import dev.rondo.cluster.network.transport.ForwardMessages.ForwardReply;
import dev.rondo.cluster.network.transport.Frame;
import dev.rondo.cluster.network.transport.Inbox;
import dev.rondo.cluster.network.transport.Lateness;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.Message.Reply;
import dev.rondo.cluster.network.transport.Message.Request;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.Message.Timed;
import dev.rondo.cluster.network.transport.MessageCodec;
import dev.rondo.cluster.network.transport.OpenParts;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that another node opened. Its requests go to the {@link Inbox}, and the replies pass
 * the gate of the event loop. While too many bytes of replies are unsent, no more requests are
 * read, so TCP slows the other node down.
 */
final class ServedConnection implements Wire.Owner {
  private static final Logger LOG = LoggerFactory.getLogger(ServedConnection.class);
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Channel channel;
  private final RemoteNode remote;
  private final BusContext context;
  private final Inbox inbox;
  private final CommitGates gates;
  private final LoopAffinity affinity;
  private final Consumer<ServedConnection> whenClosed;
  private final Wire wire;
  private final Lateness lateness = new Lateness();
  private final long openedMillis;

  /** The commit gate of the event loop that serves the connection. */
  private CommitGate gate;

  private boolean paused;

  /** The bytes of replies that have not been reported to the gate yet. */
  private long repliedBytes;

  ServedConnection(
      Channel channel,
      LoopAffinity affinity,
      RemoteNode remote,
      BusContext context,
      Inbox inbox,
      CommitGates gates,
      Consumer<ServedConnection> whenClosed) {
    this.channel = channel;
    this.remote = remote;
    this.context = context;
    this.inbox = inbox;
    this.gates = gates;
    this.affinity = affinity;
    this.gate = gates.of(affinity.loop());
    this.whenClosed = whenClosed;
    this.openedMillis = context.nanoClock().getAsLong() / NANOS_PER_MILLI;
    this.wire = new Wire(channel, remote, context, this);
  }

  Wire wire() {
    return wire;
  }

  @Override
  public void received(Message message) {
    switch (message) {
      case Reply _ -> throw new CorruptedFrameException("a reply without a request");
      case Timed timed -> received(timed);
      case Request request -> inbox.receive(remote.node(), message, new Answer(request));
      default -> inbox.receive(remote.node(), message, ServedConnection::refuseReply);
    }
    long bytes = repliedBytes;
    repliedBytes = 0;
    gate.handled(bytes);
    if (remote.connectionClass() == ConnectionClass.DATA && affinity.isDueToMove()) {
      affinity.move(wire::isIdle, this::moved);
    }
  }

  private void moved() {
    gate = gates.of(affinity.loop());
    if (!channel.isOpen()) {
      wire.channelClosed();
    }
  }

  /** Refuses a command whose sender has timed out; see {@code PROTOCOL.md}. */
  private void received(Timed request) {
    long nowMillis = context.nanoClock().getAsLong() / NANOS_PER_MILLI;
    long lateMillis = lateness.of(request.sentMillis(), nowMillis);
    Answer answer = new Answer(request);
    if (lateMillis >= request.timeoutMillis()) {
      LOG.debug("a command that node {} has given up is not run", remote.node());
      answer.send(
          ForwardReply.refusal(request.id(), Status.NOT_READY, "the command came too late"));
    } else {
      long sentMillis = lateness.isKnown(nowMillis) ? nowMillis - lateMillis : openedMillis;
      Timed rest =
          request instanceof ForwardMessages.ForwardBatch batch
              ? batch.lateBy((int) lateMillis)
              : request;
      inbox.receive(remote.node(), rest.sentAt(sentMillis), answer);
    }
  }

  private static void refuseReply(Reply reply) {
    throw new IllegalStateException("a reply to a message that is no request: " + reply);
  }

  /**
   * The replies to one request. They pass the gate of the loop that received it, even if the
   * connection has moved since, because only that gate knows whether a commit has failed meanwhile.
   */
  private final class Answer implements Inbox.ReplyTo {
    private final long id;
    private final OpenParts open;
    private final EventLoop loop = affinity.loop();
    private final CommitGate gate = ServedConnection.this.gate;
    private final long failedCommits = gate.failures();

    Answer(Request request) {
      this.id = request.id();
      this.open = new OpenParts(request);
    }

    @Override
    public void send(Reply reply) {
      if (reply.id() != id) {
        throw new IllegalStateException("request " + id + " is answered with " + reply.id());
      } else if (open.end(reply.parts()) == 0) {
        throw new IllegalStateException("request " + id + " is answered twice");
      }
      if (loop.inEventLoop()) {
        enterGate(reply);
        return;
      }
      try {
        loop.execute(() -> enterGate(reply));
      } catch (RejectedExecutionException _) {
        LOG.debug("the event loops ended before a connection with {}", remote.address());
      }
    }

    private void enterGate(Reply reply) {
      if (gate.failures() == failedCommits) {
        Frame frame = MessageCodec.frame(reply);
        if (affinity.inEventLoop()) {
          repliedBytes += frame.tailBytes();
        }
        gate.enter(new GivenReply(frame, reply.needsCommit()));
      } else {
        runOnLoop(wire::closeNow);
      }
    }
  }

  private void runOnLoop(Runnable task) {
    if (affinity.inEventLoop()) {
      task.run();
    } else {
      affinity.execute(task);
    }
  }

  // Called by the gate.

  /** A reply that is sent when its changes are committed. */
  private final class GivenReply implements CommitGate.Sender, CommitGate.Held {
    private final Frame reply;
    private final boolean needsCommit;

    GivenReply(Frame reply, boolean needsCommit) {
      this.reply = reply;
      this.needsCommit = needsCommit;
    }

    /** Replies name their requests, so one may overtake another. */
    @Override
    public boolean needsCommit() {
      return needsCommit;
    }

    @Override
    public CommitGate.Held hold() {
      return this;
    }

    @Override
    public void leave() {
      runOnLoop(() -> sendNow(reply));
    }

    @Override
    public void drop() {
      runOnLoop(wire::closeNow);
    }
  }

  private void sendNow(Frame frame) {
    if (!channel.isActive()) {
      context.traffic(remote.connectionClass()).droppedMessages.increment();
      return;
    }
    if (!context.limits().allows(frame, remote.connectionClass())) {
      LOG.error("a reply of {} bytes is too long and was dropped", frame.tailBytes());
      context.traffic(remote.connectionClass()).droppedMessages.increment();
      return;
    }
    wire.write(frame);
    wire.sendIfMany();
    if (!paused && wire.unsentBytes() > context.limits().maxUnsentBytes()) {
      paused = true;
      wire.setReading(false);
    }
  }

  // Events of the connection.

  @Override
  public void sent(long bytes) {
    if (paused && wire.unsentBytes() <= context.limits().maxUnsentBytes() / 2) {
      paused = false;
      wire.setReading(true);
    }
  }

  @Override
  public void closed(long unsentBytes) {
    // This is no sign of a failure: the other node also closes its connections when it suspects
    // this one. If this node suspected it in return, the suspicions would spread and never end.
    whenClosed.accept(this);
  }

  /** Sends what can be sent and closes. On any thread. */
  void end() {
    affinity.execute(wire::closeWhenSent);
  }
}
