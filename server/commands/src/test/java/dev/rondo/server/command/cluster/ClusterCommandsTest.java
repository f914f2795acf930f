package dev.rondo.server.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.membership.gossip.MembershipView.Status;
import dev.rondo.cluster.placement.movement.MoveProgress;
import dev.rondo.cluster.placement.ringchange.ForgetResult;
import dev.rondo.cluster.placement.ringchange.PlanRefusedException;
import dev.rondo.cluster.repair.antientropy.RepairStatus;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.simulation.HeapStores;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.acl.Users;
import dev.rondo.server.command.Background;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandFacts;
import dev.rondo.server.command.CommandHarness;
import dev.rondo.server.command.Transcript;
import dev.rondo.server.command.connection.ConnectionCommands;
import dev.rondo.server.command.strings.StringCommands;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.transactions.TransactionCommands;
import dev.rondo.server.config.consistency.ConsistencyPolicy;
import dev.rondo.server.session.ClientPause;
import dev.rondo.server.session.Monitors;
import dev.rondo.server.session.Sessions;
import dev.rondo.server.session.Subscriptions;
import dev.rondo.server.session.tracking.TrackedKeys;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.version.HybridClock;
import java.io.IOException;
import java.io.InputStream;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The formats were compared with those of a Redis 7.0.15 Cluster. */
final class ClusterCommandsTest {
  private static final String ID_1 = "0000000000000001".repeat(2) + "00000000";
  private static final String ID_2 = "0000000000000002".repeat(2) + "00000000";
  private static final String ID_3 = "0000000000000003".repeat(2) + "00000000";

  private @Nullable CommandHarness node;
  private ClusterFixture cluster = new ClusterFixture();
  private SlotsView view = SlotsView.ALL;
  private Discovery discovery = new Discovery(true, false, 0);
  private Set<Level> cutOff = Set.of();
  private int oneMasterMaps;

  @AfterEach
  void close() {
    if (node != null) {
      node.close();
    }
  }

  private CommandHarness open(@Nullable Supplier<ClusterReport> report) {
    CommandHarness.SettableClock nodeClock = new CommandHarness.SettableClock();
    Store store = HeapStores.open(1 << 20, nodeClock, 1);
    ClusterCommands commands =
        new ClusterCommands(
            report == null
                ? null
                : new ClusterControl(
                    report,
                    () -> true,
                    level -> cutOff.contains(level),
                    _ -> ClusterFixture.TWO,
                    () -> oneMasterMaps++,
                    new TestChanges(),
                    repair,
                    new Replica(
                            store,
                            nodeClock,
                            new HybridClock(nodeClock),
                            Deletions.PURGE,
                            ClockPruning.DEFAULT)
                        .keyspace()),
            view,
            discovery,
            new Background(Runnable::run));
    List<CommandSpec> rows = new ArrayList<>(commands.rows());
    rows.addAll(new StringCommands(() -> 512L << 20).rows());
    rows.addAll(new TransactionCommands().rows());
    InstantSource clock = InstantSource.system();
    rows.addAll(
        new ConnectionCommands(
                () -> "7.2.5",
                report != null,
                CommandHarness.DATABASES,
                new Users(() -> "", () -> false),
                new Sessions(),
                new TrackedKeys(new Sessions(), () -> 0, () -> 0, () -> 0, 0),
                new Monitors(clock),
                new Subscriptions(),
                new ClientPause(clock),
                (_, _) -> false,
                clock)
            .rows(commands::requireService));
    CommandHarness opened = CommandHarness.over(store, nodeClock, rows);
    node = opened;
    return opened;
  }

  private int repairs;

  private final RepairControl repair =
      new RepairControl(
          () ->
              new RepairStatus(
                  true,
                  true,
                  64,
                  128,
                  5,
                  2,
                  9,
                  1,
                  4,
                  3,
                  0,
                  700,
                  6,
                  List.of(new RepairStatus.Range(0, 63, 8), new RepairStatus.Range(64, 127, 7))),
          () -> repairs++);

