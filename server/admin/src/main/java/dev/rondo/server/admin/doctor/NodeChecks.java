package dev.rondo.server.admin.doctor;

import static dev.rondo.server.admin.doctor.Words.bytes;
import static dev.rondo.server.admin.doctor.Words.count;
import static dev.rondo.server.admin.doctor.Words.duration;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.LeaseShare;
import dev.rondo.cluster.placement.share.Delay;
import dev.rondo.cluster.time.ClockComparison;
import dev.rondo.server.admin.doctor.Layout.Node;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The findings that concern a single node. */
final class NodeChecks {
  private static final long MANY_HINTS = 10_000;
  private static final long MANY_HINT_BYTES = 128 << 20;

  /** Fewer reads in a minute say nothing about the caches. */
  private static final long MIN_READS = 1000;

  /** Ten a second. */
  private static final long BUSY_SCRIPT_RUNS = 600;

  private static final int MAX_DISK_READS_PERCENT = 10;
  private static final int NEAR_LIMIT_PERCENT = 90;
  private static final int OVERDUE_INTERVALS = 3;
  private static final Duration CERTIFICATE_NOTICE = Duration.ofDays(14);

  private final Survey survey;
  private final String name;
  private final Consumer<Finding> findings;

  private NodeChecks(Survey survey, Node node, Consumer<Finding> findings) {
    this.survey = survey;
    this.name = node.label();
    this.findings = findings;
  }

  static void run(Survey survey, Node node, Consumer<Finding> findings) {
    NodeChecks checks = new NodeChecks(survey, node, findings);
    checks.state(node);
    checks.clock(node);
    Facts facts = survey.facts().get(node.id());
    if (facts != null) {
      checks.disk(facts.disk(), node.id());
      checks.memory(facts.memory());
      checks.clients(facts);
      Optional.ofNullable(facts.pod()).map(Facts.Pod::apiError).ifPresent(checks::kubernetes);
      survey.leasesOf(node).ifPresent(checks::leases);
      Optional.ofNullable(facts.recovery())
          .ifPresent(its ->
              checks.recovery(
                  its, RegionChecks.of(facts).filter(Facts.Regions::countsInRegion).isPresent()));
      Optional.ofNullable(facts.openTransaction()).ifPresent(checks::transaction);
      Optional.ofNullable(facts.doubts()).ifPresent(checks::doubts);
      Optional.ofNullable(facts.spreadScript()).ifPresent(checks::script);
      facts.hints().forEach(checks::hints);
      checks.background(facts.background());
      Optional.ofNullable(facts.advisedIoThreads()).ifPresent(checks::ioThreads);
      Optional.ofNullable(facts.repair()).ifPresent(checks::repair);
      Optional.ofNullable(facts.certificateExpiresMillis()).ifPresent(checks::certificate);
    }
  }

  private void state(Node node) {
    switch (survey.stateOf(node)) {
      case DOWN -> down(node);
      case SILENT ->
          found(
              Check.NODE_SILENT,
              name + " is connected, but does not answer.",
              "Look at its log and its load. Restart it if it hangs.",
              "");
      case CATCHING_UP -> {
        // otherwise another finding has the reason
        if (survey.isWritable(node) && !survey.isFull(node) && !survey.isRecovering(node)) {
          found(
              Check.NODE_CATCHING_UP,
              name + " is catching up, or is about to stop.",
              "Wait until it has the writes that it missed:",
              "rondo doctor --wait");
        }
      }
      case UP, JOINING -> {}
    }
  }

  private void leases(Facts.Leases leases) {
    String share = "accepts %d%% of its leases".formatted(leases.sharePercent());
    if (leases.phase() == LeaseShare.Phase.WARMING_UP) {
      found(
          Check.NODE_WARMING_UP,
          "%s is warming up, and %s.".formatted(name, share),
          "Wait until it has its full share:",
          "rondo doctor --wait");
    } else if (leases.phase() == LeaseShare.Phase.SLOW
        && leases.delayMillis() < Delay.CONGESTED_MILLIS) {
      found(
          Check.NODE_SLOW,
          "%s was slow, and %s.".formatted(name, share),
          "Its log has the cause. It takes the leases back by itself:",
          "rondo doctor --wait");
    } else if (leases.phase() == LeaseShare.Phase.SLOW) {
      String cause =
          switch (leases.cause()) {
            case CPU -> "CPU time";
            case EVENT_LOOP -> "an event loop";
            case DISK -> "the disk";
          };
      String remedy =
          switch (leases.cause()) {
            case CPU ->
                "Check its CPU limit, other processes on its machine, swapping and garbage collection.";
            case EVENT_LOOP ->
                "Look for slow commands and hot keys with SLOWLOG GET and HOTSPOTS, or raise io-threads.";
            case DISK ->
                "Check the disk's latency and throughput limits, or raise node-memory or read-threads.";
          };
      found(
          Check.NODE_SLOW,
          "%s is slow: work waits %d ms for %s. It %s."
              .formatted(name, leases.delayMillis(), cause, share),
          remedy,
          "");
    }
  }

