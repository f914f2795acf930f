package dev.rondo.cluster.time;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.ExpiryDoubt;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.ClockMessages;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.time.ClockVote.PeerClock;
import dev.rondo.storage.version.HybridClock;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other nodes for the time of their machines' clocks, and sets this node's {@link
 * ClusterClock} as {@link ClockVote} decides. Logs machines whose clocks are wrong. Thread-safe.
 */
public final class ClockComparison {
  private static final Logger LOG = LoggerFactory.getLogger(ClockComparison.class);

  private static final long NANOS_PER_MILLI = 1_000_000;

  /** A clock that differs by more than this is wrong. */
  public static final long TOLERANCE_MILLIS = ClockVote.TOLERANCE_NANOS / NANOS_PER_MILLI;

  /** Slower answers are ignored: the time in an answer is uncertain by half its duration. */
  private static final int TIMEOUT_MILLIS = 500;

  /** The error of reading this machine's clock and another one. */
  private static final long OWN_ERROR_NANOS = 2 * NANOS_PER_MILLI;

  private static final long OTHERS_ERROR_NANOS = 20 * NANOS_PER_MILLI;

  /** A larger change of the machine's clock against the monotonic one is a jump. */
  private static final long JUMP_NANOS = 20 * NANOS_PER_MILLI;

  /** Older readings do not count. */
  private static final long FRESH_NANOS = 10_000 * NANOS_PER_MILLI;

  /** How long commands wait after the start for a time that the nodes agree on. */
  private static final long MAX_WAIT_NANOS = 1000 * NANOS_PER_MILLI;

  /** After this time, nodes whose clocks all differ agree on the latest. */
  private static final long OVERDUE_NANOS = 60_000 * NANOS_PER_MILLI;

  /** The ticks from one round of questions to the other nodes to the next. */
  private static final int TICKS_A_ROUND = 4;

  /** How many nodes are asked in a round of a large cluster. */
  private static final int ASKED_A_ROUND = 8;

  private static final int ROUNDS_TO_ALL = 5;

  private final NodeId self;
  private final ClusterClock clock;
  private final Replica local;
  private final Requests requests;
  private final Timers timers;
  private final LongSupplier nanoClock;
  private final Supplier<MembershipView> members;
  private final Supplier<List<NodeId>> ring;
  private final BooleanSupplier hasRegions;
  private final long startedNanos;

  /** The hybrid time at which this node started. */
  private final long startedAt;

  @GuardedBy("this")
  private final Map<NodeId, Reading> readings = new TreeMap<>();

  @GuardedBy("this")
  private final Set<NodeId> named = new HashSet<>();

  @GuardedBy("this")
  private boolean isDivided;

  /** Whether all known clocks are before a time that has certainly passed. */
  @GuardedBy("this")
  private boolean isBehind;

  private int ticks;
  private int next;

  /** The offset of the machine's clock after its last jump. */
  private volatile long machineNanos;

  /** When it last jumped; at first, when this node started. */
  @GuardedBy("this")
  private long jumpedNanos;

  /** Whether it has jumped since it was compared with the others. */
  @GuardedBy("this")
  private boolean isInDoubt;

  /** The offset of the earliest clock that was seen before the nodes agreed on the time. */
  @GuardedBy("this")
  private long earliestNanos = Long.MAX_VALUE;

  private volatile boolean ready;

  private volatile boolean isAgreedHere;

  @GuardedBy("this")
  private boolean isBetweenClusters;

  /**
   * The clock of another node, as an offset to this node's monotonic clock, and when it was read.
   *
   * @param wasInRing whether it was in this node's ring when it was asked
   */
  private record Reading(PeerClock reported, long atNanos, boolean wasInRing) {}

