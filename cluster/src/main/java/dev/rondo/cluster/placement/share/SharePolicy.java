package dev.rondo.cluster.placement.share;

import dev.rondo.cluster.membership.gossip.LeaseShare;
import dev.rondo.cluster.membership.gossip.LeaseShare.Phase;
import java.util.Arrays;

/**
 * Decides on a node's lease share: it grows in steps while the node keeps up, and falls when the
 * node is much slower than its peers. It has no clock, and counts the windows of the {@link
 * DelayProbe}. Not thread-safe.
 */
final class SharePolicy {
  private static final int SECOND = 1000 / DelayProbe.WINDOW_MILLIS;

  /** The multiple of its peers' delay that a node needs to count as slow. */
  private static final int SLOW_FACTOR = 4;

  /** When all nodes become slow, their reports of it arrive within this time. */
  private static final int CONFIRMATION = SECOND + 1;

  /**
   * Nodes recover from a common overload at different moments, so the peers' delay counts for this
   * long.
   */
  private static final int PEER_MEMORY = 10 * SECOND;

  /**
   * The factor by which a congested node's share grows more slowly. It must grow, or a busy cluster
   * could never finish a rolling restart.
   */
  private static final int CONGESTED_SLOWDOWN = 16;

  /** Each shedding doubles the pause before the share grows again. */
  private static final int FIRST_PAUSE = 10 * SECOND;

  private static final int MAX_PAUSE = 640 * SECOND;

  /** After this time a node that is not warm counts as slow, and delays no other node's stop. */
  private static final int MAX_WARM_UP = 180 * SECOND;

  private final ShareSettings settings;
  private final int[] peerDelays = new int[PEER_MEMORY];
  private Phase phase;
  private double steps;

  // In windows.
  private long now;
  private long upFor;
  private long slowFor;
  private long promptFor;
  private long shedAt = -2L * MAX_PAUSE;
  private long pause;

  /** Whether the share has grown since it was last reduced. */
  private boolean hasGrown = true;

  SharePolicy(ShareSettings settings) {
    this.settings = settings;
    this.phase = settings.firstShare().phase();
    this.steps = settings.firstShare().steps();
  }

  LeaseShare share() {
    return new LeaseShare(phase, (int) steps);
  }

  /** No other node is better suited, so this one accepts all its slots. */
  void fill() {
    grow(LeaseShare.STEPS);
  }

  /** One step of a graceful shutdown, which takes eight. */
  void drain() {
    phase = Phase.STOPPING;
    steps = Math.max(0, steps - LeaseShare.STEPS / 8.0);
  }

  /**
   * A window has ended.
   *
   * @param isUp whether this node can hold leases, so that its delay shows how it copes with them
   * @param peerMillis the usual delay of the nodes that could take its leases
   */
  void windowEnded(boolean isUp, Delay delay, int peerMillis) {
    peerDelays[(int) (++now % PEER_MEMORY)] = peerMillis;
    int limitMillis =
        Math.max(
            settings.slowMillis(), SLOW_FACTOR * Arrays.stream(peerDelays).max().orElseThrow());
    slowFor = settings.slowMillis() > 0 && delay.usualMillis() >= limitMillis ? slowFor + 1 : 0;
    promptFor = delay.latestMillis() < Delay.CONGESTED_MILLIS ? promptFor + 1 : 0;
    upFor += isUp || upFor > 0 ? 1 : 0;
    if (phase == Phase.WARMING_UP && upFor >= MAX_WARM_UP) {
      phase = Phase.SLOW;
    }

    if (slowFor >= CONFIRMATION && delay.latestMillis() >= limitMillis) {
      shed();
    } else if (isUp && slowFor == 0 && now - shedAt > pause) {
      double fastest =
          (double) LeaseShare.STEPS
              * DelayProbe.WINDOW_MILLIS
              / Math.max(DelayProbe.WINDOW_MILLIS, settings.warmUpMillis());
      boolean isPrompt = promptFor >= SECOND && delay.usualMillis() < Delay.CONGESTED_MILLIS;
      // a node with few leases is prompt for that very reason, so its first steps are small
      grow(isPrompt ? Math.min(fastest, Math.max(1, steps / 2)) : fastest / CONGESTED_SLOWDOWN);
    }
  }

  private void shed() {
    if (phase == Phase.WARMING_UP) {
      steps = Math.floor(steps / 2);
      return;
    }
    // Moving leases is work, too. With a part of them left, a slow node would fall further behind.
    steps = 0;
    if (hasGrown) {
      pause = now - shedAt >= 2L * MAX_PAUSE ? FIRST_PAUSE : Math.min(2 * pause, MAX_PAUSE);
    }
    phase = Phase.SLOW;
    hasGrown = false;
    shedAt = now;
  }

  private void grow(double by) {
    hasGrown = true;
    steps = Math.min(LeaseShare.STEPS, steps + by);
    if (steps == LeaseShare.STEPS) {
      phase = Phase.FULL;
    }
  }
}