  private void down(Node node) {
    String text = name + " is down.";
    Layout layout = survey.layout();
    Layout.Change change = layout.change();
    if (change != null
        && !change.participants().contains(node.id())
        && layout.isPlaced(node.id())) {
      String what = change.kind().equals("replace") ? "A replacement" : "Its removal";
      found(
          Check.NODE_DOWN,
          text,
          what + " is in progress. Wait until it ends:",
          "rondo doctor --wait");
      return;
    }
    if (layout.isInLostDataCentre(node)) {
      found(Check.NODE_DOWN, text, "Its whole region is unreachable.", "");
      return;
    }
    if (layout.ranges().stream().noneMatch(range -> range.replicas().contains(node.id()))) {
      found(
          Check.NODE_DOWN,
          text,
          "It holds no slots. Start it again, or remove it:",
          "rondo forget " + node.id());
      return;
    }
    Optional<Node> waiting =
        layout.nodes().stream()
            .filter(other ->
                other.state() == Layout.State.JOINING
                    && other.dataCentre().equals(node.dataCentre()))
            .findFirst();
    if (waiting.isEmpty() && !node.name().isEmpty()) {
      found(
          Check.NODE_DOWN,
          text,
          "Start it again. If its data is lost, start an empty node with the same node-name, which takes its place automatically.",
          "");
      return;
    }
    found(
        Check.NODE_DOWN,
        text,
        waiting
            .map(fresh ->
                "Start it again. If its data is lost, let %s take its place:"
                    .formatted(fresh.label()))
            .orElse("Start it again. If its data is lost, start a new node to take its place:"),
        "rondo replace %s %s"
            .formatted(node.id(), waiting.map(fresh -> fresh.id().toString()).orElse("NEW-ID")));
  }

  private void clock(Node node) {
    long offset = node.clockOffsetMillis();
    if (Math.abs(offset) > ClockComparison.TOLERANCE_MILLIS && node.state() != Layout.State.DOWN) {
      found(
          Check.CLOCK_OFFSET,
          String.format(Locale.ROOT, "The clock of %s is off by %+.1f s.", name, offset / 1000.0),
          "Run NTP on that machine, for example with:",
          "timedatectl set-ntp true");
    }
  }

  private void disk(Facts.Disk disk, NodeId id) {
    String space =
        "%s are free, and min-free-disk is %s."
            .formatted(bytes(disk.freeBytes()), bytes(disk.reservedBytes()));
    String remedy =
        "Enlarge the disk, delete other files, or add a node. This shows what the data needs:";
    long room = disk.freeBytes() - disk.reservedBytes();
    if (disk.isFull()) {
      found(
          Check.DISK_FULL,
          "The disk of %s is full, so it refuses new data: %s".formatted(name, space),
          remedy,
          "rondo plan --help");
    } else if (!disk.isWritable()) {
      found(
          Check.WRITES_REFUSED,
          name + " refuses writes, because its disk has failed or hangs.",
          "Its log has the error. Repair the disk and restart the node, or replace the node:",
          "rondo replace %s NEW-ID".formatted(id));
    } else if (room < Math.max(disk.reservedBytes(), disk.dataBytes() / 4)) {
      found(
          Check.DISK_LOW,
          "The disk of %s is nearly full: %s".formatted(name, space),
          remedy,
          "rondo plan --help");
    }
  }

  private void memory(Facts.Memory memory) {
    if (memory.fullDatabases() != null) {
      found(
          Check.MAXMEMORY_REACHED,
          "%s refuses new data with OOM in %s: a limit is reached, and no key may be evicted."
              .formatted(name, count(memory.fullDatabases(), "database")),
          "Delete keys, choose another maxmemory-policy, or raise the limit on all nodes:",
          "rondo config set maxmemory SIZE");
    } else if (memory.limitBytes() > 0
        && memory.storedBytes() >= memory.limitBytes() / 100.0 * NEAR_LIMIT_PERCENT) {
      found(
          Check.MAXMEMORY_NEAR,
          "%s stores %s, and refuses new data above its maxmemory of %s."
              .formatted(name, bytes(memory.storedBytes()), bytes(memory.limitBytes())),
          "Add a node, or raise the limit on all nodes:",
          "rondo config set maxmemory SIZE");
    }
    long percent = memory.reads() < MIN_READS ? 0 : 100 * memory.diskReads() / memory.reads();
    if (memory.storedBytes() > memory.cacheBytes() && percent >= MAX_DISK_READS_PERCENT) {
      found(
          Check.MEMORY_TOO_SMALL,
          "The data of %s no longer fit its memory: %d %% of its reads wait for the disk. It stores %s, and its caches hold %s."
              .formatted(name, percent, bytes(memory.storedBytes()), bytes(memory.cacheBytes())),
          "Raise node-memory, or add a node. This shows what the data needs:",
          "rondo plan --help");
    }
  }