  /**
   * @param local receives the hybrid time of the others
   * @param ring all nodes of the ring; empty while there is no ring
   * @param hasRegions whether a part of the cluster may serve without an agreed time
   */
  public ClockComparison(
      NodeId self,
      ClusterClock clock,
      Replica local,
      Requests requests,
      Timers timers,
      LongSupplier nanoClock,
      Supplier<MembershipView> members,
      Supplier<List<NodeId>> ring,
      BooleanSupplier hasRegions) {
    this.hasRegions = hasRegions;
    this.startedAt = HybridClock.ofMillis(local.hybridClock().now().millisWithLead());
    this.self = self;
    this.clock = clock;
    this.local = local;
    this.requests = requests;
    this.timers = timers;
    this.nanoClock = nanoClock;
    this.members = members;
    this.ring = ring;
    this.startedNanos = nanoClock.getAsLong();
    this.jumpedNanos = startedNanos;
    this.machineNanos = clock.machineOriginNanos();
  }

  /**
   * Whether commands may use this node's time: the nodes agree on it, or did not agree in time. The
   * time of a machine that was suspended is behind until it was compared again.
   */
  public boolean isReady() {
    return !isJumping() && ready;
  }

  /** Whether enough clocks are known for the leases of a scope. */
  public boolean isComparedFor(ClusterState scope) {
    return clock.isCompared(scope.replicas(0).size());
  }

  /** By how many milliseconds each machine's clock is ahead of this node's time. */
  public synchronized Map<NodeId, Long> offsetsMillis() {
    Map<NodeId, Long> offsets = new TreeMap<>();
    readings.forEach(
        (node, reading) -> offsets.put(node, offsetMillis(reading.reported().machine())));
    offsets.put(self, offsetMillis());
    return offsets;
  }

  /** By how many milliseconds this machine's clock is ahead of this node's time. */
  public long offsetMillis() {
    return offsetMillis(clock.machineOriginNanos());
  }

  private long offsetMillis(long machine) {
    return (machine - clock.originNanos()) / NANOS_PER_MILLI;
  }

  /**
   * Answers another node that asks for the time. Hybrid time follows this clock, so it is sent only
   * when the nodes agree on it.
   */
  public void answer(ClockMessages.Clock question, ReplyTo replyTo) {
    boolean agreed = isAgreedHere();
    replyTo.send(
        new ClockMessages.ClockReply(
            question.id(),
            ClockMessages.ClockReply.bounded(clock.machineMillis()),
            ClockMessages.ClockReply.bounded(clock.millis()),
            agreed,
            agreed ? local.nextHybridTime() : 0));
  }

  /** Whether the time was agreed in the cluster that this node is in now. */
  public boolean isAgreedHere() {
    return isAgreedHere;
  }

  /** This node is about to enter a cluster, in which no earlier agreement holds. */
  public synchronized void leaveCluster() {
    isAgreedHere = false;
    isBetweenClusters = true;
  }

  /** This node has a new ring. If that is of another cluster, it compares the clocks anew. */
  public void ringChanged() {
    synchronized (this) {
      if (!isBetweenClusters) {
        return;
      }
      isBetweenClusters = false;
      readings.clear();
      jumpedNanos = nanoClock.getAsLong();
    }
    members.get().live().forEach(this::met);
  }

  /** Updates the time, and regularly asks other nodes; called a few times a second. */
  public void tick() {
    if (ticks++ % TICKS_A_ROUND == 0) {
      askSome();
    }
    judge();
  }

  /**
   * Compares the clocks anew if the machine's clock was set, or the machine was suspended; called
   * every 10 to 50 ms.
   */
  public void watchForJumps() {
    if (!isJumping()) {
      return;
    }
    synchronized (this) {
      readings.clear(); // the monotonic clock stops with its machine, so they are useless
      ready = false;
      isInDoubt = true;
      jumpedNanos = nanoClock.getAsLong();
      machineNanos = clock.machineOriginNanos();
    }
    askSome();
    judge();
  }

  /**
   * Each write asks this. A pause can mislead the quick reading, so the exact one confirms a jump.
   */
  private boolean isJumping() {
    return Math.abs(clock.machineOffsetNanos(nanoClock.getAsLong()) - machineNanos) > JUMP_NANOS
        && Math.abs(clock.machineOriginNanos() - machineNanos) > JUMP_NANOS;
  }

