package dev.rondo.server.command.cluster;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.NO_ASYNC_LOADING;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.CLUSTER;
import static dev.rondo.server.command.table.CommandGroup.RONDO;

import dev.rondo.cluster.NodeId;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Background;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.cluster.ClusterReport.KnownNode;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.server.session.Session;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Declares CLUSTER, ASKING, READONLY and READWRITE. A single node refuses them with Redis's text,
 * by which clients detect that there is no cluster.
 */
public final class ClusterCommands {
  private static final String OF_NODES = "O(N) with N ranges of slots";

  private static final Handler HELP =
      HelpReply.of(
          "CLUSTER",
          "ADMIT",
          "    Let the spare nodes of release 0.4.0 join the ring. Rondo's own.",
          "CANCEL",
          "    Cancel the ring change that is in progress. Rondo's own.",
          "COUNTKEYSINSLOT <slot>",
          "    Count the keys of a slot, in the selected database.",
          "FORGET <node-id>",
          "    Permanently remove a node that is down; the others share its slots.",
          "GETKEYSINSLOT <slot> <count>",
          "    Show keys of a slot, in the selected database.",
          "INFO",
          "    Return the state of the cluster.",
          "KEYSLOT <key>",
          "    Return the slot of a key.",
          "LEAVE <node-id>",
          "    Begin to take a node out of the ring, once others have its data. Rondo's own.",
          "LINKS",
          "    Show the connections to other nodes.",
          "MEMBERS",
          "    Show each node's settings, state and reachability. Rondo's own.",
          "MYID",
          "    Return the id of this node.",
          "MYSHARDID",
          "    Return the id of this node's shard, which is the node's.",
          "NODES",
          "    Show a line for each node:",
          "    <id> <ip:port@bus-port> <flags> <master> <ping> <pong> <epoch> <link> <slot> ...",
          "PLAN",
          "    Show the ring change that is in progress, and this node's part. Rondo's own.",
          "RANGES",
          "    Show each range of slots with the nodes that hold it. Rondo's own.",
          "REPAIR [START|RANGES]",
          "    Show the progress of anti-entropy, or start a full pass. Rondo's own.",
          "FORCE (FORGET <node-id> | REPLACE <lost-node-id> <new-node-id>)",
          "    Like FORGET and REPLACE, although transactions in doubt wait for the lost node.",
          "REPLACE <lost-node-id> <new-node-id>",
          "    Begin to replace a lost node with one that waits to join. Rondo's own.",
          "REPLICAS <node-id>",
          "    Show the replicas of the slots that a node coordinates.",
          "SERVE-ALONE",
          "    Let a restarted region serve without waiting for the others. Rondo's own.",
          "SHARDS",
          "    Show each master with its slots and their replicas.",
          "SLOT-STATS (SLOTSRANGE <first> <last> | ORDERBY key-count [LIMIT <n>] [ASC|DESC])",
          "    Count the keys of the slots that this node is the master of.",
          "SLOTS",
          "    Show for each range of slots its master and its replicas.",
          "WEIGH <node-id> <weight>",
          "    Begin to give a node another weight. Rondo's own.");

  private final @Nullable ClusterControl cluster;
  private final SlotsView view;
  private final Discovery discovery;
  private final Background background;
  private final SlotsReply slots;

  /**
   * @param cluster null on a single node
   * @param background runs long work
   */
  public ClusterCommands(
      @Nullable ClusterControl cluster,
      SlotsView view,
      Discovery discovery,
      Background background) {
    this.view = view;
    this.discovery = discovery;
    this.slots = new SlotsReply(view.listsReplicas());
    this.cluster = cluster;
    this.background = background;
  }

  /** The rows for the command table. */
  public List<CommandSpec> rows() {
    return List.of(
        ofConnection(
                "asking",
                Invocation::replyOk,
                "Lets the next command read a slot that is being moved.")
            .flags(FAST),
        ofConnection(
                "readonly", ClusterCommands::readOnly, "Allows stale reads on this connection.")
            .flags(FAST, LOADING, STALE),
        ofConnection("readwrite", ClusterCommands::readWrite, "Cancels READONLY.")
            .flags(FAST, LOADING, STALE),
        CommandSpec.container("cluster", CLUSTER)
            .with(queries())
            .with(adminQueries())
            .with(movingSlots())
            .with(changingMembers())
            .with(new PlanCommands(this::changes, background, this::inCluster).rows())
            .with(repairing())
            .since("3.0.0")
            .complexity("Depends on the subcommand")
            .summary("Shows and changes the cluster."));
  }

  private CommandSpec ofConnection(String name, Handler handler, String summary) {
    return CommandSpec.named(name, 1, CLUSTER, inCluster(handler))
        .categories("connection")
        .since("3.0.0")
        .summary(summary);
  }

