package dev.rondo.server.admin.doctor;

import static dev.rondo.server.admin.doctor.Words.duration;

import dev.rondo.cluster.placement.ringchange.ClusterAdmission;
import dev.rondo.server.admin.doctor.Layout.Node;
import dev.rondo.server.admin.doctor.Layout.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The findings that come from comparing the nodes, or that usually concern all of them. */
final class ClusterChecks {
  private static final Duration STUCK_AFTER = Duration.ofMinutes(5);

  /** Below 5,000 commands per second, forwarding costs too little CPU time to matter. */
  private static final long BUSY_COMMANDS_PER_MINUTE = 300_000;

  private static final int MANY_FORWARDED_PERCENT = 25;
  private static final String BACKUP_REMEDY =
      "Set backup-dir, and run this more often than sessions expire:";

  private final Survey survey;
  private final Map<Node, Facts> answers;
  private final Consumer<Finding> findings;

  private ClusterChecks(Survey survey, Consumer<Finding> findings) {
    this.survey = survey;
    this.answers = survey.answers();
    this.findings = findings;
  }

  static void run(Survey survey, boolean showsWho, Consumer<Finding> findings) {
    ClusterChecks checks = new ClusterChecks(survey, findings);
    Optional.ofNullable(survey.layout().change()).ifPresent(checks::change);
    checks.bootstrap();
    checks.settings();
    checks.secrets();
    checks.credentials(showsWho);
    checks.bus();
    checks.backups();
    checks.versions();
    checks.databases();
    checks.forwarding();
    checks.directPort();
  }

  private void change(Layout.Change change) {
    List<Node> missing =
        survey.layout().nodes().stream()
            .filter(node -> node.state() == State.DOWN && change.participants().contains(node.id()))
            .toList();
    long stillMillis =
        answers.values().stream()
            .mapToLong(facts -> facts.move() == null ? 0 : facts.move().stillMillis())
            .min()
            .orElse(0);
    String subject = "The change of the ring (%s)".formatted(change.kind());
    if (!missing.isEmpty()) {
      String text =
          "%s waits for %s."
              .formatted(subject, Words.list(missing.stream().map(Node::label).toList()));
      boolean forgets = !change.participants().containsAll(change.subjects());
      findings.accept(
          forgets
              ? Check.RING_CHANGE_STUCK.found(
                  text,
                  "Start the nodes that are down. If their data is lost, too, forget them:",
                  missing.stream()
                      .filter(node -> !survey.layout().isInLostDataCentre(node))
                      .map(node -> "rondo forget " + node.id())
                      .findFirst()
                      .orElse("rondo forget ID"))
              : Check.RING_CHANGE_STUCK.found(
                  text, "Start the nodes that are down, or cancel the change:", "rondo cancel"));
    } else if (stillMillis > STUCK_AFTER.toMillis()) {
      findings.accept(
          Check.RING_CHANGE_STUCK.found(
              "%s has made no progress for %s.".formatted(subject, duration(stillMillis)),
              "Look for errors in the logs of the nodes, or cancel the change:",
              "rondo cancel"));
    }
  }

  private void bootstrap() {
    Layout layout = survey.layout();
    if (!layout.strangers().isEmpty()) {
      findings.accept(
          Check.FOREIGN_NODE.found(
              "Nodes of another cluster are refused: %s.".formatted(Words.list(layout.strangers())),
              ClusterAdmission.REMEDY + ":",
              "rondo merge ID"));
    }
    for (Layout.Node node : layout.nodes()) {
      if (!node.canBeAsked() && layout.donors().contains(node.id())) {
        findings.accept(
            Check.HANDOVER_STUCK.found(
                "%s went down while it handed over its keys, so requests for unknown keys fail."
                    .formatted(node.label()),
                "Start it, or give up its remaining keys:",
                "rondo forget " + (layout.isInLostDataCentre(node) ? "ID" : node.id())));
      }
    }
    if (layout.isProvisional()) {
      findings.accept(
          Check.CLUSTER_PROVISIONAL.found(
              "The cluster is provisional, and serves no keys: it was bootstrapped without a majority of its seeds.",
              "Start the other seeds, or repair the network to them. To see the members, run:",
              "rondo nodes"));
    }
  }

