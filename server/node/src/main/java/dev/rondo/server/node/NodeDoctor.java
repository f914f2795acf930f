package dev.rondo.server.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.placement.ringchange.PlanRefusedException;
import dev.rondo.cluster.placement.ringchange.RingAdmin;
import dev.rondo.server.admin.autopilot.PodState;
import dev.rondo.server.admin.census.Census;
import dev.rondo.server.admin.doctor.Doctor;
import dev.rondo.server.admin.doctor.Headroom;
import dev.rondo.server.admin.doctor.Histories;
import dev.rondo.server.admin.doctor.Survey;
import dev.rondo.server.admin.doctor.Verdict;
import dev.rondo.server.admin.metrics.ProcessProbe;
import dev.rondo.server.admin.status.ClusterView;
import dev.rondo.server.admin.status.LoadHistory;
import dev.rondo.server.admin.status.NodeActivity;
import dev.rondo.server.admin.status.NodeFacts;
import dev.rondo.server.admin.status.NodeInquiry;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.process.Threads;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Connects the {@link Doctor} with this node and with the others. Thread-safe. */
final class NodeDoctor {

  private static final int MAX_WAITING_QUESTIONS = 1024;

  /** A busy node may miss the doctor's deadline. */
  private static final int ROUNDS_FOR_SILENT_NODES = 10;

  private final Config config;
  private final PodState pod = new PodState();
  private final LoadHistory history;
  private final NodeInquiry inquiry;
  private final Doctor doctor;
  private final Histories histories;

  /** Of its own, so that neither a slow disk delays an event loop nor a SAVE an answer. */
  private final ExecutorService thread =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(MAX_WAITING_QUESTIONS),
          task -> new Thread(task, "rondo-doctor"));

  /**
   * @param address where this node accepts clients
   */
  NodeDoctor(
      NodeParts parts,
      Supplier<CommandTable> commands,
      Supplier<String> address,
      BooleanSupplier isStopping) {
    NodeBase base = parts.base();
    this.config = base.config();
    NodeId self = new NodeId(base.store().actor());
    ClusterView clusterView = parts.others().clusterView();
    int databases = config.get(StorageSettings.DATABASES);
    ProcessProbe process = new ProcessProbe(() -> 0);
    this.history =
        new LoadHistory(
            parts.metrics(),
            base.store(),
            databases,
            parts.capacity(),
            () -> process.stats().residentBytes(),
            base.memory().nodeBytes(),
            base.clock());
    NodeFacts facts =
        new NodeFacts(
            new NodeFacts.Sources(
                base.config(),
                base.memory(),
                base.store(),
                base.replica().keyspace(),
                base.tls(),
                clusterView,
                pod::facts,
                parts.clients().sessions(),
                parts.clients().users().users(),
                parts.metrics(),
                parts.dataLimits(),
                parts.snapshots().lastBackup(),
                parts.others()::outdatedUsers,
                parts.nodeMetadata().settings(),
                parts.nodeMetadata().flushes()),
            history,
            isStopping);
    NodeActivity activity =
        new NodeActivity(
            base.config(),
            base.clock(),
            base.store(),
            parts.metrics(),
            parts.bigKeys(),
            parts.clients().sessions(),
            commands);
    Census census =
        new Census(base.store(), parts.bigKeys(), () -> clusterView.layout(address), base.clock());
    this.inquiry = new NodeInquiry(self, clusterView, facts, history, activity, census, thread);
    this.histories = new Histories(inquiry);
    NodeSetup setup =
        new NodeSetup(
            config,
            parts.clients().users().users(),
            base.clientLimit(),
            new NodeSetup.Host(
                ProcessProbe.machineBytes(),
                ProcessHandle.current().info().arguments().map(List::of).orElse(List.of())),
            task -> Thread.ofPlatform().daemon().name("rondo-setup").start(task));
    this.doctor =
        new Doctor(
            () -> clusterView.layout(address),
            facts,
            setup::flaws,
            inquiry,
            base.clock(),
            System::nanoTime);
    base.resources().add(thread, Threads::stop);
  }

  Doctor doctor() {
    return doctor;
  }

  NodeInquiry inquiry() {
    return inquiry;
  }

  PodState pod() {
    return pod;
  }

  Histories histories() {
    return histories;
  }

  /** To be called several times a second, on one thread. */
  void tick() {
    history.tick();
  }

  /** Asks all nodes; returns at once. */
  CompletableFuture<Verdict> verdict() {
    return doctor.refresh().thenApplyAsync(_ -> Verdict.of(doctor.survey()), thread);
  }

  /** Asks all nodes, and waits. The first round may share questions that were open before. */
  Survey freshSurvey() {
    doctor.refresh().join();
    doctor.refresh().join();
    return doctor.survey();
  }

  /** See {@link RingChanges#requireNoDoubts}. */
  void requireNoDoubts(NodeId lost) {
    List<String> unproven = freshSurvey().unprovenWithout(lost);
    if (!unproven.isEmpty()) {
      throw new PlanRefusedException(
          ("only node %s can prove whether these transactions are whole: %s. Start it again, or use"
                  + " --force, which keeps their rows: no acknowledged write is lost, but each of them may"
                  + " have taken effect in part")
              .formatted(lost, String.join("; ", unproven)));
    }
  }

  /** Asks all nodes for their free space, and waits; see {@link Headroom}. */
  RingAdmin.Veto headroom(boolean needsAnswers) {
    int percent = config.get(ClusterSettings.MOVE_FILL_LIMIT);
    if (percent == 0) {
      return RingAdmin.Veto.NONE;
    }
    Survey survey = freshSurvey();
    for (int i = 0;
        needsAnswers && i < ROUNDS_FOR_SILENT_NODES && !survey.silent().isEmpty();
        i++) {
      doctor.refresh().join();
      survey = doctor.survey();
    }
    return new Headroom(survey, percent, needsAnswers);
  }
}