  private CommandSpec[] queries() {
    return new CommandSpec[] {
      of("countkeysinslot", 3, SlotKeys::count, "Counts the keys of a slot.")
          .flags(STALE)
          .complexity("O(N) with N keys in the slot"),
      of("getkeysinslot", 4, SlotKeys::get, "Shows keys of a slot.")
          .flags(STALE)
          .complexity("O(N) with N keys shown")
          .tips("nondeterministic_output"),
      of("help", 2, HELP, "Explains the subcommands.").flags(LOADING, STALE).since("5.0.0"),
      varying("info", 2, this::info, "Returns the state of the cluster."),
      of("keyslot", 3, SlotKeys::slotOf, "Returns the slot of a key.")
          .flags(STALE)
          .complexity("O(N) with N bytes in the key"),
      varying("links", 2, topology(TopologyReplies::links), "Shows the connections between nodes.")
          .since("7.0.0"),
      CommandSpec.named("cluster|members", 2, RONDO, inCluster(topology(TopologyReplies::members)))
          .flags(STALE)
          .complexity(OF_NODES)
          .tips("nondeterministic_output")
          .summary("Shows each node's settings, state and reachability."),
      CommandSpec.named("cluster|ranges", 2, RONDO, inCluster(topology(TopologyReplies::ranges)))
          .flags(STALE)
          .complexity(OF_NODES)
          .tips("nondeterministic_output")
          .summary("Shows each range of slots with the nodes that hold it."),
      of("myid", 2, this::myId, "Returns this node's ID.").flags(STALE),
      varying("myshardid", 2, this::myId, "Returns the ID of this node's shard.").since("7.2.0"),
      varying("nodes", 2, ifShown(this::nodes), "Shows a line for each node.").complexity(OF_NODES),
      varying("shards", 2, ifShown(this::shards), "Shows slots with their nodes.")
          .complexity(OF_NODES)
          .since("7.0.0"),
      varying(
              "slot-stats",
              -4,
              call -> SlotStats.run(call, now(), cluster().local()),
              "Counts the keys of this node's slots.")
          .flags(LOADING)
          .tips("nondeterministic_output", "request_policy:all_shards")
          .complexity("O(N) with N keys in the slots")
          .since("8.2.0"),
      varying("slots", 2, ifShown(this::slots), "Shows which nodes have which slots.")
          .complexity(OF_NODES)
          .deprecated("7.0.0", "`CLUSTER SHARDS`")
    };
  }

  private CommandSpec[] adminQueries() {
    return new CommandSpec[] {
      varying(
              "count-failure-reports",
              3,
              ClusterCommands::notHere,
              "Counts the failure reports for a node.")
          .flags(ADMIN),
      varying("replicas", 3, this::replicas, "Shows a node's replicas.")
          .flags(ADMIN)
          .since("5.0.0"),
      varying("slaves", 3, this::replicas, "Shows a node's replicas.")
          .flags(ADMIN)
          .deprecated("5.0.0", "`CLUSTER REPLICAS`")
    };
  }

  private CommandSpec[] movingSlots() {
    return new CommandSpec[] {
      admin("addslots", -3, "Gives slots to this node."),
      admin("addslotsrange", -4, "Gives ranges of slots to this node.").since("7.0.0"),
      admin("delslots", -3, "Takes slots from this node."),
      admin("delslotsrange", -4, "Takes ranges of slots from this node.").since("7.0.0"),
      admin("flushslots", 2, "Takes all slots from this node."),
      admin("setslot", -4, "Sets the state of a slot.")
    };
  }

  private CommandSpec[] changingMembers() {
    return new CommandSpec[] {
      admin("bumpepoch", 2, "Raises the epoch.").tips("nondeterministic_output"),
      admin("failover", -2, "Makes this replica the master."),
      of("forget", 3, this::forget, "Removes a node from the cluster.")
          .flags(ADMIN, STALE, NO_ASYNC_LOADING),
      admin("meet", -4, "Adds a node to the cluster."),
      admin("replicate", 3, "Makes this node a replica."),
      of("reset", -2, ClusterCommands::notHere, "Makes this node forget the cluster.")
          .flags(ADMIN, STALE, NOSCRIPT),
      admin("saveconfig", 2, "Saves this node's cluster state to disk."),
      admin("set-config-epoch", 3, "Sets the epoch of a new node.")
    };
  }

  private CommandSpec[] repairing() {
    return new CommandSpec[] {
      CommandSpec.named("cluster|repair", -2, RONDO, inCluster(this::repair))
          .flags(ADMIN, STALE)
          .complexity("O(N) with N ranges of slots")
          .tips("nondeterministic_output")
          .summary("Shows the progress of anti-entropy, or starts it.")
    };
  }

  private void repair(Invocation call) {
    RepairReplies.run(call, cluster().repair());
  }

  private CommandSpec varying(String name, int arity, Handler handler, String summary) {
    return of(name, arity, handler, summary).flags(STALE).tips("nondeterministic_output");
  }

  private CommandSpec admin(String name, int arity, String summary) {
    return of(name, arity, ClusterCommands::notHere, summary).flags(ADMIN, STALE, NO_ASYNC_LOADING);
  }