  private void settings() {
    Map<String, Map<String, List<String>>> nodesByValue = new TreeMap<>();
    answers.forEach((node, facts) ->
        facts
            .settings()
            .forEach((setting, value) ->
                nodesByValue
                    .computeIfAbsent(setting, _ -> new TreeMap<>())
                    .computeIfAbsent(value, _ -> new ArrayList<>())
                    .add(node.label())));
    nodesByValue.forEach((setting, values) -> {
      if (values.size() > 1) {
        String which =
            values.entrySet().stream()
                .map(
                    value -> "\"%s\" on %s".formatted(value.getKey(), Words.list(value.getValue())))
                .collect(Collectors.joining("; "));
        findings.accept(
            Check.SETTINGS_DIFFER.found(
                "%s is %s.".formatted(setting, which),
                "Give all nodes the same value, in their config files too.",
                ""));
      }
    });
  }

  private void secrets() {
    Map<String, List<String>> groups = new LinkedHashMap<>();
    answers.forEach((node, facts) ->
        Optional.ofNullable(facts.secrets())
            .ifPresent(
                hash -> groups.computeIfAbsent(hash, _ -> new ArrayList<>()).add(node.label())));
    if (groups.size() > 1) {
      findings.accept(
          Check.USERS_DIFFER.found(
              "The passwords or users of %s."
                  .formatted(
                      groups.values().stream()
                          .map(Words::list)
                          .collect(Collectors.joining(" differ from those of "))),
              "Some nodes refuse clients that others admit. ACL SETUSER changes a user on all nodes, and this sets one password:",
              "rondo config set requirepass NEW-PASSWORD"));
    }
  }

  private void credentials(boolean showsWho) {
    List<String> users =
        answers.values().stream()
            .flatMap(facts -> Stream.ofNullable(facts.outdatedUsers()))
            .flatMap(List::stream)
            .distinct()
            .sorted()
            .toList();
    nodesWhere(facts -> facts.outdatedUsers() != null)
        .ifPresent(nodes ->
            findings.accept(
                Check.CREDENTIALS_OUTDATED.found(
                    "The configuration of %s is not in effect for %s."
                        .formatted(
                            nodes,
                            showsWho
                                ? "these users: " + Words.list(users)
                                : Words.count(users.size(), "user")),
                    "The cluster's last change wins. Update the file or Secret before the next restart, or enforce it with ACL LOAD or rondo config set requirepass.",
                    "")));
  }

  private void bus() {
    nodesWhere(facts -> facts.hasLoneSeed() != null && survey.layout().nodes().size() > 1)
        .ifPresent(nodes ->
            findings.accept(
                Check.BOOTSTRAP_WITHOUT_QUORUM.found(
                    "With the settings of %s, a seed that loses its disk may serve an empty cluster."
                        .formatted(nodes),
                    "Give all nodes the same three seeds, and remove cluster-bootstrap-quorum no.",
                    "")));
    nodesWhere(facts -> facts.hasPreviousSecret() != null)
        .ifPresent(nodes ->
            findings.accept(
                Check.PREVIOUS_SECRET_VALID.found(
                    "The previous cluster secret is still valid on %s.".formatted(nodes),
                    "When all nodes have the new cluster-secret, restart each without cluster-previous-secret.",
                    "")));
  }

