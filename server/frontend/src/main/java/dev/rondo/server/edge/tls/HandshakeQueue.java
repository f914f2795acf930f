package dev.rondo.server.edge.tls;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Lets the handshakes of one event loop take turns, so that the loop serves its connected clients
 * while thousands of others reconnect. A turn runs a few steps. The next turn begins when the
 * signing thread has done the work of these steps.
 *
 * <p>A connection has at most one step in the queue, so {@code maxclients} bounds it. Used on its
 * event loop only.
 */
final class HandshakeQueue {
  /** A step takes the event loop about 0.1 ms. */
  static final int STEPS_PER_TURN = 8;

  private final Executor loop;
  private final Executor signer;
  private final Set<Runnable> firstSteps = new LinkedHashSet<>();
  private final Set<Runnable> laterSteps = new LinkedHashSet<>();
  private boolean isTurnScheduled;

  /**
   * @param signer signs and verifies for the handshakes, one task after the other
   */
  HandshakeQueue(Executor loop, Executor signer) {
    this.loop = loop;
    this.signer = signer;
  }

  /**
   * Queues a step unless it is queued already.
   *
   * @param hasBegun whether its handshake had a turn before. Such steps go first: otherwise no
   *     handshake would end before all have begun
   */
  void add(Runnable step, boolean hasBegun) {
    (hasBegun ? laterSteps : firstSteps).add(step);
    scheduleTurn();
  }

  void remove(Runnable step) {
    firstSteps.remove(step);
    laterSteps.remove(step);
  }

  private boolean isEmpty() {
    return firstSteps.isEmpty() && laterSteps.isEmpty();
  }

  private void scheduleTurn() {
    if (!isTurnScheduled && !isEmpty()) {
      isTurnScheduled = true;
      signer.execute(() -> loop.execute(this::turn));
    }
  }

  private void turn() {
    List<Runnable> steps =
        Stream.concat(laterSteps.stream(), firstSteps.stream()).limit(STEPS_PER_TURN).toList();
    steps.forEach(this::remove);
    steps.forEach(Runnable::run);
    isTurnScheduled = false;
    scheduleTurn();
  }
}