  private CommandSpec of(String name, int arity, Handler handler, String summary) {
    return CommandSpec.named("cluster|" + name, arity, CLUSTER, inCluster(handler))
        .since("3.0.0")
        .summary(summary);
  }

  private Handler inCluster(Handler handler) {
    return cluster == null ? ClusterCommands::refuse : handler;
  }

  private Handler ifShown(Handler handler) {
    return call -> {
      discovery.checkMap(call.session());
      requireService(call);
      handler.handle(call);
    };
  }

  /**
   * Fails on a node that is cut off at the connection's level. Clients leave a node only if its
   * PING fails, and would believe its slot map, in which it has all slots. Transactions and scripts
   * are exempt, because they may run on another node.
   */
  public void requireService(Invocation call) {
    if (cluster != null && call.mayWait() && cluster.isCutOff().test(call.consistency().read())) {
      throw CommandException.refusal(
          "CLUSTERDOWN this node reaches too few replicas of most slots");
    }
  }

  private static void refuse(Invocation call) {
    throw CommandException.refusal(Discovery.NO_CLUSTER);
  }

  /** Unsupported, because nodes discover each other by gossip and assign slots automatically. */
  private static void notHere(Invocation call) {
    String subcommand = call.text(1).toUpperCase(Locale.ROOT);
    throw CommandException.refusal(
        "ERR CLUSTER "
            + subcommand
            + " is not supported: nodes join and share slots by themselves");
  }

  private ClusterControl cluster() {
    return Objects.requireNonNull(cluster, "a single node refuses these commands");
  }

  private ClusterReport now() {
    return cluster().report().get();
  }

  private RingChanges changes() {
    return cluster().changes();
  }

  /** The current cluster state, with the TLS ports if this client uses TLS. */
  private ClusterReport now(Invocation call) {
    return call.session().connection().isEncrypted() ? now().forEncryptedClients() : now();
  }

  /** The cluster as a client sees it. Rondo's own subcommands give tools the real one. */
  private SlotMap slotMap(Invocation call) {
    Session session = call.session();
    ClusterReport report = now();
    SlotMap map = new SlotMap(report, session.connection().isEncrypted());
    if (discovery.hasOneMaster(session)) {
      if (report.present().size() > 1 && Discovery.isJedisOrLettuce(session)) {
        cluster().onOneMaster().run();
      }
    } else if (!Discovery.asksEachRange(session) || map.hasOneRangePerMaster()) {
      return map;
    }
    String address = session.connection().remoteAddress();
    return map.withOneMaster(
        cluster().masterFor().apply(address.substring(0, Math.max(0, address.lastIndexOf(':')))));
  }

  private void info(Invocation call) {
    discovery.checkInfo(call.session());
    replyText(call, InfoText.of(now(), cluster().servesKeys().getAsBoolean()));
  }

  private static void replyText(Invocation call, String text) {
    call.reply(out -> out.verbatim("txt", text));
  }

  private Handler topology(Function<ClusterReport, Reply> reply) {
    return call -> call.reply(reply.apply(now(call)));
  }

  private void nodes(Invocation call) {
    replyText(call, new NodesText(slotMap(call)).nodes(view == SlotsView.ALL_IN_NODES));
  }

  private void slots(Invocation call) {
    call.reply(slots.of(slotMap(call)));
  }

  private void shards(Invocation call) {
    call.reply(TopologyReplies.shards(slotMap(call), view.listsReplicas()));
  }

  private void myId(Invocation call) {
    String id = ClusterIds.of(now().self());
    call.reply(out -> out.bulk(id));
  }

  private void replicas(Invocation call) {
    SlotMap map = slotMap(call);
    String id = call.text(2);
    for (KnownNode node : map.report().present()) {
      if (ClusterIds.of(node.id()).equalsIgnoreCase(id)) {
        List<String> lines = new NodesText(map).replicasOf(node);
        call.reply(out -> writeLines(lines, out));
        return;
      }
    }
    throw CommandException.refusal("ERR Unknown node " + id);
  }

  /** The first 16 digits of the node's id are enough. */
  private void forget(Invocation call) {
    String text = call.text(2);
    NodeId node =
        ClusterIds.parse(text)
            .orElseThrow(() -> CommandException.refusal("ERR Unknown node " + text));
    background.answerOk(call, () -> PlanCommands.take(_ -> forget(node, text), call));
  }

  private void forget(NodeId node, String text) {
    changes().requireNoDoubts(node);
    PlanCommands.forget(changes(), node, text);
  }

  private static void writeLines(List<String> lines, ReplyWriter out) {
    out.array(lines.size());
    lines.forEach(out::bulk);
  }

  private static void readOnly(Invocation call) {
    call.session().levels().readOnly(true);
    call.replyOk();
  }

  private static void readWrite(Invocation call) {
    call.session().levels().readOnly(false);
    call.replyOk();
  }
}
