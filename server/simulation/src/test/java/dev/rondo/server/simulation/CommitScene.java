package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster in which every message takes the same time, so that a test can act between two steps of
 * a transaction. It finds the steps by the rows that nodes store.
 */
final class CommitScene {
  static final int HOP_MILLIS = 5;

  /** How long clients should run beside {@link #failOverTwice}. */
  static final Duration FAILOVERS = Duration.ofSeconds(7);

  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** The sweep of all transaction tables, and the age at which it finishes a record. */
  private static final Duration SWEEP = Duration.ofSeconds(45);

  final Simulation simulation;
  final SimCluster cluster;
  final SimMember a;
  final SimMember b;
  final SimMember c;

  private final Set<Key> tables = new LinkedHashSet<>();
  private final Set<Key> intentKeys = new LinkedHashSet<>();

  /** Each copy of a record that was stored, as its node and its name. */
  private final Set<List<?>> entries = new HashSet<>();

  private int tableRows;
  private int names;

  CommitScene(Simulation simulation, int nodes, int replicas) {
    this(simulation, nodes, replicas, true);
  }

  CommitScene(Simulation simulation, int nodes, int replicas, boolean isSloppy) {
    this.simulation = simulation;
    this.cluster =
        SimCluster.of(simulation, nodes)
            .seeds(nodes)
            .repair(FaultInjector.REPAIR)
            .replicas(replicas)
            .sloppy(isSloppy)
            .fixedShares()
            .formed();
    List<SimMember> ofLastSlot = replicas(Slots.COUNT - 1);
    this.a = ofLastSlot.get(0);
    this.b = ofLastSlot.get(1);
    this.c = ofLastSlot.get(2);
    cluster.history.observe((node, key, row) -> {
      if (key.isHidden()) {
        tables.add(key);
        tableRows += hasEntry(row) ? 1 : 0;
        entriesOf(row).forEach(name -> entries.add(List.of(node, name)));
      } else if (row.hasIntent()) {
        intentKeys.add(key);
      }
    });
    cluster.awaitTime();
    evenLinks(HOP_MILLIS);
  }

  /** Runs a test on three nodes, once for each seed. */
  static void scenes(Consumer<CommitScene> test) {
    scenes(3, test);
  }

  static void scenes(int nodes, Consumer<CommitScene> test) {
    Seeds.run(Seeds.count(1), simulation -> test.accept(new CommitScene(simulation, nodes, 3)));
  }

  static Key key(String name) {
    return new Key(0, SimCommand.bytes(name));
  }

  /** A new key that a node holds; a tag, so that it can begin other keys of its slot. */
  String keyOf(SimMember leaseholder) {
    return cluster.keyOf(leaseholder, ++names + ":");
  }

  /**
   * A key of A in a late slot: after a start, A sweeps its transaction table only after 20 seconds.
   */
  String lateKey() {
    return Stream.generate(() -> keyOf(a))
        .limit(1000)
        .filter(name -> key(name).slot() > 11_000)
        .findFirst()
        .orElseThrow();
  }

  List<SimMember> replicas(String name) {
    return replicas(key(name).slot());
  }

  private List<SimMember> replicas(int slot) {
    return cluster.member(0).node().state().replicas(slot).stream()
        .map(id -> cluster.member((int) id.actor() - 1))
        .toList();
  }

  // Clients.

  CompletableFuture<Answer> begin(SimMember at, String line) {
    return begin(at.connect(Witness.NONE, Level.Named.QUORUM), line);
  }

  CompletableFuture<Answer> begin(SimConnection client, String line) {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    client.send(List.of(line.split(Model.THEN)), answer::complete);
    return answer;
  }

  Answer await(CompletableFuture<Answer> answer) {
    simulation.runUntil("the answer", LIMIT, answer::isDone);
    return answer.join();
  }

  /** The reply to a command, with members in their order. */
  @SuppressWarnings("AnnotateFormatMethod") // a malformed format fails its test
  String reply(SimMember at, String format, Object... keys) {
    String line = format.formatted(keys);
    return Model.sorted(line, await(begin(at, line)).text());
  }

  // Moments.

  void pass(long millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }

