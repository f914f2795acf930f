package dev.rondo.server.tools.cli;

import dev.rondo.server.admin.doctor.Finding;
import dev.rondo.server.admin.doctor.Severity;
import dev.rondo.server.admin.doctor.Verdict;
import dev.rondo.server.json.Json;
import dev.rondo.server.json.JsonReader;
import dev.rondo.server.redis.reply.ServerErrorException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code rondo doctor}: prints the verdict, or whether one node may be stopped. */
@Command(
    name = "doctor",
    description = {
      "Checks the health of the cluster, and explains how to fix each problem.",
      "The first line says whether the cluster can tolerate the failure of one more node."
    },
    sortOptions = false,
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
      "0:There are no findings other than advice. With --may-stop: the node may be stopped.",
      "1:There is no verdict: the request to the node failed, or NODE is unknown.",
      "2:The command line is invalid.",
      "3:There are warnings. With --may-stop: the node must not be stopped.",
      "4:There are critical findings."
    })
final class DoctorCommand implements Callable<Integer> {
  private static final int WARNING = 3;
  private static final int CRITICAL = 4;
  private static final Duration POLL = Duration.ofMillis(500);
  private static final List<String> COLUMNS =
      List.of("address", "id", "data-centre", "rack", "state", "may-stop");

  @Mixin private NodeOptions node = new NodeOptions();

  @Option(
      names = "--may-stop",
      paramLabel = "NODE",
      description =
          "Checks only whether NODE can be stopped safely. NODE is a name, an id, an"
              + " address, or 'self' for the node that receives the request.")
  private @Nullable String stopping;

  @Option(names = "--wait", description = "Repeats the check until the exit status is 0.")
  private boolean waits;

  @Option(
      names = "--patience",
      paramLabel = "SECONDS",
      defaultValue = "3600",
      description = "Time limit for --wait. Default: ${DEFAULT-VALUE}")
  private long patienceSeconds;

  @Option(names = "--json", description = "Prints the result as one line of JSON.")
  private boolean json;

  @Spec private CommandSpec spec = CommandSpec.create();

  private String lastReason = "";

  /**
   * @param reason one line, for the time of waiting
   */
  private record Outcome(int exitStatus, String reason, Record fields, List<String> lines) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    long began = System.nanoTime();
    while (true) {
      boolean isLast =
          !waits || System.nanoTime() - began >= TimeUnit.SECONDS.toNanos(patienceSeconds);
      Optional<Verdict> verdict = ask(isLast);
      if (verdict.isPresent()) {
        Outcome outcome =
            stopping == null ? ofCluster(verdict.get()) : ofNode(verdict.get(), stopping);
        if (outcome.exitStatus() == 0 || isLast) {
          (json ? List.of(Json.of(outcome.fields())) : outcome.lines())
              .forEach(spec.commandLine().getOut()::println);
          return outcome.exitStatus();
        }
        waiting(outcome.reason());
      }
      RondoCli.sleeperOf(spec).sleep(POLL);
    }
  }

  /** Empty if the node does not answer, and may be starting. */
  private Optional<Verdict> ask(boolean isLast) throws IOException, InterruptedException {
    String answer;
    try {
      answer = node.ask(List.of(List.of("DOCTOR", "VERDICT"))).getFirst().toString();
    } catch (IOException e) {
      if (isLast || (e instanceof ServerErrorException error && !error.isTransient())) {
        throw e;
      }
      waiting(String.valueOf(e.getMessage()));
      return Optional.empty();
    }
    try {
      return Optional.of(JsonReader.read(answer, Verdict.class));
    } catch (IllegalArgumentException e) {
      throw new IOException(node.address() + ": " + e.getMessage(), e);
    }
  }

  private void waiting(String reason) {
    if (!reason.equals(lastReason)) {
      lastReason = reason;
      spec.commandLine().getErr().println("waiting: " + reason);
    }
  }

  private Outcome ofCluster(Verdict verdict) {
    List<String> lines = new ArrayList<>(List.of(verdict.summary()));
    verdict.findings().forEach(finding -> describe(finding, lines));
    lines.add("");
    List<String> columns = new ArrayList<>(COLUMNS);
    if (verdict.nodes().stream().anyMatch(each -> each.name() != null)) {
      columns.add("name");
    }
    if (verdict.nodes().stream().anyMatch(each -> each.forwardedPercent() != null)) {
      columns.add("forwarded");
    }
    lines.addAll(TextTable.of(columns, verdict.nodes().stream().map(DoctorCommand::row).toList()));
    int exitStatus =
        switch (verdict.status()) {
          case OK -> 0;
          case WARNING -> WARNING;
          case CRITICAL -> CRITICAL;
        };
    return new Outcome(
        exitStatus, exitStatus == 0 ? "" : verdict.findings().getFirst().text(), verdict, lines);
  }

  private Outcome ofNode(Verdict verdict, String name) throws IOException {
    Optional<Verdict.OfNode> found = NodeName.find(name, verdict);
    if (found.isEmpty()) {
      String unknown =
          "there is no node %s, only %s"
              .formatted(name, verdict.nodes().stream().map(Verdict.OfNode::address).toList());
      // a node that has just started may not know all addresses yet
      if (verdict.status() != Verdict.Status.CRITICAL
          && verdict.nodes().stream().noneMatch(each -> each.address().equals(each.id()))) {
        throw new IOException(unknown);
      }
      return new Outcome(1, unknown, verdict, List.of(unknown));
    }
    Verdict.OfNode one = found.get();
    String answer =
        "%s %s be stopped. %s"
            .formatted(one.label(), one.mayStop() ? "may" : "may not", one.reason());
    List<String> lines = new ArrayList<>(List.of(answer));
    verdict.findings().stream()
        .filter(finding -> !one.mayStop() && finding.severity() != Severity.ADVICE)
        .forEach(finding -> describe(finding, lines));
    return new Outcome(one.mayStop() ? 0 : WARNING, answer, one, lines);
  }

  private void describe(Finding finding, List<String> lines) {
    lines.add("");
    lines.add(
        "%s (%s): %s".formatted(Json.name(finding.severity()), finding.finding(), finding.text()));
    lines.add("  " + finding.remedy());
    if (!finding.command().isEmpty()) {
      lines.add("    " + NodeOptions.addressed(finding.command(), spec));
    }
  }

  private static Map<String, Object> row(Verdict.OfNode node) {
    return Map.of(
        "address",
        node.address(),
        "id",
        node.id(),
        "data-centre",
        node.dataCentre(),
        "rack",
        node.rack(),
        "state",
        Json.name(node.state()),
        "may-stop",
        node.mayStop() ? "yes" : "no",
        "name",
        Objects.requireNonNullElse(node.name(), ""),
        "forwarded",
        node.forwardedPercent() == null ? "" : node.forwardedPercent() + "%");
  }
}
