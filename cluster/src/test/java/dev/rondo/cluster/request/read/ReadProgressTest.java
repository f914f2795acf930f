package dev.rondo.cluster.request.read;

import static dev.rondo.cluster.MachineTable.node;
import static dev.rondo.cluster.MachineTable.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.MachineTable;
import dev.rondo.cluster.network.peer.Placement;
import dev.rondo.cluster.network.transport.Message.ReadKind;
import dev.rondo.cluster.request.coordinator.TestPeers;
import dev.rondo.cluster.request.quorum.Requirements;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.tree.PageSource;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each row has a name, the situation, the events, the actions, and the final phase. Two answers are
 * needed. Version x2 covers x1, and y1 is concurrent with both. A question mark stands for a
 * version without its contents, an exclamation mark for contents that stay on this node's disk.
 */
final class ReadProgressTest {
  private static final String ASKS = "START: ask A FULL_OR_OFFER, ask B VERSION; ";

  private static final String TABLE =
      """
      equal versions are the result
        usual
        START; A x1; B x1?
        ASKS B x1?: reply x1
        ENDED

      so is a key that no replica has
        usual
        START; A nothing; B nothing
        ASKS B nothing: reply nothing
        ENDED

      a read of the version asks for no contents
        version
        START; A x1?; B x1?
        START: ask A VERSION, ask B VERSION; B x1?: reply x1?
        ENDED

      the term check has the last word on equal versions
        uncertain
        START; A x1; B x1?
        ASKS B x1?: askLeaseholder
        ENDED

      a stale replica is repaired before the reply
        usual
        START; A x2; B x1?; DONE x2
        ASKS B x1?: repair [B] x2; DONE x2: reply x2
        ENDED

      a newer version is fetched first
        usual
        START; A x1; B x2?; FETCHED B x2; RESOLVE
        ASKS B x2?: fetch [B] FULL_OR_OFFER; RESOLVE: repair [A] x2
        REPAIRING

      concurrent versions are merged, and both replicas are repaired
        usual
        START; A x1; B y1?; FETCHED B y1; RESOLVE
        ASKS B y1?: fetch [B] FULL_OR_OFFER; RESOLVE: repair [AB] x1y1
        REPAIRING

      the term check has the last word on a repair
        usual
        START; A x2; B x1?; UNCERTAIN
        ASKS B x1?: repair [B] x2; UNCERTAIN: askLeaseholder
        ENDED

      a failed step ends the read once
        usual
        START; A x1; B x2?; BROKEN; BROKEN
        ASKS B x2?: fetch [B] FULL_OR_OFFER; BROKEN: fail 1
        ENDED

      a spare replica takes the place of one that fails
        usual
        START; A x1; FAILED; C x1?
        ASKS FAILED: ask C VERSION; C x1?: reply x1
        ENDED

      without a budget the read fails when all have ended
        spent
        START; SLOW; FAILED; A x1
        ASKS A x1: fail 1
        ENDED

      a late answer is compared with the result
        usual
        START; A x1; SLOW; SLOW; C x1?; B x2?
        ASKS SLOW: ask C VERSION; C x1?: reply x1; B x2?: compare B x2? [AC] x1
        COMPARING

      an answer during a step is ignored
        usual
        START; A x2; SLOW; C x1?; B y1?; DONE x2
        ASKS SLOW: ask C VERSION; C x1?: repair [C] x2; DONE x2: reply x2
        ENDED

      contents on the disk are read again when all agree
        usual
        START; A x1!; B x1?; HERE x1
        ASKS B x1?: readHere; HERE x1: reply x1
        ENDED

      the read is retried if they have changed
        usual
        START; A x1!; B x1?; HERE x2
        ASKS B x1?: readHere; HERE x2: retry
        ENDED

      a large collection that has changed is read in ranges
        large
        START; A x1!; B x1?; HERE x2
        ASKS B x1?: readHere; HERE x2: readLarge [B]
        READING_LARGE

      contents on the disk that differ are not fetched at first
        usual
        START; A x1!; B x2?
        ASKS B x2?: retry
        ENDED

      they are fetched at the last repetition
        last
        START; A x1!; B x2?
        ASKS B x2?: fetch [AB] FULL_OR_OFFER
        FETCHING

      large collections that differ are read in ranges
        large
        START; A x1; B x2?; DONE x2
        ASKS B x2?: readLarge [B]; DONE x2: reply x2
        ENDED

      an offer shows that a collection is large, and a failed read of it is retried
        usual
        START; A x1; B x2?; FETCHED B x2?; RESOLVE; BROKEN
        ASKS B x2?: fetch [B] FULL_OR_OFFER; RESOLVE: readLarge [B]; BROKEN: retry
        ENDED

      a node without a copy takes the latest offer
        offer
        START; B x1?; C x2?
        START: ask B FULL_OR_OFFER, ask C VERSION; C x2?: reply x2?
        ENDED

      the term check has the last word on an offer
        offer uncertain
        START; B x1?; C x2?
        START: ask B FULL_OR_OFFER, ask C VERSION; C x2?: askLeaseholder
        ENDED

      concurrent offers fail at the last repetition
        offer last
        START; B x1?; C y1?
        START: ask B FULL_OR_OFFER, ask C VERSION; C y1?: fail 1
        ENDED
      """;