  @Test
  void reportsAndStartsRepair() {
    CommandHarness client = member();
    assertThat(shown(client.run("CLUSTER", "REPAIR")))
        .startsWith("*28 $7 pressed :1 $9 under-way :1 $10 slots-done :64 $5 slots :128")
        .contains("$15 oldest-compared :7 ", "$11 differences :4 $6 mended :3");
    assertThat(shown(client.run("CLUSTER", "REPAIR", "ranges")))
        .isEqualTo("*2 *3 :0 :63 :8 *3 :64 :127 :7");
    assertThat(repairs).isZero();
    assertThat(client.run("CLUSTER", "REPAIR", "START")).isEqualTo("+OK\r\n");
    assertThat(repairs).isEqualTo(1);
    assertThat(client.run("CLUSTER", "REPAIR", "what")).isEqualTo("-ERR syntax error\r\n");
  }

  /** Seen by node 1: 10001-16382 have node 3 first, and 5000-10000 are not in its centre. */
  @Test
  void clientsAreKeptInTheirDataCentre() {
    CommandHarness client = member();
    cluster.set(1, "east", MemberState.UP, Status.LIVE);
    cluster.set(2, "east", MemberState.UP, Status.LIVE);
    cluster.set(3, "west", MemberState.UP, Status.LIVE);
    assertThat(shown(client.run("CLUSTER", "SLOTS")))
        .contains(":5000 :10000 *4 $9 127.0.0.1 :7002 ", ":10001 :16382 *4 $9 127.0.0.1 :7001 ")
        .doesNotContain(":7003");
    assertThat(client.run("CLUSTER", "SHARDS")).contains("replica").doesNotContain(":7003");
    assertThat(client.run("CLUSTER", "REPLICAS", ID_2)).doesNotContain(":7003");
    assertThat(client.run("CLUSTER", "RANGES")).as("for tools").contains(":7003");
    cluster.set(2, "east", MemberState.UP, Status.DOWN);
    assertThat(shown(client.run("CLUSTER", "SLOTS")))
        .contains(":5000 :10000 *4 $9 127.0.0.1 :7003 ");
  }

  @Test
  void shardsOmitNodesThatWaitToJoinInAnotherDataCentre() {
    cluster.withoutRing();
    cluster.set(1, "east", MemberState.UP, Status.LIVE);
    cluster.set(2, "east", MemberState.JOINING, Status.LIVE);
    cluster.set(3, "west", MemberState.JOINING, Status.LIVE);
    assertThat(member().run("CLUSTER", "SHARDS")).contains(":7002").doesNotContain(":7003");
  }

  private final List<NodeId> forgotten = new ArrayList<>();

  private final List<String> changed = new ArrayList<>();
  private @Nullable Topology topology;

  /** Node 1 of a cluster, where 2 answers and 3 is gone. */
  private final class TestChanges implements RingChanges {
    @Override
    public void merge(NodeId cluster) {
      throw new PlanRefusedException("no node of cluster " + cluster + " is in contact");
    }

    @Override
    public ForgetResult forget(NodeId id) {
      if (id.actor() == 3) {
        forgotten.add(id);
        return ForgetResult.DONE;
      }
      return id.actor() == 2
          ? ForgetResult.LIVE
          : id.actor() == 1 ? ForgetResult.SELF : ForgetResult.UNKNOWN;
    }

    @Override
    public void leave(NodeId node) {
      changed.add("leave " + node.actor());
    }

    @Override
    public void replace(NodeId lost, NodeId fresh) {
      changed.add("replace " + lost.actor() + " by " + fresh.actor());
    }

    @Override
    public void reweigh(NodeId node, int weight) {
      changed.add("weigh " + node.actor() + " " + weight);
    }

