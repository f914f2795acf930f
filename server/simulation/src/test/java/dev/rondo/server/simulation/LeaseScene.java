package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * A cluster, and the commands that its clients send for one key. A, B and C are the replicas of the
 * key, in this order; A holds the lease first, and the value is 1.
 */
final class LeaseScene {
  static final Key KEY = new Key(0, SimCommand.bytes("k"));
  static final Duration LONG_ENOUGH = Duration.ofSeconds(3);

  final Simulation simulation;
  final SimCluster cluster;
  final SimMember a;
  final SimMember b;
  final SimMember c;
  Level level = Level.Named.QUORUM;
  private int commands;

  LeaseScene(Simulation simulation, int nodes) {
    this.simulation = simulation;
    this.cluster =
        SimCluster.of(simulation, nodes).seeds(nodes).sloppy(true).fixedShares().formed();
    List<SimMember> replicas =
        cluster.member(0).node().state().replicas(KEY.slot()).stream()
            .map(id -> cluster.member((int) id.actor() - 1))
            .toList();
    this.a = replicas.get(0);
    this.b = replicas.get(1);
    this.c = replicas.get(2);
    awaitLease(a);
    done(a, Kind.SET, "1");
    pass(100 + simulation.newRandom().nextInt(100));
  }

  void pass(long millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }

  void awaitLease(SimMember member) {
    simulation.runUntil(
        "it answers alone",
        Duration.ofSeconds(20),
        () -> holds(member) && member.node().leases().isUpToDate(KEY.slot()));
  }

  void isolate(SimMember member) {
    cluster.network.isolate(List.of(member.machine));
  }

  Operation begin(SimMember at, Kind kind, String value) {
    SimCommand command = new SimCommand(++commands, kind, KEY, value, level);
    return SimClient.send(cluster, at, command, _ -> {});
  }

  Operation ended(SimMember at, Kind kind, String value) {
    Operation operation = begin(at, kind, value);
    simulation.runUntil(
        "it ends", LONG_ENOUGH, () -> operation.outcome() != Answer.Outcome.UNDER_WAY);
    return operation;
  }

  /** Repeats a command until it succeeds, and returns its reply. */
  String done(SimMember at, Kind kind, String value) {
    Operation operation = ended(at, kind, value);
    for (int i = 0; i < 300 && !operation.isDone(); i++) {
      pass(10);
      operation = ended(at, kind, value);
    }
    assertThat(operation.isDone()).as("%s", operation).isTrue();
    return operation.reply();
  }

  String get(SimMember at) {
    return done(at, Kind.GET, "");
  }

  void demandOneLeaseholder() {
    simulation.always(
        "one holder at most",
        () -> cluster.running().stream().filter(LeaseScene::holds).count() <= 1);
  }

  static boolean holds(SimMember member) {
    return member.node().leases().held(KEY.slot()) != null;
  }

  static void play(int nodes, Consumer<LeaseScene> events) {
    play(nodes, 10, events);
  }

  static void play(int nodes, int seeds, Consumer<LeaseScene> events) {
    Seeds.run(
        Seeds.count(seeds),
        simulation -> {
          LeaseScene scene = new LeaseScene(simulation, nodes);
          events.accept(scene);
          scene.cluster.history.checkIsLinearizable();
        });
  }
}
