package dev.rondo.server.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.placement.ringchange.RingAdmin;
import dev.rondo.server.admin.autopilot.MissingPods;
import dev.rondo.server.admin.autopilot.Pods;
import dev.rondo.server.admin.autopilot.Replacements;
import dev.rondo.server.admin.autopilot.StatefulSet;
import dev.rondo.server.admin.autopilot.StopRequest;
import dev.rondo.server.admin.clustermetadata.NodeMetadata;
import dev.rondo.server.admin.doctor.Layout;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.FailoverSettings;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.process.Threads;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the autopilot and maintains the cluster metadata, on a thread that may wait for the disk and
 * for Kubernetes.
 */
final class NodeAutopilot {
  private static final Logger LOG = LoggerFactory.getLogger(NodeAutopilot.class);

  private static final int TICK_MILLIS = 1000;
  private static final int HISTORY_MILLIS = 15_000;
  private static final int API_PROBE_MILLIS = 15_000;

  private final NodeParts parts;
  private final Config config;
  private final NodeDoctor doctor;
  private final AtomicBoolean isAboutToStop;
  private final @Nullable Pods pods;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "rondo-autopilot"));

  /**
   * @param isAboutToStop see {@link StopRequest}
   */
  NodeAutopilot(NodeParts parts, NodeDoctor doctor, AtomicBoolean isAboutToStop)
      throws IOException {
    this.parts = parts;
    this.config = parts.base().config();
    this.doctor = doctor;
    this.isAboutToStop = isAboutToStop;
    this.pods =
        config.get(ClusterSettings.STATEFUL_SET)
            ? StatefulSet.ofPod(config.get(ClusterSettings.NODE_NAME), System.getenv())
            : null;
  }

  void start() {
    parts.base().resources().add(parts.nodeMetadata(), NodeMetadata::stop);
    parts.base().resources().add(thread, Threads::await);
    Consumer<Layout> tick = parts.nodeMetadata()::tick;
    RingAdmin admin = parts.others().admin();
    if (admin != null) {
      BiConsumer<NodeId, NodeId> replace =
          (lost, fresh) -> {
            doctor.requireNoDoubts(lost); // the lost node may return, so an operator decides
            admin.replace(lost, fresh);
          };
      tick = tick.andThen(new Replacements(replace, admin::forget)::tick);
      parts
          .base()
          .replica()
          .doubts()
          .whenUnproven(group ->
              thread.execute(() ->
                  report(
                      "Kept %d transactions that may have taken effect in part, such as %s"
                          .formatted(group.size(), group.getFirst()))));
    }
    if (pods != null) {
      Pods set = pods;
      every(API_PROBE_MILLIS, _ -> doctor.pod().probe(set));
      tick =
          tick.andThen(
              new MissingPods(pods, config.get(ClusterSettings.REPLICAS), this::report)::tick);
    }
    every(TICK_MILLIS, tick);
    if (config.get(MonitoringSettings.ADMIN_PORT) + config.get(MonitoringSettings.CONSOLE_TLS_PORT)
        > 0) {
      every(HISTORY_MILLIS, doctor.histories()::refresh);
    }
  }

  private void every(int millis, Consumer<Layout> task) {
    var _ =
        thread.scheduleWithFixedDelay(
            () -> Housekeeping.runSafely(() -> task.accept(doctor.doctor().layout())),
            0,
            millis,
            TimeUnit.MILLISECONDS);
  }

  private void report(String event) {
    LOG.info("{}", event);
    parts.nodeMetadata().events().add(event);
  }

  /**
   * Returns when this node may stop, when it is stopping anyway, or after {@code
   * shutdown-wait-time}.
   */
  void awaitTurnToStop() throws InterruptedException {
    RingAdmin admin = parts.others().admin();
    if (admin == null) {
      return;
    }
    doctor.pod().terminating();
    Layout.Node self = doctor.doctor().layout().own();
    StopRequest request =
        new StopRequest(
            doctor::freshSurvey,
            isAboutToStop,
            () -> admin.leave(self.id(), doctor.headroom(true)),
            pods,
            config.get(ClusterSettings.REPLICAS));
    request.await(
        TimeUnit.SECONDS.toNanos(config.get(FailoverSettings.SHUTDOWN_WAIT_TIME)),
        thread,
        reason -> report(self.label() + " waits to stop. " + reason));
  }
}