    @Override
    public void admitSpares() {
      throw new PlanRefusedException("this ring keeps no spare node out");
    }

    @Override
    public void cancel() {
      changed.add("cancel");
    }

    @Override
    public void serveAlone() {
      changed.add("serve alone");
    }

    @Override
    public @Nullable Topology topology() {
      return topology;
    }

    @Override
    public MoveProgress progress() {
      return new MoveProgress(3, 8, 5_000, 70, 900);
    }

    @Override
    public NodeId self() {
      return new NodeId(1);
    }

    @Override
    public boolean isServing(NodeId node) {
      return node.actor() != 3;
    }
  }

  @Test
  void changesTheRing() {
    CommandHarness client = member();
    assertThat(client.run("CLUSTER", "LEAVE", ID_2)).isEqualTo("+OK\r\n");
    assertThat(client.run("CLUSTER", "REPLACE", ID_3, "0000000000000004")).isEqualTo("+OK\r\n");
    assertThat(client.run("CLUSTER", "WEIGH", ID_2, "200")).isEqualTo("+OK\r\n");
    assertThat(client.run("CLUSTER", "CANCEL")).isEqualTo("+OK\r\n");
    assertThat(changed).containsExactly("leave 2", "replace 3 by 4", "weigh 2 200", "cancel");
    assertThat(client.run("CLUSTER", "LEAVE", "nobody")).isEqualTo("-ERR Unknown node nobody\r\n");
    assertThat(client.run("CLUSTER", "WEIGH", ID_2, "much"))
        .isEqualTo("-ERR value is not an integer or out of range\r\n");
  }

  @Test
  void showsTheChangeOfTheRing() {
    CommandHarness client = member();
    assertThat(shown(client.run("CLUSTER", "PLAN"))).contains("$4 kind $4 none");
    TokenAllocator allocator = new TokenAllocator(new NodeId(1));
    RingNode third = new RingNode(new NodeId(3), 100, "", "");
    Ring ring = allocator.create(List.of(new RingNode(new NodeId(1), 100, "", "")), 3);
    topology =
        Topology.of(ring)
            .begin(Plan.Kind.JOIN, allocator.join(ring, third), List.of(), new NodeId(1));
    assertThat(shown(client.run("CLUSTER", "PLAN")))
        .contains("$5 epoch :2", "$4 kind $4 join", "$5 phase $7 prepare")
        .contains("$5 nodes :1", "$12 target-nodes :2", "$9 waits-for $40 " + ID_3)
        .contains("$11 slots-taken :3", "$13 slots-to-take :8", "$11 bytes-taken :5000");
  }

  @Test
  void forgetsALostNode() {
    CommandHarness client = member();
    assertThat(client.run("CLUSTER", "FORGET", ID_1))
        .isEqualTo("-ERR I tried hard but I can't forget myself...\r\n");
    assertThat(client.run("CLUSTER", "FORGET", ID_2))
        .isEqualTo("-ERR node " + ID_2 + " answers: only a node that is gone can be forgotten\r\n");
    for (String unknown : List.of("x", "0000000000000004", ID_3.replace("3000", "3001"))) {
      assertThat(client.run("CLUSTER", "FORGET", unknown))
          .isEqualTo("-ERR Unknown node " + unknown + "\r\n");
    }
    assertThat(client.run("CLUSTER", "FORGET", ID_3)).isEqualTo("+OK\r\n");
    assertThat(client.run("CLUSTER", "FORGET", "0000000000000003")).isEqualTo("+OK\r\n");
    assertThat(forgotten).containsExactly(new NodeId(3), new NodeId(3));
  }

  private CommandHarness member() {
    return open(() -> cluster.report());
  }

  private static String shown(String reply) {
    return reply.replace("\r\n", " ").stripTrailing();
  }

  @TestFactory
  Stream<DynamicTest> refusesWhatNeedsACluster() {
    return Transcript.tests(getClass(), "alone.transcript", open(null));
  }