  private void clients(Facts facts) {
    if (facts.clients() >= facts.maxClients()) {
      found(
          Check.MAXCLIENTS_REACHED,
          "%s refuses new connections, because it has reached its limit of %s."
              .formatted(name, count(facts.maxClients(), "client")),
          "Look for a connection leak in the console's list of clients, or raise the limit:",
          "rondo config set maxclients NUMBER");
    }
  }

  private void kubernetes(String error) {
    found(
        Check.KUBERNETES_UNREACHABLE,
        "%s cannot read its StatefulSet: %s".formatted(name, error),
        "Do not scale down. Check the service account, its role, and the network policies for egress. A restart gives a pod a new token.",
        "");
  }

  private void recovery(Facts.Recovery recovery, boolean countsInRegion) {
    String others =
        recovery.unmerged().stream().map(survey::nameOf).collect(Collectors.joining(", "));
    found(
        Check.NODE_RECOVERING,
        "%s may have lost writes, and %s until it has merged %s."
            .formatted(
                name,
                countsInRegion ? "counts only at the LOCAL levels" : "does not count",
                others.isEmpty() ? "the other replicas" : "the copies of " + others),
        "Start the nodes that are down. If their data is lost, replace or forget them. Then wait:",
        "rondo doctor --wait");
  }

  private void transaction(Facts.OpenTransaction open) {
    found(
        Check.TRANSACTION_OPEN,
        "%s cannot end the transaction %s, which began %d s ago in slot %d: %s."
            .formatted(name, open.id(), open.ageMillis() / 1000, open.ledgerSlot(), open.reason()),
        "Its keys get CLUSTERDOWN until each of its slots has a majority. Start the nodes that are down, and wait:",
        "rondo doctor --wait");
  }

  private void doubts(Facts.Doubts doubts) {
    found(
        Check.TRANSACTION_IN_DOUBT,
        "%s does not know the outcome of %d of its transactions, such as %s. It needs an answer from each of %s."
            .formatted(
                name,
                doubts.count(),
                doubts.first().getFirst(),
                String.join(", ", doubts.replicas().stream().map(survey::nameOf).toList())),
        "The slots of their keys may get CLUSTERDOWN. Start the nodes that are down, and wait:",
        "rondo doctor --wait");
  }

  private void script(Facts.SpreadScript script) {
    if (script.runs() >= BUSY_SCRIPT_RUNS) {
      found(
          Check.SCRIPT_OVER_SLOTS,
          "%s ran the script %s %d times in a minute with keys of several slots."
              .formatted(name, script.name(), script.runs()),
          "A common hash tag in its keys makes it faster; for BullMQ, set the prefix to {bull}.",
          "");
    }
  }

  private void background(Facts.Background background) {
    List<String> starved =
        background.jobs().stream()
            .filter(Facts.JobUsage::isStarved)
            .map(Facts.JobUsage::name)
            .toList();
    if (!starved.isEmpty()) {
      found(
          Check.JOB_STARVED,
          "%s has had almost no CPU time for minutes for this background work: %s."
              .formatted(name, String.join(", ", starved)),
          "The work goes on slowly, so that clients do not wait. Reduce the load, or add CPUs or nodes.",
          "");
    }
  }

  private void ioThreads(long advised) {
    found(
        Check.CPUS_UNUSED,
        name + " has more CPUs than the default number of event loops can use.",
        "Set io-threads %d in its config file, and restart it.".formatted(advised),
        "");
  }

  private void hints(Facts.Hints hints) {
    String target = survey.nameOf(hints.target());
    if (hints.isOverflown()) {
      found(
          Check.HINTS_PILE_UP,
          "%s has dropped hints for %s, which misses these writes.".formatted(name, target),
          "When all nodes are up, repair the replicas:",
          "rondo repair --wait");
    } else if (hints.count() >= MANY_HINTS || hints.bytes() >= MANY_HINT_BYTES) {
      found(
          Check.HINTS_PILE_UP,
          "%s keeps %s (%s) for %s."
              .formatted(name, count(hints.count(), "hint"), bytes(hints.bytes()), target),
          "Start %s, or find out why it is slow. Then the hints are delivered.".formatted(target),
          "");
    }
  }

  private void repair(Facts.Repair repair) {
    if (repair.ageMillis() > OVERDUE_INTERVALS * repair.intervalMillis()) {
      found(
          Check.REPAIR_OVERDUE,
          "%s has finished no repair for %s; repair-interval is %s."
              .formatted(name, duration(repair.ageMillis()), duration(repair.intervalMillis())),
          "Raise repair-bandwidth if it is low, and run:",
          "rondo repair --wait");
    }
  }

  private void certificate(long expiresMillis) {
    long left = expiresMillis - survey.nowMillis();
    if (left <= CERTIFICATE_NOTICE.toMillis()) {
      found(
          Check.CERTIFICATE_EXPIRES,
          left > 0
              ? "A certificate of %s expires in %s.".formatted(name, duration(left))
              : "A certificate of %s expired %s ago.".formatted(name, duration(-left)),
          "Replace its files; the node reads them within seconds. Its log names the certificate.",
          "");
    }
  }

  private void found(Check check, String text, String remedy, String command) {
    findings.accept(check.found(text, remedy, command));
  }
}