  private final MachineTable table = new MachineTable();
  private String situation = "";
  private ReadProgress progress;

  static List<Object[]> rows() {
    return MachineTable.rows(TABLE.replace("ASKS ", ASKS));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("rows")
  void followsTheTable(String name, String given, String events, String actions, String phase) {
    situation = given;
    boolean takesOffer = given.contains("offer");
    table.placement = Placement.of(nodes(takesOffer ? "BCD" : "ABC"));
    progress =
        new ReadProgress(
            table.state,
            new Reads.Request(
                TestPeers.key("k"),
                !given.contains("version"),
                !takesOffer,
                false,
                Level.Named.QUORUM,
                0,
                null),
            Requirements.of(2, table.placement),
            MachineTable.proxy(ReadProgress.Facts.class, (fact, _) -> isTrue(fact)));

    String done =
        MachineTable.play(
            () -> progress, ReadProgress.Actions.class, events, this::fire, ReadProgressTest::show);

    assertThat(done).as(name).isEqualTo(actions);
    assertThat(progress.phase()).hasToString(phase);
  }

  private boolean isTrue(String fact) {
    return switch (fact) {
      case "allows" -> !situation.contains("uncertain");
      case "isLarge" -> situation.contains("large");
      case "mayRetry" -> !situation.contains("last");
      default -> throw new UnsupportedOperationException(fact);
    };
  }

  private void fire(List<String> words) {
    String event = words.get(0);
    boolean hasBudget = !situation.contains("spent");
    switch (event) {
      case "START" -> progress.started(table.placement.replicas());
      case "SLOW" -> progress.askAnother(ReadKind.VERSION, () -> hasBudget);
      case "FAILED" -> progress.failed(ReadKind.VERSION, () -> hasBudget);
      case "FETCHED" -> progress.fetched(node(words.get(1)), entry(words.get(2)));
      case "RESOLVE" -> progress.resolve();
      case "HERE" -> progress.foundHere(entry(words.get(1)));
      case "DONE" -> progress.succeed(entry(words.get(1)));
      case "BROKEN", "UNCERTAIN" -> progress.stepFailed(event.equals("UNCERTAIN"));
      default -> {
        boolean wasAskedForContents =
            node(event).equals(table.placement.replicas().get(0)) && !situation.contains("version");
        ReadKind kind = wasAskedForContents ? ReadKind.FULL_OR_OFFER : ReadKind.VERSION;
        progress.answered(node(event), kind, entry(words.get(1)));
      }
    }
  }

  private static @Nullable Entry entry(String name) {
    if (name.equals("nothing")) {
      return null;
    }
    Entry entry = TestPeers.written(name.charAt(0), name.charAt(1) - '0', "v");
    return name.endsWith("?")
        ? entry.unloaded()
        : name.endsWith("!") ? onDisk(entry.version()) : entry;
  }

  /** A set in a tree whose pages are not held in memory. */
  private static Entry onDisk(RowVersion version) {
    Elements set = MapElements.of(new ElementEdits().add(new byte[] {'m'}), new Dot('x', 1, 1));
    TreeElements tree =
        (TreeElements)
            new Entry(DataType.SET, version, Entry.NO_EXPIRY, 0, set).fitting(1).elements();
    return new Entry(
        DataType.SET, version, Entry.NO_EXPIRY, 0, tree.withoutStored(PageSource.NONE));
  }

  private static String show(Object argument) {
    if (!(argument instanceof Entry entry)) {
      return argument.toString();
    }
    StringBuilder name = new StringBuilder();
    for (char actor : new char[] {'x', 'y'}) {
      long counter = entry.version().clock().counterOf(actor);
      name.append(counter == 0 ? "" : actor + Long.toString(counter));
    }
    return name + (entry.isLoaded() ? "" : "?");
  }
}
