package dev.rondo.server.admin.autopilot;

import dev.rondo.server.admin.doctor.Facts;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the doctor and the other nodes learn about this node's pod. Thread-safe, with one thread
 * that probes.
 */
public final class PodState {
  private static final Logger LOG = LoggerFactory.getLogger(PodState.class);

  /** An API server that restarts fails fewer probes in a row. */
  static final int PATIENCE = 3;

  private volatile boolean isTerminating;
  private volatile @Nullable String apiError;
  private long failures;

  /** Reads the StatefulSet, so that a fault shows before a shutdown depends on the answer. */
  public void probe(Pods pods) {
    try {
      var _ = pods.wanted();
      failures = 0;
      apiError = null;
    } catch (IOException e) {
      if (++failures == PATIENCE) {
        LOG.warn("event=kubernetes-unreachable the StatefulSet cannot be read: {}", e.toString());
      }
      if (failures >= PATIENCE) {
        apiError = Objects.requireNonNullElse(e.getMessage(), e.getClass().getSimpleName());
      }
    }
  }

  /** Notes that the node has received SIGTERM. */
  public void terminating() {
    isTerminating = true;
  }

  public Facts.Pod facts() {
    return new Facts.Pod(isTerminating, apiError);
  }
}