  private void askSome() {
    List<Member> others = members.get().live().stream().filter(this::isOther).toList();
    int asked = Math.min(others.size(), Math.max(ASKED_A_ROUND, others.size() / ROUNDS_TO_ALL));
    for (int i = 0; i < asked; i++) {
      next = (next + 1) % others.size();
      ask(others.get(next));
    }
  }

  private boolean isOther(Member member) {
    return !member.id().equals(self);
  }

  /** Asks a node that has just become live. */
  public void met(Member member) {
    if (isOther(member)) {
      ask(member);
    }
  }

  private void ask(Member member) {
    long sentNanos = nanoClock.getAsLong();
    boolean isInRing = ring.get().contains(member.id());
    requests.send(
        member.id(),
        member.busAddress(),
        ConnectionClass.GOSSIP,
        timers.deadlineIn(TIMEOUT_MILLIS),
        ClockMessages.Clock::new,
        new ReplyCallback<>(
            ClockMessages.ClockReply.class,
            reply -> heard(member.id(), isInRing, reply, sentNanos),
            () -> LOG.debug("node {} did not report its time", member.id())));
  }

  private void heard(
      NodeId node, boolean wasInRing, ClockMessages.ClockReply reply, long sentNanos) {
    local.observe(reply.hybridTime());
    long nowNanos = nanoClock.getAsLong();
    if (nowNanos - sentNanos > TIMEOUT_MILLIS * NANOS_PER_MILLI) {
      return; // the answer of a busy node, or a delay of this one
    }
    long tookNanos = nowNanos - sentNanos;
    PeerClock reported =
        new PeerClock(
            estimate(reply.machineMillis(), sentNanos, tookNanos),
            estimate(reply.clockMillis(), sentNanos, tookNanos),
            reply.agreed());
    synchronized (this) {
      if (sentNanos - jumpedNanos >= 0) {
        readings.put(node, new Reading(reported, nowNanos, wasInRing));
      }
    }
    judge();
  }

  /**
   * The offset of a clock that was read at some moment between question and answer. Of all possible
   * ones it is the nearest to this node's time, so that slow answers do not move that time.
   */
  private long estimate(long millis, long sentNanos, long tookNanos) {
    long highest = millis * NANOS_PER_MILLI - sentNanos;
    return Math.max(highest - tookNanos, Math.min(highest, clock.originNanos()));
  }

  @SuppressWarnings("GuardedBy") // the lambdas run at once, under the lock
  private synchronized void judge() {
    long nowNanos = nanoClock.getAsLong();
    readings.values().removeIf(reading -> nowNanos - reading.atNanos() > FRESH_NANOS);
    long machine = clock.machineOriginNanos();
    List<NodeId> nodes = ring.get();
    if (nodes.isEmpty()) {
      follow(machine, machine);
      return;
    }
    List<NodeId> voters = otherVoters(nodes);
    ClockVote vote =
        new ClockVote(
            machine,
            clock.originNanos(),
            isAgreedHere(),
            voters.stream()
                .filter(readings::containsKey)
                .map(node -> clockOf(node, nodes))
                .toList(),
            1 + voters.size(),
            nowNanos - startedNanos >= OVERDUE_NANOS,
            clock.certainOriginNanos());
    ClockVote.Outcome outcome = vote.outcome();
    if (outcome.isAgreed()) {
      follow(outcome.time(), machine);
      isAgreedHere = !isBetweenClusters;
      clock.agreed();
      local.doubtExpiry(ExpiryDoubt.NONE);
    } else if (!clock.isAgreed()) {
      doubt(outcome.time(), vote); // first, so that no request uses a later time without it
      follow(outcome.time(), machine);
      clock.comparedWith(vote.others().size());
    }
    boolean hasWaited = nowNanos - startedNanos >= MAX_WAIT_NANOS;
    isInDoubt &=
        vote.majority().isEmpty() && !vote.isDivided() && nowNanos - jumpedNanos < MAX_WAIT_NANOS;
    noteBehind(hasWaited && !clock.isAgreed() && !vote.isPossible(outcome.time()));
    ready = (clock.isAgreed() || hasWaited) && !isInDoubt && !isBehind;
    if (hasWaited && (vote.isDivided() || vote.majority().isPresent())) {
      nameWrongClocks(vote.isDivided());
    }
  }

