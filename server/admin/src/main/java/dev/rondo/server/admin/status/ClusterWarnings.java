package dev.rondo.server.admin.status;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.server.command.cluster.ClusterReport;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.FailoverSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the states of a cluster's node that only an operator can end, for as long as they last. */
public final class ClusterWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterWarnings.class);

  private static final int CHECK_MILLIS = 2_000;

  /**
   * A state is logged at its second check: after a start, gossip needs a moment to name all nodes.
   */
  private static final int FIRST_LOGGED_CHECK = 2;

  private static final int CHECKS_PER_HOUR = 3_600_000 / CHECK_MILLIS;

  private final Config config;

  private final Supplier<List<String>> outdatedUsers;
  private final Supplier<ClusterReport> report;
  private final Supplier<@Nullable Topology> topologies;
  private final Scheduler scheduler;

  /** For each present warning, how many checks in a row have found it. */
  private final Map<String, Long> checks = new HashMap<>();

  public ClusterWarnings(
      Config config,
      Supplier<List<String>> outdatedUsers,
      Supplier<ClusterReport> report,
      Supplier<@Nullable Topology> topologies,
      Scheduler scheduler) {
    this.topologies = topologies;
    this.config = config;

    this.outdatedUsers = outdatedUsers;
    this.report = report;
    this.scheduler = scheduler;
  }

  /** Checks regularly, on the scheduler's thread. */
  public void start() {
    var _ = scheduler.schedule(CHECK_MILLIS, this::check);
  }

  private void check() {
    start();
    List<String> warnings =
        Stream.of(outdatedCredentials(), missingReplacement(), handoffToOtherPort())
            .flatMap(Optional::stream)
            .toList();
    checks.keySet().retainAll(warnings);
    for (String warning : warnings) {
      if (checks.merge(warning, 1L, Long::sum) % CHECKS_PER_HOUR == FIRST_LOGGED_CHECK) {
        LOG.warn("{}", warning);
      }
    }
  }

  private Optional<String> outdatedCredentials() {
    List<String> names = outdatedUsers.get();
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "this node's configuration of the users %s is not in effect, because the cluster's last change wins. Update the file or variable, or enforce it with ACL LOAD, ACL SETUSER, ACL DELUSER or rondo config set requirepass"
                .formatted(names));
  }

  /** redis-py takes only the host from MOVING. */
  public static Optional<String> handoffToOtherPort(
      String handoff, int ownPort, IntStream memberPorts) {
    if (handoff.isEmpty()) {
      return Optional.empty();
    }
    IntStream named =
        handoff.equals(FailoverSettings.OTHER_NODE)
            ? memberPorts
            : IntStream.of(NodeAddress.parse(handoff).port());
    return named.allMatch(port -> port == ownPort)
        ? Optional.empty()
        : Optional.of(
            "handoff-address names another port than %d. redis-py ignores the port in MOVING, and keeps the one that it connected to"
                .formatted(ownPort));
  }

  private Optional<String> handoffToOtherPort() {
    String handoff = config.get(FailoverSettings.HANDOFF_ADDRESS);
    ClusterReport now = report.get();
    ClusterReport.KnownNode self = now.node(now.self());
    return self == null
        ? Optional.empty()
        : handoffToOtherPort(
            handoff,
            self.member().clientAddress().port(),
            now.present().stream().mapToInt(node -> node.member().clientAddress().port()));
  }

  private Optional<String> missingReplacement() {
    ClusterReport now = report.get();
    return now.mayReplace(now.self())
        .filter(_ -> !isReplacing(now.self()))
        .map(lost ->
            "this node holds no data, and cannot join while node %s is down. If that node is lost, run: rondo replace %s %s"
                .formatted(lost, lost, now.self()));
  }

  /** Whether this node is already taking the place of a lost one. */
  private boolean isReplacing(NodeId self) {
    Topology topology = topologies.get();
    Plan plan = topology == null ? null : topology.plan();
    return plan != null && plan.kind() == Plan.Kind.REPLACE && plan.other().contains(self);
  }
}
