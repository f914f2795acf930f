package dev.rondo.server.admin.doctor;

import dev.rondo.server.admin.doctor.Layout.Node;
import dev.rondo.server.admin.doctor.Layout.State;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The requirements of a production setup that a program can check. */
final class SetupChecks {
  private final Layout layout;
  private final Consumer<Finding> findings;

  private SetupChecks(Layout layout, Consumer<Finding> findings) {
    this.layout = layout;
    this.findings = findings;
  }

  static void run(Survey survey, Consumer<Finding> findings) {
    List<Check> flaws = survey.setupFlaws();
    if (flaws == null) {
      return;
    }
    SetupChecks checks = new SetupChecks(survey.layout(), findings);
    checks.together("host", node -> node.address().replaceFirst(":\\d+$", ""));
    checks.together(
        "rack", node -> node.rack().isEmpty() ? "" : node.dataCentre() + " " + node.rack());
    checks.names();
    flaws.forEach(checks::own);
  }

  /**
   * @param placeOf empty if it is unknown
   */
  private void together(String kind, Function<Node, String> placeOf) {
    Quorums quorums = new Quorums(layout);
    for (List<Node> group : groups(layout.ringNodes(), placeOf)) {
      if (group.size() > 1
          && !placeOf.apply(group.getFirst()).isEmpty()
          && quorums.slotsLost(layout.ids(node -> !group.contains(node)), 0) > 0) {
        findings.accept(
            Check.REPLICAS_TOGETHER.found(
                "%s have the same %s, and slots lose their quorum if it fails."
                    .formatted(labels(group), kind),
                "Spread the nodes of each data centre over at least three %ss.".formatted(kind),
                ""));
      }
    }
  }

  /** A node that is down may share its name with its replacement. */
  private void names() {
    List<Node> live = layout.nodes().stream().filter(node -> node.state() != State.DOWN).toList();
    for (List<Node> group : groups(live, Node::name)) {
      boolean isUnnamed = group.getFirst().name().isEmpty();
      if (isUnnamed ? layout.nodes().size() > 1 : group.size() > 1) {
        findings.accept(
            Check.NODE_NAME_MISSING.found(
                "There is no unique node-name on %s."
                    .formatted(Words.list(group.stream().map(Node::address).toList())),
                "Give each node its own, so that it is replaced automatically if it loses its disk.",
                ""));
      }
    }
  }

  private static Collection<List<Node>> groups(List<Node> nodes, Function<Node, String> key) {
    return nodes.stream()
        .collect(Collectors.groupingBy(key, TreeMap::new, Collectors.toList()))
        .values();
  }

  private static String labels(List<Node> nodes) {
    return Words.list(nodes.stream().map(Node::label).toList());
  }

  private void own(Check flaw) {
    switch (flaw) {
      case DATA_NOT_PERSISTENT ->
          found(flaw, "keeps its data in memory or in a container.", "Put dir on a volume.");
      case BACKUP_ON_DATA_DISK ->
          found(
              flaw,
              "writes its backups to the file system of its data.",
              "Set backup-dir to S3 or to another disk.");
      case PASSWORD_MISSING ->
          found(flaw, "serves other machines without a password.", "Set requirepass.");
      case USERS_UNRESTRICTED ->
          found(
              flaw,
              "has only users that may run every command, such as FLUSHALL.",
              "Give each application an ACL user without @admin and @dangerous.");
      case SECRET_ON_COMMAND_LINE ->
          found(
              flaw,
              "has a secret on its command line, which other users of the machine can read.",
              "Move the secret to the config file or to an environment variable.");
      case BUS_UNENCRYPTED ->
          found(
              flaw,
              "has TLS for clients, but does not require it between nodes.",
              "Restart each node with tls-cluster optional, and then each with tls-cluster yes.");
      case MEMORY_OVERCOMMITTED ->
          found(
              flaw,
              "leaves less than an eighth of the memory to the operating system.",
              "Lower node-memory, or add memory.");
      case OPEN_FILES_LOW ->
          found(
              flaw,
              "has a limit of open files that restricts maxclients.",
              "Raise the limit with ulimit -n or LimitNOFILE, or lower maxclients.");
      case METRICS_OFF ->
          found(flaw, "serves no metrics and no health probes.", "Set admin-port and admin-bind.");
      default -> throw new IllegalArgumentException(flaw + " is no flaw of a setup");
    }
  }

  private void found(Check flaw, String predicate, String remedy) {
    findings.accept(flaw.found(layout.own().label() + " " + predicate, remedy, ""));
  }
}