  private void backups() {
    String command = "rondo backup --keep 7";
    nodesWhere(facts -> facts.backupMillis() == null)
        .ifPresent(nodes ->
            findings.accept(
                Check.BACKUP_MISSING.found(
                    "There is no backup of %s.".formatted(nodes), BACKUP_REMEDY, command)));
    long oldest = answers.values().stream().mapToLong(this::backupAgeMillis).max().orElse(0);
    nodesWhere(facts -> backupAgeMillis(facts) > facts.backupMaxAgeMillis())
        .ifPresent(nodes ->
            findings.accept(
                Check.BACKUP_OLD.found(
                    "The last backup of %s is %s old.".formatted(nodes, duration(oldest)),
                    "Find out why the scheduled backup fails, and run:",
                    command)));
    nodesWhere(facts -> facts.lacksRecipients() != null)
        .ifPresent(nodes ->
            findings.accept(
                Check.BACKUP_UNENCRYPTED.found(
                    "backup-recipients is not set on %s, so backups to the object store are not encrypted, and fail in a new location."
                        .formatted(nodes),
                    "Set it to a public key of age, or to none for backups without encryption.",
                    "")));
  }

  private long backupAgeMillis(Facts facts) {
    return facts.backupMillis() == null ? 0 : survey.nowMillis() - facts.backupMillis();
  }

  private void versions() {
    List<String> older =
        survey.layout().nodes().stream()
            .filter(node -> !node.isUpgraded())
            .map(Node::label)
            .toList();
    if (!older.isEmpty()) {
      findings.accept(
          Check.OLDER_VERSION.found(
              "An older version runs on %s.".formatted(Words.list(older)),
              "Upgrade one node at a time. Before each, run:",
              "rondo doctor --may-stop NODE --wait"));
    } else if (survey.layout().isUpgrading()) {
      findings.accept(
          Check.OLDER_VERSION.found(
              "The upgrade is not complete.",
              "It completes when all nodes are up and the ring does not change. To see them, run:",
              "rondo status"));
    }
  }

  private void databases() {
    boolean showsCluster =
        answers.values().stream()
            .anyMatch(facts ->
                facts.leases() != null
                    && "no".equals(facts.settings().get("cluster-as-one-server")));
    if (showsCluster && answers.values().stream().anyMatch(Facts::usesOtherDatabases)) {
      findings.accept(
          Check.DATABASES_HIDDEN.found(
              "There are keys outside database 0, but clients that detect a cluster use only database 0.",
              "Give the direct port to cluster clients. Then set cluster-as-one-server yes.",
              ""));
    }
  }

  private void directPort() {
    nodesWhere(facts -> facts.leases() != null && facts.leases().hasShownOneMaster() != null)
        .ifPresent(nodes ->
            findings.accept(
                Check.DIRECT_PORT_UNUSED.found(
                    "Cluster clients connect to the client port of %s, and so send all their commands to one node."
                        .formatted(nodes),
                    "Give these clients the direct port, which CONFIG GET direct-port shows.",
                    "")));
  }

  private void forwarding() {
    List<Facts.Forwarding> ofNodes =
        answers.keySet().stream().flatMap(node -> survey.forwardingOf(node).stream()).toList();
    Facts.Forwarding all =
        new Facts.Forwarding(
            ofNodes.stream().mapToLong(Facts.Forwarding::commands).sum(),
            ofNodes.stream().mapToLong(Facts.Forwarding::forwarded).sum());
    if (all.commands() >= BUSY_COMMANDS_PER_MINUTE && all.percent() >= MANY_FORWARDED_PERCENT) {
      findings.accept(
          Check.COMMANDS_FORWARDED.found(
              "In the last minute, %d%% of the commands were forwarded to another node."
                  .formatted(all.percent()),
              "Forwarding costs CPU time and latency. To avoid it, use cluster clients on the direct port.",
              ""));
    }
  }

  /** Names the nodes that meet a condition; empty for none. */
  private Optional<String> nodesWhere(Predicate<Facts> condition) {
    List<String> names =
        answers.entrySet().stream()
            .filter(answer -> condition.test(answer.getValue()))
            .map(answer -> answer.getKey().label())
            .toList();
    if (names.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        names.size() > 1 && names.size() == answers.size() ? "any node" : Words.list(names));
  }
}