  private CommandHarness oneServer(String library) {
    discovery = new Discovery(false, false, 27_001);
    CommandHarness opened = open(() -> cluster.report());
    opened.session().libraryName(library);
    return opened;
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "rueidis", "SE.Redis", "ioredis", "jedisx", "vertx-redis-client"})
  void theClientPortRefusesTheSlotMapAndNamesTheDirectPort(String library) {
    CommandHarness client = oneServer(library);
    for (String map : List.of("SLOTS", "SHARDS", "NODES")) {
      assertThat(client.run("CLUSTER", map))
          .startsWith("-ERR This instance has cluster support disabled")
          .contains("direct port 27001");
    }
    assertThat(client.run("CLUSTER", "INFO")).contains("cluster_state:ok");
    client.session().name("redisinsight-common-1234");
    assertThat(client.run("CLUSTER", "INFO")).startsWith("-ERR This instance has cluster");
  }

  @ParameterizedTest
  @ValueSource(strings = {"jedis", "Lettuce", "Lettuce(spring-data-redis_v4.2.0)"})
  void jedisAndLettuceGetOneMasterUntilItFails(String library) {
    CommandHarness client = oneServer(library);
    assertThat(client.run("CLUSTER", "SLOTS"))
        .startsWith("*1\r\n*5\r\n:0\r\n:16383\r\n")
        .containsSubsequence(":7002", ":7001", ":7003");
    assertThat(client.run("CLUSTER", "SHARDS")).startsWith("*1\r\n").containsOnlyOnce("master");
    assertThat(client.run("CLUSTER", "NODES"))
        .contains(
            ":7001@17001 myself,slave " + ID_2,
            ":7002@17002 master - 0 0 5 connected 0-16383\n",
            ":7003@17003 slave " + ID_2);
    assertThat(oneMasterMaps).isEqualTo(3);

    cluster.set(2, MemberState.UP, Status.SUSPECT).set(3, "far", MemberState.UP, Status.LIVE);
    assertThat(client.run("CLUSTER", "NODES"))
        .contains("myself,master - 0 0 5 connected 0-16383\n", "slave,fail? " + ID_1)
        .doesNotContain(ID_3);
  }

  @Test
  void aNodeThatLosesMostOthersStillListsThem() {
    CommandHarness client = oneServer("jedis");
    cluster.set(3, MemberState.UP, Status.SUSPECT);
    assertThat(client.run("CLUSTER", "SLOTS")).doesNotContain(":7003");
    cluster.set(2, MemberState.UP, Status.SUSPECT);
    assertThat(client.run("CLUSTER", "SLOTS")).containsSubsequence(":7001", ":7002", ":7003");
  }

  @Test
  void aConfiguredDirectPortGivesJedisAllMasters() {
    discovery = new Discovery(false, true, 6381);
    CommandHarness client = open(cluster::report);
    client.session().libraryName("jedis");
    assertThat(client.run("CLUSTER", "SLOTS")).startsWith("*4\r\n");
    assertThat(oneMasterMaps).isZero();
  }

  @Test
  void vertxNeverGetsTwoRangesOfOneMaster() {
    CommandHarness client = open(cluster::report);
    assertThat(client.run("CLUSTER", "SLOTS")).startsWith("*4\r\n");
    client.session().libraryName("vertx-redis-client(quarkus)");
    assertThat(client.run("CLUSTER", "SLOTS")).startsWith("*1\r\n");
    assertThat(oneMasterMaps).isZero();
  }

  @Test
  void aNodeThatIsCutOffRefusesPingAndTheSlotMap() {
    CommandHarness client = open(cluster::report);
    client.policy(ConsistencyPolicy.of(Consistency.QUORUM));
    cutOff = Set.of(Level.Named.ALL);
    assertThat(client.run("PING")).isEqualTo("+PONG\r\n");

    cutOff = Set.of(Level.Named.QUORUM);
    for (String line :
        List.of("PING", "PING x", "CLUSTER SLOTS", "CLUSTER SHARDS", "CLUSTER NODES")) {
      assertThat(client.runLine(line)).as(line).startsWith("-CLUSTERDOWN ");
    }
    for (String line :
        List.of("HELLO", "ECHO x", "CLUSTER INFO", "CLUSTER MEMBERS", "CLUSTER RANGES")) {
      assertThat(client.runLine(line)).as(line).doesNotStartWith("-");
    }
  }

  @TestFactory
  Stream<DynamicTest> answersWhatRedisClusterAnswers() {
    return Transcript.tests(getClass(), "cluster.transcript", member());
  }

  @Test
  void commandInfoMatchesRedis() throws IOException {
    List<CommandSpec> rows =
        new ClusterCommands(null, view, discovery, new Background(Runnable::run))
            .rows().stream()
                .flatMap(row -> Stream.concat(Stream.of(row), row.subcommands().values().stream()))
                .toList();
    assertThat(rows).allSatisfy(row -> assertThat(row.summary()).endsWith("."));
    String name = "cluster.facts";
    try (InputStream in = Objects.requireNonNull(getClass().getResourceAsStream(name), name)) {
      assertThat(
              CommandFacts.of(
                  rows.stream().filter(row -> row.group() != CommandGroup.RONDO).toList()))
          .containsExactlyInAnyOrderElementsOf(Bytes.text(in.readAllBytes()).lines().toList());
    }
  }

  @Test
  void slotsWithoutReplicasGiveEachNodeOneRole() {
    view = SlotsView.MASTERS;

    CommandHarness client = member();
    assertThat(client.run("CLUSTER", "SHARDS")).contains("master").doesNotContain("\nreplica\r");
    assertThat(shown(client.run("CLUSTER", "SLOTS")))
        .startsWith("*4 *3 :0 :4999 *4 $9 127.0.0.1 :7001 $40 " + ID_1 + " *0 *3 :5000 :10000 ");
  }

  @Test
  void slotsInBothProtocols() {
    CommandHarness client = member();
    String one = "*4 $9 127.0.0.1 :7001 $40 " + ID_1 + " *0 ";
    String two = "*4 $9 127.0.0.1 :7002 $40 " + ID_2 + " *0 ";
    String three = "*4 $9 127.0.0.1 :7003 $40 " + ID_3 + " *0 ";
    String expected =
        "*4 "
            + ("*4 :0 :4999 " + one + two)
            + ("*4 :5000 :10000 " + two + three)
            + ("*4 :10001 :16382 " + three + one)
            + ("*4 :16383 :16383 " + one + two);
    assertThat(client.run("CLUSTER", "SLOTS")).isEqualTo(expected.replace(" ", "\r\n"));

    client.session().respVersion(RespVersion.RESP3);
    assertThat(client.run("CLUSTER", "SLOTS"))
        .isEqualTo(expected.replace(" *0 ", " %0 ").replace(" ", "\r\n"));
  }

  private static String shardNode(int node, String id, String role, String health) {
    return "%7 $2 id $40 "
        + id
        + " $4 port :700"
        + node
        + " $2 ip $9 127.0.0.1 $8 endpoint $9 127.0.0.1 $4 role $"
        + role.length()
        + " "
        + role
        + " $18 replication-offset :5 $6 health $"
        + health.length()
        + " "
        + health
        + " ";
  }

  @Test
  void shardsInBothProtocols() {
    CommandHarness client = member();
    String online = "online";
    String expected =
        "*3 "
            + "%2 $5 slots *4 :0 :4999 :16383 :16383 $5 nodes *2 "
            + shardNode(1, ID_1, "master", online)
            + shardNode(2, ID_2, "replica", online)
            + "%2 $5 slots *2 :5000 :10000 $5 nodes *2 "
            + shardNode(2, ID_2, "master", online)
            + shardNode(3, ID_3, "replica", online)
            + "%2 $5 slots *2 :10001 :16382 $5 nodes *2 "
            + shardNode(3, ID_3, "master", online)
            + shardNode(1, ID_1, "replica", online);
    assertThat(client.run("CLUSTER", "SHARDS"))
        .isEqualTo(expected.replace("%7", "*14").replace("%2", "*4").replace(" ", "\r\n"));

    client.session().respVersion(RespVersion.RESP3);
    assertThat(client.run("CLUSTER", "SHARDS")).isEqualTo(expected.replace(" ", "\r\n"));
  }

  @Test
  void anotherReplicaStandsInForAMasterThatIsDown() {
    cluster.set(1, MemberState.UP, Status.DOWN);
    CommandHarness client = member();
    String slots = shown(client.run("CLUSTER", "SLOTS"));
    assertThat(slots)
        .startsWith("*4 *3 :0 :4999 *4 $9 127.0.0.1 :7002 ")
        .contains(" *3 :10001 :16382 *4 $9 127.0.0.1 :7003 ")
        .doesNotContain(ID_1);

    client.session().respVersion(RespVersion.RESP3);
    assertThat(shown(client.run("CLUSTER", "RANGES")) + " ")
        .contains(
            "nodes *2 "
                + shardNode(2, ID_2, "master", "online")
                + shardNode(1, ID_1, "replica", "fail"));
    assertThat(client.run("CLUSTER", "NODES"))
        .contains(ID_1 + " 127.0.0.1:7001@17001 myself,master,fail - 0 0 5 disconnected\n")
        .contains(ID_2 + " 127.0.0.1:7002@17002 master - 0 0 5 connected 0-10000 16383\n");
    assertThat(client.run("CLUSTER", "INFO")).contains("cluster_state:ok\r\n");
  }

  @Test
  void aMasterHasOneShardAndIsOnlineWhileItIsLive() {
    cluster.set(1, MemberState.UP, Status.DOWN).set(2, MemberState.CATCHING_UP, Status.LIVE);
    cluster.set(3, MemberState.CATCHING_UP, Status.LIVE);
    CommandHarness client = member();
    client.session().respVersion(RespVersion.RESP3);
    assertThat(shown(client.run("CLUSTER", "SHARDS")))
        .startsWith(
            "*2 %2 $5 slots *6 :0 :4999 :5000 :10000 :16383 :16383 $5 nodes *3 "
                + shardNode(2, ID_2, "master", "online")
                + shardNode(1, ID_1, "replica", "fail")
                + shardNode(3, ID_3, "replica", "loading"));
  }

  @Test
  void aReplicaThatCatchesUpIsNoMaster() {
    cluster.set(1, MemberState.CATCHING_UP, Status.LIVE);
    CommandHarness client = member();
    client.session().respVersion(RespVersion.RESP3);
    assertThat(shown(client.run("CLUSTER", "RANGES")) + " ")
        .contains(
            "nodes *2 "
                + shardNode(2, ID_2, "master", "online")
                + shardNode(1, ID_1, "replica", "loading"));
  }

  @Test
  void slotsWithoutALiveReplicaFail() {
    cluster.set(2, MemberState.UP, Status.DOWN).set(3, MemberState.UP, Status.SUSPECT);
    CommandHarness client = member();
    assertThat(client.run("CLUSTER", "INFO"))
        .contains("cluster_state:fail\r\n")
        .contains("cluster_slots_assigned:16384\r\n")
        .contains("cluster_slots_ok:11383\r\n")
        .contains("cluster_slots_pfail:5001\r\n")
        .contains("cluster_slots_fail:0\r\n")
        .contains("cluster_known_nodes:3\r\n");
    assertThat(client.run("CLUSTER", "NODES"))
        .contains(" master,fail - 0 0 5 disconnected 5000-10000\n")
        .contains(" master,fail? - 0 0 5 disconnected\n");
    assertThat(shown(client.run("CLUSTER", "SLOTS")))
        .contains(" *3 :5000 :10000 *4 $9 127.0.0.1 :7002 ");

    cluster.set(3, MemberState.UP, Status.DOWN);
    assertThat(client.run("CLUSTER", "INFO"))
        .contains("cluster_slots_pfail:0\r\ncluster_slots_fail:5001\r\n");
  }

  @Test
  void aNodeThatLeftIsForgottenButByMembers() {
    cluster.set(3, MemberState.LEFT, Status.DOWN);
    CommandHarness client = member();
    assertThat(client.run("CLUSTER", "NODES")).doesNotContain(ID_3);
    assertThat(client.run("CLUSTER", "SHARDS")).doesNotContain(ID_3);
    assertThat(client.run("CLUSTER", "REPLICAS", ID_3))
        .isEqualTo("-ERR Unknown node " + ID_3 + "\r\n");
    assertThat(client.run("CLUSTER", "INFO")).contains("cluster_known_nodes:2\r\n");
    assertThat(shown(client.run("CLUSTER", "MEMBERS")))
        .contains(ID_3)
        .contains(" $5 state $4 left $6 status $4 down ");
  }

  @Test
  void beforeThereIsARing() {
    cluster.withoutRing();
    CommandHarness client = member();
    assertThat(client.run("CLUSTER", "SLOTS")).isEqualTo("*0\r\n");
    assertThat(client.run("CLUSTER", "INFO"))
        .contains("cluster_state:fail\r\ncluster_slots_assigned:0\r\n")
        .contains("cluster_size:0\r\ncluster_current_epoch:0\r\n");
    client.session().respVersion(RespVersion.RESP3);
    assertThat(shown(client.run("CLUSTER", "SHARDS")))
        .startsWith("*3 %2 $5 slots *0 $5 nodes *1 %7 $2 id $40 " + ID_1);
  }

  @Test
  void readOnlyLastsUntilReadWrite() {
    CommandHarness client = member();
    assertThat(client.run("READONLY")).isEqualTo("+OK\r\n");
    assertThat(client.session().levels().readOnly()).isTrue();
    assertThat(client.run("READWRITE")).isEqualTo("+OK\r\n");
    assertThat(client.session().levels().readOnly()).isFalse();
  }

  @Test
  void keysOfASlotBeyondAChunk() {
    CommandHarness client = member();
    int keys = 2500;
    for (int i = 0; i < keys; i++) {
      client.run("SET", "{tag}" + i, "v");
      client.run("SET", "other" + i, "v");
    }
    assertThat(client.run("CLUSTER", "KEYSLOT", "{tag}1")).isEqualTo(":8338\r\n");
    assertThat(client.run("CLUSTER", "COUNTKEYSINSLOT", "8338")).isEqualTo(":" + keys + "\r\n");
    List<String> shown = client.run("CLUSTER", "GETKEYSINSLOT", "8338", "1200").lines().toList();
    assertThat(shown.getFirst()).isEqualTo("*1200");
    assertThat(shown.stream().filter(line -> line.startsWith("{tag}")).distinct()).hasSize(1200);
  }

  @Test
  void theKeptReplyOfSlotsFollowsMembersRingAndProtocol() {
    CommandHarness client = member();
    String first = client.run("CLUSTER", "SLOTS");
    assertThat(client.run("CLUSTER", "SLOTS")).isEqualTo(first).contains(ID_2).doesNotContain("%0");

    client.run("HELLO", "3");
    assertThat(client.run("CLUSTER", "SLOTS")).contains("%0");

    cluster.set(2, MemberState.UP, Status.DOWN);
    assertThat(client.run("CLUSTER", "SLOTS")).doesNotContain(ID_2);

    cluster.withoutRing();
    assertThat(client.run("CLUSTER", "SLOTS")).isEqualTo("*0\r\n");
  }
}