  void until(String what, BooleanSupplier condition) {
    for (int millis = 0; !condition.getAsBoolean(); millis++) {
      assertThat(millis).as(what).isLessThan(2000);
      pass(1);
    }
  }

  /** The keys of the transaction tables that were written. */
  Set<Key> tables() {
    return Set.copyOf(tables);
  }

  /** How many rows of transaction tables with a record all nodes have stored. */
  int tableRows() {
    return tableRows;
  }

  /** Runs until a key's leaseholder has set its write intent. */
  void untilIntent(String name) {
    until("the write intent", () -> intentKeys.contains(key(name)));
  }

  /**
   * Begins transactions, and runs until all replicas of their transaction tables have them. The
   * answers of these replicas are on their way, so no key has its effects.
   */
  List<CompletableFuture<Answer>> untilCommitted(SimMember at, String... lines) {
    pass(200); // earlier transactions end
    int copies = entries.size() + lines.length * cluster.replicas;
    List<CompletableFuture<Answer>> answers =
        Stream.of(lines).map(line -> begin(at, line)).toList();
    until("the commit", () -> entries.size() >= copies);
    pass(HOP_MILLIS - 2);
    return answers;
  }

  /** Runs until all replicas have a further transaction record, but its executor does not know. */
  void untilNextCommit() {
    int copies = (entries.size() / cluster.replicas + 1) * cluster.replicas;
    until("the commit", () -> entries.size() >= copies);
  }

  // Faults.

  private static LinkQuality taking(int millis) {
    return new LinkQuality(Duration.ofMillis(millis), Duration.ofMillis(millis), 0, 0);
  }

  void delay(SimMember from, SimMember to, int millis) {
    cluster.network.setQuality(from.machine, to.machine, taking(millis));
  }

  void evenLinks(int millis) {
    cluster.members.forEach(from -> cluster.members.forEach(to -> delay(from, to, millis)));
  }

  void cutOff(SimMember member) {
    cluster.network.isolate(List.of(member.machine));
  }

  /** A is unreachable and returns; then it crashes and restarts. Returns when all is quiet. */
  void failOverTwice() {
    pass(1000);
    cutOff(a);
    pass(1500);
    endFaults();
    pass(2000);
    a.crash();
    pass(1500);
    endFaults();
    pass(FAILOVERS.toMillis());
  }

  /** Afterwards only the disks know of open transactions. */
  void restartAll() {
    cluster.members.forEach(SimMember::crash);
    endFaults();
  }

  void endFaults() {
    cluster.endFaults();
    evenLinks(HOP_MILLIS);
    cluster.awaitService(Duration.ofMinutes(1));
  }

  // What stays.

  boolean hasIntent(SimMember member, String name) {
    return hasIntent(member.applied(key(name)));
  }

  private static boolean hasIntent(Entry row) {
    return row != null && row.hasIntent();
  }

  /** Waits until no transaction table of a running node has a record. */
  void awaitEmptyTables() {
    long endNanos = simulation.nowNanos() + SWEEP.toNanos();
    while (!tables.stream().allMatch(this::isEmpty)) {
      if (simulation.nowNanos() >= endNanos) {
        cluster.repair(); // a leaseholder may have crashed before it sent a removal
        assertThat(tables).allMatch(this::isEmpty);
      }
      pass(1000);
    }
  }

  private boolean isEmpty(Key table) {
    return cluster.running().stream().noneMatch(member -> hasEntry(member.applied(table)));
  }

  private static boolean hasEntry(Entry table) {
    return entriesOf(table).findAny().isPresent();
  }

  private static Stream<ByteBuffer> entriesOf(Entry table) {
    return table != null && table.elements() instanceof MapElements fields
        ? IntStream.range(0, fields.size())
            .mapToObj(fields::key)
            .filter(name -> name[0] == 't')
            .map(ByteBuffer::wrap)
        : Stream.empty();
  }

  /** After a repair, the replicas of all keys that had intents are equal, and have none. */
  void checkNoIntentStays() {
    cluster.repair();
    for (Key key : intentKeys) {
      assertThat(cluster.copies(key)).as("%s", key).noneMatch(CommitScene::hasIntent);
      assertThat(cluster.hasEqualCopies(key)).as("equal copies of %s", key).isTrue();
    }
  }
}
