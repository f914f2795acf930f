package dev.rondo.server.node;

import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.membership.gossip.LeaseShare;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.time.ClusterClock;
import dev.rondo.server.admin.status.MemberClusterView;
import dev.rondo.server.process.WarmUpThreads;
import dev.rondo.server.session.ClientPause;
import dev.rondo.storage.engine.DiskStore;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/** The steps of a member's start that wait for the other nodes. They poll on the node's timers. */
record MemberStart(Scheduler scheduler) {
  /** How long commands on keys wait after the start; then they run, or fail, as at other times. */
  private static final long MAX_START_MILLIS = 5000;

  /** How long logins wait after the start for the users of another node. */
  private static final long MAX_LOGIN_WAIT_MILLIS = 2000;

  /** After this many messages of clients' requests, most of the request path is compiled. */
  private static final long WARM_MESSAGES = 50_000;

  private static final long CLIENT_POLL_MILLIS = 20;
  private static final long BACKGROUND_POLL_MILLIS = 250;

  /** Commands on keys also wait for the users, because an outdated node may need no login. */
  void admitClients(ClientPause pause, BooleanSupplier hasUsers, BooleanSupplier servesAllKeys) {
    poll(
        CLIENT_POLL_MILLIS,
        0,
        waited -> hasUsers.getAsBoolean() || waited >= MAX_LOGIN_WAIT_MILLIS,
        waited -> {
          pause.awaitUsers(false);
          admitCommands(pause, servesAllKeys, waited);
        });
  }

  private void admitCommands(ClientPause pause, BooleanSupplier servesAllKeys, long waitedMillis) {
    poll(
        CLIENT_POLL_MILLIS,
        waitedMillis,
        waited -> waited >= MAX_START_MILLIS || servesAllKeys.getAsBoolean(),
        _ -> pause.awaitStart(false));
  }

  /** Expired keys are deleted as soon as a time has certainly passed. */
  void beginExpiry(ClusterClock clock, DiskStore store) {
    poll(
        BACKGROUND_POLL_MILLIS,
        0,
        _ -> clock.certainMillis() > 0,
        _ -> store.expireUpTo(clock::certainMillis));
  }

  /** While warm peers carry the load, this node can afford to compile in its spare time. */
  void favourRequestsIfCold(Node node, MemberClusterView view, Executor background) {
    poll(
        BACKGROUND_POLL_MILLIS,
        0,
        _ -> view.isCold() || node.members().self().share().phase() != LeaseShare.Phase.WARMING_UP,
        _ -> {
          if (view.isCold()) {
            background.execute(WarmUpThreads::lowerPriority);
          }
        });
  }

  /**
   * A ring change makes code hot that has never run, on all nodes at once. A warm node compiles it
   * in its spare time, because its event loops need more than usual at that moment.
   */
  void favourRequestsInRingChanges(Node node, Executor background) {
    AtomicBoolean isDone = new AtomicBoolean();
    node.afterRingChange(() -> {
      if (node.forwardedCommands() + node.replicatedBatches() >= WARM_MESSAGES
          && !isDone.getAndSet(true)) {
        background.execute(WarmUpThreads::lowerPriority);
      }
    });
  }

  /** Runs a step once it is due. Both functions get the milliseconds since the start. */
  private void poll(long periodMillis, long waitedMillis, LongPredicate isDue, LongConsumer step) {
    if (isDue.test(waitedMillis)) {
      step.accept(waitedMillis);
    } else {
      var _ =
          scheduler.schedule(
              periodMillis, () -> poll(periodMillis, waitedMillis + periodMillis, isDue, step));
    }
  }
}
