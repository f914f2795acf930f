package dev.rondo.server.routing;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.server.command.dispatch.Batching;
import dev.rondo.server.command.dispatch.CommandRouting;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.dispatch.FanOut;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.session.Session;
import dev.rondo.storage.key.Key;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The routing of a node with a direct port. A redirection only saves forwarding, so in every
 * doubtful case the command runs as on the client port. Thread-safe.
 *
 * @param usual runs the commands that are not redirected
 */
public record DirectRouting(
    CommandRouting usual, ClusterState state, StaleSlotMaps maps, Addresses addresses)
    implements CommandRouting {

  /** The addresses in the slot map. */
  public interface Addresses {
    /** Returns null for an unknown node. */
    @Nullable NodeAddress of(NodeId node, boolean isEncrypted);
  }

  /**
   * Redirects only to a master that also coordinates the slot. Otherwise that node would forward
   * the command, too. A node that drains redirects all slots that it has handed over, because some
   * clients refresh their slot map only after MOVED.
   */
  @Override
  public @Nullable String redirection(Command command, Session session, Consistency consistency) {
    Key first = command.spec().hasKeys() ? command.firstKey(session.database()) : null;
    if (first == null) {
      return null;
    }
    int slot = first.slot();
    maps.routed(session, slot);
    NodeId master = maps.masters().stableOther(slot);
    if (master == null || staysHere(command, session, slot)) {
      return null;
    }
    NodeId coordinator = state.writeCoordinator(slot, consistency.write());
    if (maps.masters().isDraining()
        ? state.self().equals(coordinator)
        : !master.equals(coordinator) || isReplicaRead(command, session, slot)) {
      return null;
    }
    NodeAddress address = addresses.of(master, session.connection().isEncrypted());
    // Redis writes an IPv6 address without brackets here
    return address == null ? null : "MOVED " + slot + " " + address.host() + ":" + address.port();
  }

  private boolean staysHere(Command command, Session session, int slot) {
    return !Router.mayRunElsewhere(command.spec())
        || command.is(CommandFlag.NEVER_FORWARDED)
        || command.is(CommandFlag.PUBSUB)
        // another connection would not have the watched keys
        || session.multi().watchedKeyCount() > 0
        || command.keys(session.database()).stream().anyMatch(key -> key.slot() != slot);
  }

  /** Whether a client has sent READONLY, and so reads from this replica on purpose. */
  private boolean isReplicaRead(Command command, Session session, int slot) {
    return session.levels().readOnly()
        && command.is(CommandFlag.READONLY)
        && state.replicas(slot).contains(state.self());
  }

  @Override
  public BitSet coveredSlots(Command command, Session session) {
    return switch (command.spec().name()) {
      case "scan" -> maps.ofScan(session);
      case "keys" -> maps.ofKeys(session);
      default -> maps.masters().own();
    };
  }

  @Override
  public void route(
      Dispatcher dispatcher,
      Command command,
      Session session,
      Consistency consistency,
      ReplyTarget target) {
    usual.route(dispatcher, command, session, consistency, target);
    switch (command.spec().name()) {
      case "cluster|slots", "cluster|shards", "cluster|nodes" -> maps.mapSent(session);
      case "ssubscribe" -> {
        if (session.connection().isDirect()) {
          maps.checkSubscriber(session, Arrays.stream(command.arguments()).skip(1));
        }
      }
      default -> {}
    }
  }

  @Override
  public FanOut fanOut() {
    return usual.fanOut();
  }

  @Override
  public Batching batching() {
    return usual.batching();
  }
}
