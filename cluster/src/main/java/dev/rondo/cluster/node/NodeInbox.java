package dev.rondo.cluster.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.relay.RelayService;
import dev.rondo.cluster.network.transport.ForwardMessages;
import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.Inbox;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.repair.recovery.Gate;
import dev.rondo.cluster.repair.recovery.Recovery;
import dev.rondo.cluster.repair.recovery.TwinCheck;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Admits the messages of other nodes, and passes them to this node's parts. Thread-safe. */
final class NodeInbox implements Inbox {
  private static final Logger LOG = LoggerFactory.getLogger(NodeInbox.class);

  final LongAdder forwardedCommands = new LongAdder();
  final LongAdder replicatedBatches = new LongAdder();

  private final Core core;
  private final Recovery recovery;
  private final Handlers<Message, NodeId, ReplyTo> handlers;
  private volatile boolean isOpen;

  NodeInbox(Core core, DataPath data, RingPart ringPart, RepairPart repair) {
    this.core = core;
    this.recovery = repair.recovery;
    Handlers<Message, NodeId, ReplyTo> table = new Handlers<>(Message.class);
    data.addHandlers(table);
    ringPart.addHandlers(table);
    repair.addHandlers(table);
    core.membership.addHandlers(table);
    core.clocks.addHandlers(table);
    new RelayService(core.state, core.requests, core.timers, core.transport, this)
        .addHandlers(table);
    this.handlers =
        table.on(Message.Reply.class, (from, reply, _) -> replied(from, reply)).complete();
  }

  /** Whether this node may take part: see {@link TwinCheck}. */
  boolean isOpen() {
    return isOpen;
  }

  void setOpen(boolean open) {
    isOpen = open;
  }

  @Override
  public void receive(NodeId from, Message message, ReplyTo replyTo) {
    if (!isOpen) {
      LOG.debug("dropped a message of node {}: this node takes no part", from);
    } else if (!core.admission.accepts(from, message)) {
      LOG.debug("dropped a message of node {}, which is not admitted", from);
      if (message instanceof ForwardMessages.ForwardBatch batch) {
        // A new member serves before all have heard of it. It may retry commands that have not run.
        replyTo.send(
            ForwardMessages.ForwardReply.refusal(
                batch.id(), Message.Status.NOT_READY, "another node does not know this one yet"));
      }
    } else if (message instanceof Message.Request request
        && (Gate.stops(recovery, request) || core.rings.isFenced(from, request))) {
      replyTo.send(new WriteMessages.WriteReply(request.id(), Message.Status.NOT_READY));
    } else {
      count(message);
      handlers.handle(from, message, replyTo);
    }
  }

  private void count(Message message) {
    if (message instanceof ForwardMessages.ForwardBatch batch) {
      forwardedCommands.add(batch.commands().size());
    } else if (message instanceof WriteMessages.Batch) {
      replicatedBatches.increment();
    }
  }

  private void replied(NodeId from, Message.Reply reply) {
    core.transport.answered(from, from);
    core.requests.replied(from, reply);
  }

  @Override
  public void disconnected(NodeId node, NodeAddress address) {
    Member member = core.membership.view().member(node);
    if (member == null || member.busAddress().equals(address)) { // not a twin that gives way
      core.membership.disconnected(node);
      endRequests(node);
    }
  }

  /** Fails the requests to a node, and those that it relays. */
  void endRequests(NodeId node) {
    core.requests.disconnected(node);
    core.transport.forEachRelayedBy(node, core.requests::abandoned);
  }

  @Override
  public void unsent(long id) {
    core.requests.unsent(id);
  }

  @Override
  public void abandoned(NodeId node, long lastId) {
    core.requests.abandoned(node, lastId);
    core.transport.forEachRelayedBy(
        node, (other, last) -> core.requests.abandoned(other, Math.min(last, lastId)));
  }
}