  /** TTLs from a clock that is behind would end the keys of the other regions. */
  @GuardedBy("this")
  private void noteBehind(boolean behind) {
    if (behind && !isBehind) {
      LOG.error(
          "the clock shows {}, but it was {} when this node last ran. It serves when the clock is"
              + " corrected, or most nodes agree on the time",
          clock.instant(),
          Instant.ofEpochMilli(clock.certainMillis()));
    }
    isBehind = behind;
  }

  /**
   * Only a node of the ring can report an agreed time; another one's is that of its own cluster.
   */
  @GuardedBy("this")
  private PeerClock clockOf(NodeId node, List<NodeId> nodes) {
    Reading reading = Objects.requireNonNull(readings.get(node));
    PeerClock reported = reading.reported();
    boolean counts = nodes.contains(node) && (reading.wasInRing() || !isAgreedHere());
    return new PeerClock(reported.machine(), reported.time(), reported.isAgreed() && counts);
  }

  /**
   * Without an agreement, the right time is somewhere between the earliest clock and the latest.
   */
  @GuardedBy("this")
  private void doubt(long time, ClockVote vote) {
    earliestNanos = Math.min(earliestNanos, vote.earliest());
    long spreadNanos = time - earliestNanos;
    long millis = (nanoClock.getAsLong() + time) / NANOS_PER_MILLI;
    local.doubtExpiry(
        new ExpiryDoubt(
            spreadNanos > ClockVote.TOLERANCE_NANOS ? spreadNanos / NANOS_PER_MILLI : 0,
            hasRegions.getAsBoolean() ? Math.max(1, millis - clock.certainMillis()) : 0,
            startedAt));
  }

  /** The other nodes of the ring, live or not, and those that are about to join it. */
  private List<NodeId> otherVoters(List<NodeId> nodes) {
    return Stream.concat(nodes.stream(), members.get().liveOthers().stream())
        .distinct()
        .filter(node -> !node.equals(self))
        .toList();
  }

  /** Sets the clock, unless the difference is within the error of measurement. */
  private void follow(long time, long machine) {
    long byNanos = time - clock.originNanos();
    if (Math.abs(byNanos) > (time == machine ? OWN_ERROR_NANOS : OTHERS_ERROR_NANOS)) {
      clock.moveTo(time);
      if (Math.abs(byNanos) > ClockVote.TOLERANCE_NANOS) {
        LOG.warn("the time that this node uses moves by {}", seconds(byNanos / NANOS_PER_MILLI));
      }
    }
  }

  @GuardedBy("this")
  private void nameWrongClocks(boolean divided) {
    if (divided && !isDivided) {
      LOG.error(
          "the clocks of the nodes differ, and no majority shows the same time: correct them");
    }
    isDivided = divided;
    offsetsMillis()
        .forEach((node, millis) -> {
          boolean isWrong = Math.abs(millis) > TOLERANCE_MILLIS;
          if (isWrong && named.add(node)) {
            LOG.warn("{} is off by {}: correct it", nameOf(node), seconds(millis));
          } else if (!isWrong && named.remove(node)) {
            LOG.info("{} is right again", nameOf(node));
          }
        });
  }

  private String nameOf(NodeId node) {
    Member member = members.get().member(node);
    String where = member == null ? "" : " at " + member.busAddress();
    return node.equals(self)
        ? "the clock of this machine (the node uses the time of the others)"
        : "the clock of node " + node + where;
  }

  private static String seconds(long millis) {
    return "%+.1f s".formatted(millis / 1000.0);
  }

  /** Registers the messages that this class handles. */
  public void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    table.on(ClockMessages.Clock.class, (_, question, replyTo) -> answer(question, replyTo));
  }
}
