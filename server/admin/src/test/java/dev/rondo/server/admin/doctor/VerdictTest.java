package dev.rondo.server.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Ring.SlotRange;
import dev.rondo.server.admin.doctor.Layout.Node;
import dev.rondo.server.admin.doctor.Layout.State;
import dev.rondo.server.json.Json;
import dev.rondo.server.json.JsonReader;
import dev.rondo.storage.WorkingTree;
import dev.rondo.storage.key.Slots;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class VerdictTest {
  static final String FACTS =
      """
      {"version":"0.4.0","uptime-millis":5,"is-serving":true,"keys":7,"clients":1,\
      "disk":{"data-bytes":1,"free-bytes":900,"reserved-bytes":10,"is-full":false,"is-writable":true,"compression-percent":100},\
      "memory":{"stored-bytes":1,"cache-bytes":2,"limit-bytes":0,"reads":3,"disk-reads":0},\
      "hints":[{"target":"0000000000000002","count":1,"bytes":9,"is-overflown":false}],\
      "limits":[],"max-clients":100,\
      "repair":{"slots-done":1,"slots":2,"is-urgent":false,"differences":0,"age-millis":4,"interval-millis":5},\
      "move":{"slots-done":1,"slots":2,"still-millis":600000,"bytes":1,"millis":1},\
      "backup-millis":0,"backup-max-age-millis":129600000,"is-bus-open":false,\
      "background":{"cpu-percent":0,"jobs":[]},"settings":{"databases":"16"}}\
      """;

  private Level level = Level.Named.QUORUM;
  private Layout.@Nullable Change change;
  private boolean hasRegions;
  private boolean isUpgrading;
  private boolean isProvisional;
  private List<String> strangers = List.of();
  private List<NodeId> donors = List.of();
  private Map<NodeId, Facts> facts = Map.of();
  private Set<NodeId> silent = Set.of();

  private static List<NodeId> ids(String digits) {
    return digits.chars().mapToObj(digit -> new NodeId(digit - '0')).toList();
  }

  /** Equal ranges; each string names the replicas of one. */
  private static List<SlotRange> ranges(String... replicas) {
    int size = Slots.COUNT / replicas.length;
    return IntStream.range(0, replicas.length)
        .mapToObj(i -> new SlotRange(i * size, (i + 1) * size - 1, ids(replicas[i])))
        .toList();
  }

  /**
   * Nodes 1 to 3 are in one data centre, and the others in a second one at LOCAL levels or with
   * {@link #hasRegions}.
   *
   * @param states a letter for each node: up, down, catching up, joining, or up with an older
   *     version
   */
  private Verdict verdict(String states, String... replicas) {
    List<Node> nodes = new ArrayList<>();
    for (int i = 1; i <= states.length(); i++) {
      char letter = states.charAt(i - 1);
      State state =
          List.of(State.UP, State.DOWN, State.CATCHING_UP, State.JOINING, State.UP)
              .get("udcjo".indexOf(letter));
      nodes.add(
          new Node(
              new NodeId(i),
              "n" + i,
              i <= 3 || !(hasRegions || level.isLocal()) ? "east" : "west",
              "",
              state,
              0,
              letter != 'o',
              "",
              null));
    }
    Layout layout =
        new Layout(
            new NodeId(1),
            nodes,
            replicas.length == 0 ? List.of() : ranges(replicas),
            List.of(level),
            change,
            isUpgrading,
            isProvisional,
            strangers,
            donors);
    return Verdict.of(new Survey(layout, facts, silent, 0, null));
  }

  private static String mayStop(Verdict verdict) {
    return verdict.nodes().stream()
        .map(node -> node.mayStop() ? "y" : "n")
        .collect(Collectors.joining());
  }

  @Test
  void noCommandGivesUpANodeOfAnUnreachableRegion() {
    hasRegions = true;
    donors = ids("6");
    change = new Layout.Change("leave", ids("9"), ids("12345"), List.of());
    assertThat(verdict("uuuddd", "12345").findings())
        .extracting(Finding::toString)
        .noneMatch(text -> text.contains("rondo forget 0") || text.contains("rondo replace"));
    assertThat(verdict("uuuddu", "12346").findings())
        .extracting(Finding::toString)
        .anyMatch(text -> text.contains("rondo forget " + new NodeId(4)))
        .anyMatch(text -> text.contains("rondo forget " + new NodeId(5)));
  }

  @Test
  void onlyNodesThatShareSlotsWithALostOneAreNeeded() {
    Verdict verdict = verdict("uuduuu", "123", "456");

    assertThat(verdict.safe()).isFalse();
    assertThat(mayStop(verdict)).isEqualTo("nnyyyy");
    assertThat(verdict.findings())
        .extracting(Finding::text)
        .contains("The quorum of 8,192 slots has no replica to spare.");
  }

  @Test
  void survivingRegionCanBeOperatedAtLocalLevels() {
    level = Level.Named.LOCAL_QUORUM;
    String leases =
        """
        "leases":{"held":1,"share-percent":100,"phase":"full","delay-millis":0,"cause":"cpu","round-trip-micros":{},\
        "regions":{"others":[{"name":"west","lag-millis":60000,"is-known":true,"hints":1,"hint-bytes":50}],"tombstones":1,"counts-in-region":true}},\
        """;
    facts = Map.of(new NodeId(1), JsonReader.read("{" + leases + FACTS.substring(1), Facts.class));

    assertThat(mayStop(verdict("uuuddd", "123456"))).isEqualTo("yyyyyy");
    assertThat(mayStop(verdict("uudddd", "123456"))).startsWith("nny");
    assertThat(verdict("uuuddd", "123456").findings())
        .extracting(Finding::text)
        .anyMatch(
            text -> text.matches("The region 'west' is unreachable.* 60 s .* last for 5 min.*"));
    assertThat(verdict("uuuuuu", "123456").findings())
        .extracting(Finding::finding)
        .contains("region-lags");
    level = Level.Named.QUORUM;
    hasRegions = true;
    assertThat(verdict("uuuddd", "123456").findings())
        .extracting(Finding::finding)
        .contains("no-quorum", "region-needed");
  }

  @Test
  void clusterThatStopsWithOneOfItsRegionsIsNotSafe() {
    hasRegions = true;
    Verdict verdict = verdict("uuuuuu", "123456");
    assertThat(verdict.safe()).isFalse();
    assertThat(verdict.summary()).startsWith("At risk");
    assertThat(verdict.status()).as("runbooks wait for it").isEqualTo(Verdict.Status.OK);
    assertThat(verdict.findings())
        .singleElement()
        .asString()
        .contains("region-needed", "'east' or 'west'", "local_quorum", "three regions");

    level = Level.Named.LOCAL_QUORUM;
    assertThat(verdict("uuuuuu", "123456").summary()).startsWith("Safe");
  }

  @Test
  void doubleClaimsAreNamedByTheirPrefixesWithTheRule() {
    level = Level.Named.LOCAL_QUORUM;
    String leases =
        """
        "leases":{"held":1,"share-percent":100,"phase":"full","delay-millis":0,"cause":"cpu","round-trip-micros":{},\
        "regions":{"others":[],"tombstones":1,"counts-in-region":true,"double-claims":[{"prefix":"lock:","locks":2,"elements":0}]}},\
        """;
    facts = Map.of(new NodeId(1), JsonReader.read("{" + leases + FACTS.substring(1), Facts.class));

    assertThat(verdict("uuuuuu", "123456").findings())
        .filteredOn(finding -> finding.finding().equals("claimed-twice"))
        .singleElement()
        .asString()
        .contains("granted the same lock", "prefix 'lock:'", "'lock:* read=quorum write=quorum'");
  }

  @Test
  void survivingRegionKeepsItsQuorumDuringAnUpgrade() {
    level = Level.Named.LOCAL_QUORUM;
    isUpgrading = true;

    assertThat(verdict("uuuddd", "123456").safe()).isTrue();
  }

  @Test
  void fiveReplicasSurviveASecondFailure() {
    Verdict verdict = verdict("uuduu", "12345");

    assertThat(verdict.safe()).isTrue();
    assertThat(verdict.status()).isEqualTo(Verdict.Status.WARNING);
    assertThat(mayStop(verdict)).isEqualTo("yyyyy");
  }

  @Test
  void aNodeThatCatchesUpOrIsSilentIsNotReliedOn() {
    assertThat(mayStop(verdict("uuc", "123"))).isEqualTo("nny");

    silent = Set.of(new NodeId(2));
    assertThat(mayStop(verdict("uuu", "123"))).isEqualTo("nyn");
  }

  @Test
  void aNewNodeThatCatchesUpIsNoRiskUntilReadsDependOnIt() {
    change = new Layout.Change("join", ids("4"), ids("1234"), ranges("124", "234"));
    Verdict joining = verdict("uuuc", "123");
    assertThat(joining.summary()).startsWith("Safe");
    assertThat(joining.nodes().getLast().state()).isEqualTo(State.JOINING);
    assertThat(mayStop(joining)).isEqualTo("nnnn");
    assertThat(verdict("uuud", "123").summary()).startsWith("At risk");
    assertThat(verdict("uucc", "123").summary()).startsWith("At risk");

    change = new Layout.Change("join", ids("4"), ids("1234"), ranges("123"));
    assertThat(verdict("uuuc", "124", "234").summary()).startsWith("At risk");
    change = new Layout.Change("leave", ids("4"), ids("1234"), ranges("124", "234"));
    assertThat(verdict("uuuc", "123").summary()).startsWith("At risk");
  }

  @Test
  void theAnswerOfAJoiningNodeIsIgnoredOnceItHasJoined() {
    AtomicReference<Layout> layout = new AtomicReference<>(Layouts.of(1, "0u 1u 2j"));
    Inquiry inquiry =
        new Inquiry() {
          @Override
          public <T extends Record> CompletableFuture<Optional<T>> ask(
              NodeId node, Topic topic, List<String> arguments, Class<T> type) {
            Facts answer = Layouts.facts("is-serving", !node.equals(new NodeId(3)));
            return CompletableFuture.completedFuture(Optional.of(type.cast(answer)));
          }
        };
    Doctor doctor =
        new Doctor(
            layout::get,
            () -> Layouts.facts("is-serving", true),
            () -> null,
            inquiry,
            InstantSource.fixed(Instant.EPOCH),
            () -> 0);
    doctor.refresh().join();

    layout.set(Layouts.of(1, "0u 1u 2u"));
    assertThat(Verdict.of(doctor.survey()).safe()).isTrue();
    doctor.refresh().join();
    assertThat(Verdict.of(doctor.survey()).safe()).isFalse();
  }

  @Test
  void outdatedUsersAreNamedOnlyToThoseWhoMaySeeThem() {
    Map<NodeId, Facts> answers =
        Map.of(new NodeId(1), Layouts.facts("outdated-users", List.of("carol")));
    Survey survey = new Survey(Layouts.of(1, "0u 1u 2u"), answers, Set.of(), 0, null);

    assertThat(Json.of(Verdict.of(survey, true))).contains("for these users: carol.");
    assertThat(Json.of(Verdict.of(survey, false))).contains("for 1 user.").doesNotContain("carol");
  }

  @Test
  void levelsDecideWhatAQuorumIs() {
    assertThat(verdict("uuduuu", "123456").safe()).isTrue();

    level = Level.Named.LOCAL_QUORUM;
    assertThat(mayStop(verdict("uuduuu", "123456"))).isEqualTo("nnyyyy");
    level = Level.Named.EACH_QUORUM;
    assertThat(verdict("uuuddd", "123456").status()).isEqualTo(Verdict.Status.CRITICAL);

    level = Level.Named.ONE;
    assertThat(verdict("uud", "123").safe()).isFalse();

    level = Level.Named.ALL;
    assertThat(verdict("uuu", "123").findings())
        .singleElement()
        .extracting(Finding::remedy)
        .asString()
        .contains("below ALL");
  }

  private void factsOfAll(String before, String after) {
    Facts each = JsonReader.read(FACTS.replace(before, after), Facts.class);
    facts = ids("123").stream().collect(Collectors.toMap(id -> id, _ -> each));
  }

  @Test
  void warnsOfAPodThatCannotReadItsStatefulSet() {
    factsOfAll(
        "\"settings\"", "\"pod\":{\"is-terminating\":false,\"api-error\":\"401\"},\"settings\"");
    Verdict verdict = verdict("uuu", "123");
    assertThat(verdict.status()).isEqualTo(Verdict.Status.WARNING);
    assertThat(verdict.findings())
        .extracting(Finding::text)
        .contains("n2 cannot read its StatefulSet: 401");
  }

  private Verdict withForwarding(long commands, long forwarded) {
    String leases =
        """
        "leases":{"held":9,"share-percent":100,"phase":"full","delay-millis":0,"cause":"disk",\
        "round-trip-micros":{},"forwarding":{"commands":%d,"forwarded":%d}},"repair\"\
        """
            .formatted(commands, forwarded);
    facts =
        Map.of(new NodeId(3), JsonReader.read(FACTS.replace("\"repair\"", leases), Facts.class));
    return verdict("uuu", "123");
  }

  @Test
  void muchForwardingUnderLoadGivesAdvice() {
    Verdict busy = withForwarding(600_000, 400_000);
    assertThat(busy.status()).isEqualTo(Verdict.Status.OK);
    assertThat(busy.nodes())
        .extracting(Verdict.OfNode::forwardedPercent)
        .containsExactly(null, null, 67L);
    assertThat(busy.findings())
        .extracting(Finding::text)
        .contains("In the last minute, 67% of the commands were forwarded to another node.");
    for (Verdict quiet : List.of(withForwarding(600, 400), withForwarding(600_000, 6000))) {
      assertThat(quiet.findings())
          .extracting(Finding::finding)
          .doesNotContain("commands-forwarded");
    }
  }

  private Stream<String> findingsWithDataIn(int database, long bytes, String asOneServer) {
    String fields =
        """
        "leases":{"held":9,"share-percent":100,"phase":"full","delay-millis":0,"cause":"disk",\
        "round-trip-micros":{}},\
        "limits":[{"setting":"maxmemory-database %d","stored-bytes":%d,"max-bytes":900}]\
        """
            .formatted(database, bytes);
    String json =
        FACTS
            .replace("\"limits\":[]", fields)
            .replace("\"databases\":\"16", "\"cluster-as-one-server\":\"" + asOneServer);
    facts = Map.of(new NodeId(3), JsonReader.read(json, Facts.class));
    return verdict("uuu", "123").findings().stream().map(Finding::finding);
  }

  @Test
  void keysOutsideDatabase0GiveAdviceUntilTheClusterIsOneServer() {
    assertThat(findingsWithDataIn(10, 5, "no")).contains("databases-hidden");
    assertThat(findingsWithDataIn(10, 5, "yes")).doesNotContain("databases-hidden");
    assertThat(findingsWithDataIn(10, 0, "no")).doesNotContain("databases-hidden");
    assertThat(findingsWithDataIn(0, 5, "no")).doesNotContain("databases-hidden");
  }

  @Test
  void largeNodeIsAdvisedToHaveMoreEventLoops() {
    String fields = "\"advised-io-threads\":14,\"limits\":[]";
    facts =
        Map.of(new NodeId(3), JsonReader.read(FACTS.replace("\"limits\":[]", fields), Facts.class));
    assertThat(verdict("uuu", "123").findings())
        .filteredOn(finding -> finding.finding().equals("cpus-unused"))
        .singleElement()
        .satisfies(finding -> assertThat(finding.remedy()).startsWith("Set io-threads 14 "));
  }

  @Test
  void starvedJobsAreNamed() {
    String fields =
        """
        "jobs":[\
        {"name":"moves","spent-millis":9,"waited-millis":9,"is-waiting":true,"is-starved":false},\
        {"name":"backup","spent-millis":9,"waited-millis":9,"is-waiting":true,"is-starved":true}]\
        """;
    facts =
        Map.of(new NodeId(3), JsonReader.read(FACTS.replace("\"jobs\":[]", fields), Facts.class));
    assertThat(verdict("uuu", "123").findings())
        .filteredOn(finding -> finding.finding().equals("job-starved"))
        .singleElement()
        .satisfies(finding -> assertThat(finding.text()).endsWith("work: backup."));
  }

  @Test
  void theSetupForAllClientsIsAdvisedDuringAnUpgradeToo() {
    isUpgrading = true;
    assertThat(findingsWithDataIn(10, 5, "no")).contains("databases-hidden");
  }

  private Verdict withThirdNode(String phase) {
    String leases =
        """
        "leases":{"held":9,"share-percent":25,"phase":"%s","delay-millis":120,"cause":"disk",\
        "round-trip-micros":{"0000000000000001":90}},"repair\"\
        """
            .formatted(phase);
    facts =
        Map.of(new NodeId(3), JsonReader.read(FACTS.replace("\"repair\"", leases), Facts.class));
    return verdict("uuu", "123");
  }

  @Test
  void noOtherNodeMayStopDuringAWarmUp() {
    Verdict verdict = withThirdNode("warming-up");
    assertThat(verdict.safe()).isTrue();
    assertThat(mayStop(verdict)).isEqualTo("nny");
    assertThat(verdict.nodes().getFirst().reason()).isEqualTo("n3 is still warming up.");
  }

  @Test
  void namesASlowNodeAndTheCause() {
    Verdict verdict = withThirdNode("slow");
    assertThat(mayStop(verdict)).isEqualTo("yyy");
    assertThat(verdict.findings())
        .extracting(Finding::text)
        .contains("n3 is slow: work waits 120 ms for the disk. It accepts 25% of its leases.");
  }

  @Test
  void minReplicasToWriteRaisesTheQuorum() {
    factsOfAll("\"settings\"", "\"min-replicas\":1,\"settings\"");
    assertThat(verdict("uuu", "123").safe()).isTrue();

    factsOfAll("\"settings\"", "\"min-replicas\":2,\"settings\"");
    assertThat(verdict("uuu", "123").safe()).isFalse();
    assertThat(mayStop(verdict("uuu", "123"))).isEqualTo("nnn");
    assertThat(verdict("uud", "123").findings().getFirst().finding())
        .isEqualTo("min-replicas-unmet");
  }

  @Test
  void namesAnOpenTransactionAndABusyScriptOverSlots() {
    String facts =
        "\"open-transaction\":{\"id\":\"6-7\",\"ledger-slot\":7,\"age-millis\":9000,\"reason\":\"cut\"},"
            + "\"spread-script\":{\"name\":\"abc\",\"runs\":%d},\"settings\"";
    factsOfAll("\"settings\"", facts.formatted(600));
    assertThat(verdict("uuu", "123").findings())
        .extracting(Finding::text)
        .anyMatch(text -> text.endsWith("the transaction 6-7, which began 9 s ago in slot 7: cut."))
        .anyMatch(text -> text.contains("ran the script abc 600 times in a minute"));

    factsOfAll("\"settings\"", facts.formatted(599));
    assertThat(verdict("uuu", "123").findings())
        .extracting(Finding::text)
        .noneMatch(text -> text.contains("abc"));
  }

  @Test
  void namesTheCopiesThatARecoveryMisses() {
    String recovery =
        "\"recovery\":{\"counts\":false,\"unmerged\":[\"0000000000000003\"]},\"settings\"";
    factsOfAll("\"settings\"", recovery);
    assertThat(verdict("cud", "123").findings())
        .extracting(Finding::text)
        .contains(
            "n1 may have lost writes, and does not count until it has merged the copies of n3.")
        .noneMatch(text -> text.contains("is catching up"));
  }

  @Test
  void aClusterThatRefusesWritesIsFailing() {
    factsOfAll("\"disk-reads\":0", "\"disk-reads\":0,\"full-databases\":1");
    Verdict full = verdict("uuu", "123");
    assertThat(full.safe()).isFalse();
    assertThat(full.summary()).isEqualTo("Failing: writes are refused.");
    assertThat(mayStop(full)).isEqualTo("yyy");

    factsOfAll("\"is-writable\":true", "\"is-writable\":false");
    assertThat(verdict("ccc", "123").summary()).isEqualTo("Failing: writes are refused.");
  }

  @Test
  void aNodeWithoutARingLetsNoNodeStop() {
    Verdict verdict = verdict("ju");

    assertThat(verdict.status()).isEqualTo(Verdict.Status.CRITICAL);
    assertThat(mayStop(verdict)).isEqualTo("nn");
  }

  @Test
  void aChangeOfTheRingNeedsItsNodesAndBothQuorums() {
    change = new Layout.Change("join", ids("4"), ids("1234"), ranges("124"));

    assertThat(verdict("uuuj", "123").status()).isEqualTo(Verdict.Status.OK);
    assertThat(mayStop(verdict("uuuj", "123"))).isEqualTo("nnnn");
    assertThat(verdict("uuud", "123").safe()).isFalse();

    facts = Map.of(new NodeId(1), JsonReader.read(FACTS, Facts.class));
    assertThat(verdict("uuuj", "123").findings())
        .extracting(Finding::text)
        .containsExactly("The change of the ring (join) has made no progress for 10 minutes.");
  }

  @Test
  void anOlderVersionIsAdvice() {
    Verdict verdict = verdict("uoo", "123");

    assertThat(verdict.status()).isEqualTo(Verdict.Status.OK);
    assertThat(mayStop(verdict)).isEqualTo("yyy");
    assertThat(verdict.findings()).extracting(Finding::finding).containsExactly("older-version");
  }

  @Test
  void aNodeOfAnotherClusterIsNamedWithTheWayOut() {
    strangers = List.of("old:6379");

    assertThat(verdict("uuu", "123").findings())
        .singleElement()
        .asString()
        .contains("foreign-node", "old:6379", "empty directory", "rondo merge ID");
  }

  @Test
  void aDonorIsAFindingOnlyWhileItIsDown() {
    donors = List.of(new NodeId(4));

    assertThat(verdict("uuuu", "123").findings().toString()).doesNotContain("handover-stuck");
    assertThat(verdict("uuud", "123").findings().toString()).contains("handover-stuck");
  }

  @Test
  void aProvisionalClusterIsAWarning() {
    isProvisional = true;

    assertThat(verdict("uuu", "123").findings())
        .extracting(Finding::text)
        .singleElement()
        .asString()
        .contains("provisional");
  }

  @Test
  void anOlderClusterVersionIsAnIncompleteUpgrade() {
    isUpgrading = true;

    assertThat(verdict("uuu", "123").findings())
        .extracting(Finding::text)
        .containsExactly("The upgrade is not complete.");
  }

  @Test
  void factsKeepTheirFormAndIgnoreNewFields() {
    assertThat(Json.of(JsonReader.read(FACTS, Facts.class))).isEqualTo(FACTS);
    assertThat(Json.of(JsonReader.read("{\"later\":[1,{}]," + FACTS.substring(1), Facts.class)))
        .isEqualTo(FACTS);
  }

  @Test
  void incompleteFactsAreRefused() {
    Stream.concat(
            IntStream.range(0, FACTS.length()).mapToObj(length -> FACTS.substring(0, length)),
            Stream.of("{}", "[".repeat(100_000), FACTS.replace("7", "\"7\"")))
        .forEach(text ->
            assertThatThrownBy(() -> JsonReader.read(text, Facts.class))
                .isInstanceOf(IllegalArgumentException.class));
  }

  @Test
  void theManualExplainsEveryFinding() throws IOException {
    String manual = Files.readString(WorkingTree.resolve("docs/operating/DOCTOR.md"));

    for (Check check : Check.values()) {
      assertThat(manual).contains("\n### " + Json.name(check) + "\n");
    }
  }
}
