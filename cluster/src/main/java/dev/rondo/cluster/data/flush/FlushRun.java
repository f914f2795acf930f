package dev.rondo.cluster.data.flush;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Answers;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.transport.FlushMessages.ApplyFlush;
import dev.rondo.cluster.network.transport.FlushMessages.DrainForFlush;
import dev.rondo.cluster.network.transport.FlushMessages.EndFlush;
import dev.rondo.cluster.network.transport.FlushMessages.FlushState;
import dev.rondo.cluster.network.transport.FlushMessages.HoldForFlush;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** One flush at its coordinator. It needs every member, and has one flush time for all of them. */
final class FlushRun {
  /** How often the first two steps are tried while all members are live, but some are slow. */
  private static final int MAX_ATTEMPTS = 3;

  /** Emptying a database waits for the disk. */
  private static final long APPLY_MILLIS = 2000;

  private final FlushPeers peers;
  private final Replica local;
  private final FlushMember self;
  private final List<Integer> databases;
  private final Completion<Done> done;
  private List<NodeId> members = List.of();
  private long number;
  private int attempts;

  FlushRun(
      FlushPeers peers,
      Replica local,
      FlushMember self,
      List<Integer> databases,
      Completion<Done> done) {
    this.peers = peers;
    this.local = local;
    this.self = self;
    this.databases = databases;
    this.done = done;
  }

  void start() {
    if (!peers.state().donors().isEmpty()) { // a donor's rows would outlive the flush
      done.failure(ClusterException.unavailable("a new node is still handing over its keys"));
      return;
    }
    members = peers.members().get();
    for (NodeId node : members) {
      if (!peers.state().isLive(node)) {
        done.failure(FlushMember.unreachable(node));
        return;
      }
    }
    attempts++;
    number = local.nextHybridTime();
    ask(
        members,
        FlushDrain.COMMITS_MILLIS + FlushMember.HOLD_STEP_MILLIS,
        id -> new DrainForFlush(id, number),
        answers ->
            answers.failures().keySet().stream()
                .findFirst()
                .ifPresentOrElse(this::abort, this::hold));
  }

  private void hold() {
    long deadlineNanos = peers.timers().deadlineIn(FlushMember.HOLD_STEP_MILLIS);
    ask(
        members,
        FlushMember.HOLD_STEP_MILLIS,
        id -> new HoldForFlush(id, number),
        answers -> {
          // after the deadline, one hold may have run out before another began
          boolean isLate = peers.timers().nowNanos() - deadlineNanos >= 0;
          answers.failures().keySet().stream()
              .findFirst()
              .or(this::newcomer)
              .or(() -> isLate ? Optional.of(peers.state().self()) : Optional.empty())
              .ifPresentOrElse(this::abort, () -> apply(latestOf(answers.values().values())));
        });
  }

  /**
   * A node whose join has begun since this attempt did. It may copy rows from members that have not
   * applied the flush, but only after this node has received its plan.
   */
  private Optional<NodeId> newcomer() {
    return peers.members().get().stream().filter(node -> !members.contains(node)).findFirst();
  }

  private long latestOf(Collection<FlushState> states) {
    return states.stream().mapToLong(FlushState::hybridTime).reduce(number, Math::max);
  }

  private void abort(NodeId slow) {
    end(attempts < MAX_ATTEMPTS ? this::start : () -> done.failure(FlushMember.unreachable(slow)));
  }

  /**
   * This node comes last. If it alone had the flush and died, the flush would take effect whenever
   * it returned. After a failure no end is sent: the holds run out, and the members finish the
   * flush.
   */
  private void apply(long time) {
    List<NodeId> others = members.stream().filter(node -> !isSelf(node)).toList();
    List<NodeId> own = members.stream().filter(this::isSelf).toList();
    applyAt(others, time, () -> applyAt(own, time, this::finish));
  }

  private void finish() {
    newcomer()
        .ifPresentOrElse(
            node -> done.failure(FlushMember.unconfirmed(node, "it has begun to join")),
            () -> end(() -> done.success(Done.DONE)));
  }

  private void applyAt(List<NodeId> nodes, long time, Runnable next) {
    ask(
        nodes,
        APPLY_MILLIS,
        id -> new ApplyFlush(id, number, time, databases),
        answers ->
            nodes.stream()
                .filter(node -> !hasApplied(answers.values().get(node), time))
                .findFirst()
                .ifPresentOrElse(
                    node -> done.failure(FlushMember.unconfirmed(node, "no confirmation in time")),
                    next));
  }

  private boolean isSelf(NodeId node) {
    return node.equals(peers.state().self());
  }

  private boolean hasApplied(@Nullable FlushState state, long time) {
    return state != null && databases.stream().allMatch(each -> state.flushTime(each) >= time);
  }

  /** A member that misses this asks the others when its hold has run out. */
  private void end(Runnable next) {
    ask(members, FlushMember.HOLD_STEP_MILLIS, id -> new EndFlush(id, number), _ -> next.run());
  }

  private void ask(
      List<NodeId> nodes,
      long timeoutMillis,
      LongFunction<Message.Request> request,
      Consumer<Answers<FlushState>> next) {
    Answers.<FlushState>gather(
        nodes,
        (node, answer) -> {
          if (isSelf(node)) {
            self.answer(node, request.apply(0), answer);
          } else {
            peers.ask(node, timeoutMillis, request, answer);
          }
        },
        next);
  }
}
