package dev.rondo.server.command.pubsub;

import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.FOR_SUBSCRIBERS;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.MAY_REPLICATE;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.PUBSUB;

import dev.rondo.cluster.async.Completions;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.EnclosingTransaction;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.table.ChannelSpec;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.redis.syntax.GlobPattern;
import dev.rondo.server.session.ClientConnection;
import dev.rondo.server.session.OwnSubscriptions;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.SubscriptionKind;
import dev.rondo.server.session.Subscriptions;
import dev.rondo.storage.Completion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** Declares the commands on channels. */
public final class PubSubCommands {
  private static final Handler HELP =
      HelpReply.of(
          "PUBSUB",
          "CHANNELS [<pattern>]",
          "    Return the currently active channels matching a <pattern> (default: '*').",
          "NUMPAT",
          "    Return number of subscriptions to patterns.",
          "NUMSUB [<channel> ...]",
          "    Return the number of subscribers for the specified channels, excluding",
          "    pattern subscriptions(default: no channels).",
          "SHARDCHANNELS [<pattern>]",
          "    Return the currently active shard level channels matching a <pattern> (default: '*').",
          "SHARDNUMSUB [<shardchannel> ...]",
          "    Return the number of subscribers for the specified shard level channel(s)");

  /** The memory of a message that waits for a commit, without its arguments. */
  private static final int MESSAGE_BYTES = 256;

  private final Subscriptions subscriptions;
  private final Broadcast broadcast;
  private final BooleanSupplier countsAllNodes;
  private final boolean isClientPortReplica;

  /**
   * @param subscriptions the subscriptions on this node
   * @param broadcast reaches the other nodes' clients
   * @param countsAllNodes whether PUBSUB counts the clients of all nodes
   * @param isClientPortReplica whether the slot map lists the client port as a replica beside the
   *     direct port
   */
  public PubSubCommands(
      Subscriptions subscriptions,
      Broadcast broadcast,
      BooleanSupplier countsAllNodes,
      boolean isClientPortReplica) {
    this.isClientPortReplica = isClientPortReplica;
    this.subscriptions = subscriptions;
    this.broadcast = broadcast;
    this.countsAllNodes = countsAllNodes;
  }

  /** The declarations of these commands. */
  public List<CommandSpec> rows() {
    List<CommandSpec> rows = new ArrayList<>();
    rows.addAll(subscribing());
    rows.addAll(publishing());
    rows.add(introspection());
    return rows;
  }

  private List<CommandSpec> subscribing() {
    return List.of(
        begin(SubscriptionKind.CHANNEL)
            .since("2.0.0")
            .summary("Sends this client what is published to channels."),
        begin(SubscriptionKind.PATTERN)
            .since("2.0.0")
            .summary("Sends this client what is published to channels that match patterns."),
        begin(SubscriptionKind.SHARD_CHANNEL)
            .keys(channels())
            .since("7.0.0")
            .summary("Sends this client what is published to shard channels."),
        end(SubscriptionKind.CHANNEL)
            .since("2.0.0")
            .summary("Ends subscriptions to channels, all of them when none is named."),
        end(SubscriptionKind.PATTERN)
            .since("2.0.0")
            .summary("Ends subscriptions to patterns, all of them when none is named."),
        end(SubscriptionKind.SHARD_CHANNEL)
            .keys(channels())
            .since("7.0.0")
            .summary("Ends subscriptions to shard channels, all of them when none is named."));
  }

  private CommandSpec begin(SubscriptionKind kind) {
    return CommandSpec.named(kind.subscribeName(), -2, PUBSUB, call -> subscribe(kind, call))
        .flags(CommandFlag.PUBSUB, NOSCRIPT, LOADING, STALE, FOR_SUBSCRIBERS)
        .channels(new ChannelSpec(true, kind == SubscriptionKind.PATTERN))
        .complexity("O(N) with N names");
  }

  private CommandSpec end(SubscriptionKind kind) {
    return CommandSpec.named(kind.unsubscribeName(), -1, PUBSUB, call -> unsubscribe(kind, call))
        .flags(CommandFlag.PUBSUB, NOSCRIPT, LOADING, STALE, FOR_SUBSCRIBERS)
        .complexity("O(N) with N names");
  }

  /** Cluster clients choose the node by the slot of a shard channel. */
  private static KeySpec channels() {
    return KeySpec.allFrom(1, 1, "not_key");
  }

  private List<CommandSpec> publishing() {
    return List.of(
        CommandSpec.named("publish", 3, PUBSUB, call -> publish(SubscriptionKind.CHANNEL, call))
            .flags(CommandFlag.PUBSUB, LOADING, STALE, FAST, MAY_REPLICATE)
            .channels(new ChannelSpec(false, false))
            .complexity("O(N+M) with N subscribers and M patterns")
            .since("2.0.0")
            .summary("Sends a message to all subscribers of a channel."),
        CommandSpec.named(
                "spublish", 3, PUBSUB, call -> publish(SubscriptionKind.SHARD_CHANNEL, call))
            .flags(CommandFlag.PUBSUB, LOADING, STALE, FAST, MAY_REPLICATE)
            .keys(KeySpec.one("not_key"))
            .channels(new ChannelSpec(false, false))
            .complexity("O(N) with N subscribers")
            .since("7.0.0")
            .summary("Sends a message to all subscribers of a shard channel."));
  }

  private CommandSpec introspection() {
    return CommandSpec.container(
            "pubsub",
            PUBSUB,
            inspecting("channels", -2, call -> names(SubscriptionKind.CHANNEL, call))
                .since("2.8.0")
                .summary(
                    "Lists the channels with subscribers, those of a pattern if one is given."),
            inspecting("help", 2, HELP).since("6.2.0").summary("Explains the subcommands."),
            inspecting("numpat", 2, this::patternCount)
                .since("2.8.0")
                .summary("Counts the patterns with subscribers."),
            inspecting("numsub", -2, call -> subscriberCounts(SubscriptionKind.CHANNEL, call))
                .since("2.8.0")
                .summary("Counts the subscribers of channels."),
            inspecting("shardchannels", -2, call -> names(SubscriptionKind.SHARD_CHANNEL, call))
                .since("7.0.0")
                .summary("Lists the shard channels with subscribers."),
            inspecting(
                    "shardnumsub",
                    -2,
                    call -> subscriberCounts(SubscriptionKind.SHARD_CHANNEL, call))
                .since("7.0.0")
                .summary("Counts the subscribers of shard channels."))
        .complexity("Depends on the subcommand")
        .since("2.8.0")
        .summary("Shows channels and their subscribers.");
  }

  private static CommandSpec inspecting(String name, int arity, Handler handler) {
    CommandSpec row = CommandSpec.named("pubsub|" + name, arity, PUBSUB, handler);
    return name.equals("help")
        ? row.flags(LOADING, STALE)
        : row.flags(CommandFlag.PUBSUB, LOADING, STALE);
  }

  // Subscribing.

  /** A client's subscriptions change on its event loop; EXEC may run on another thread. */
  private static void requireOwnLoop(Invocation call) {
    if (!call.mayWait()) {
      throw CommandException.refusal(
          "ERR %s isn't allowed for a DENY BLOCKING client".formatted(call.spec()));
    }
  }

  private void subscribe(SubscriptionKind kind, Invocation call) {
    requireOwnLoop(call);
    Session session = call.session();
    List<String> names = Bytes.texts(call.arguments(), 1);
    if (kind == SubscriptionKind.PATTERN) {
      names.forEach(name -> GlobPattern.checkLength(name.length()));
    }
    int[] counts = subscriptions.add(session, kind, names);
    if (counts == null) {
      throw CommandException.refusal(
          session.connection().memory().refusalOfState("more subscriptions"));
    }
    Runnable confirmation =
        () -> {
          session.subscriptions().awaitsConfirmation(false);
          call.replyAlways(out -> {
            for (int i = 0; i < counts.length; i++) {
              confirm(kind.subscribeName(), names.get(i), counts[i], out);
            }
          });
        };
    session.subscriptions().awaitsConfirmation(true);
    broadcast.whenSubscribed(kind, names, () -> session.connection().execute(confirmation));
  }

  private void unsubscribe(SubscriptionKind kind, Invocation call) {
    requireOwnLoop(call);
    Session session = call.session();
    OwnSubscriptions own = session.subscriptions();
    List<String> names =
        call.argumentCount() == 1 ? own.names(kind) : Bytes.texts(call.arguments(), 1);
    int[] counts = new int[names.size()];
    for (int i = 0; i < counts.length; i++) {
      subscriptions.remove(session, kind, names.get(i));
      counts[i] = own.countLike(kind);
    }
    int left = own.countLike(kind);
    call.replyAlways(out -> {
      for (int i = 0; i < counts.length; i++) {
        confirm(kind.unsubscribeName(), names.get(i), counts[i], out);
      }
      if (counts.length == 0) {
        out.push(3);
        out.bulk(kind.unsubscribeName());
        out.nil();
        out.integer(left);
      }
    });
  }

  private static void confirm(String word, String name, int count, ReplyWriter out) {
    out.push(3);
    out.bulk(word);
    out.bulk(Bytes.of(name));
    out.integer(count);
  }

  /** A transaction publishes after its commit, because it may still abort or run again. */
  private void publish(SubscriptionKind kind, Invocation call) {
    byte[] channel = call.argument(1);
    byte[] message = call.argument(2);
    ClientConnection sender = call.session().connection();
    if (!(call.keyspace() instanceof EnclosingTransaction transaction)) {
      Completion<Integer> done = call.answering((receivers, out) -> out.integer(receivers));
      send(kind, channel, message, sender, done::success);
      return;
    }
    boolean isAlone = broadcast.equals(Broadcast.NONE);
    Supplier<IntConsumer> amendment = isAlone ? null : transaction.amendment();
    transaction.afterCommit(
        () -> send(kind, channel, message, sender, amendment == null ? _ -> {} : amendment.get()),
        MESSAGE_BYTES + call.requestBytes());
    // a script uses the count before the message is sent
    int elsewhere =
        isAlone || amendment != null
            ? 0
            : transaction.askOnce(
                kind + Bytes.text(channel),
                done -> broadcast.countReceivers(kind, channel, done::success));
    int receivers = elsewhere + subscriptions.receivers(kind, channel);
    call.reply(out -> out.integer(receivers));
  }

  /**
   * @param sender gets its own message behind its pending replies
   */
  private void send(
      SubscriptionKind kind,
      byte[] channel,
      byte[] message,
      ClientConnection sender,
      IntConsumer receivers) {
    int here = subscriptions.publish(kind, channel, message, sender);
    broadcast.toOtherNodes(kind, channel, message, elsewhere -> receivers.accept(here + elsewhere));
  }

  // PUBSUB.

  private void names(SubscriptionKind kind, Invocation call) {
    if (call.argumentCount() > 3) {
      throw CommandException.subcommandSyntax("PUBSUB", call.argument(1));
    }
    GlobPattern pattern = call.argumentCount() == 3 ? GlobPattern.compile(call.argument(2)) : null;
    count(
        kind,
        List.of(),
        call,
        counts -> {
          List<byte[]> names =
              counts.keySet().stream()
                  .map(Bytes::of)
                  .filter(name -> pattern == null || pattern.matches(name))
                  .toList();
          return out -> {
            out.array(names.size());
            names.forEach(out::bulk);
          };
        });
  }

  private void subscriberCounts(SubscriptionKind kind, Invocation call) {
    List<String> names = Bytes.texts(call.arguments(), 2);
    if (names.isEmpty()) {
      call.reply(out -> out.array(0));
      return;
    }
    count(
        kind,
        names,
        call,
        counts ->
            out -> {
              out.array(2 * names.size());
              for (String name : names) {
                out.bulk(Bytes.of(name));
                out.integer(counts.getOrDefault(name, 0L));
              }
            });
  }

  private void patternCount(Invocation call) {
    count(SubscriptionKind.PATTERN, List.of(), call, counts -> out -> out.integer(counts.size()));
  }

  /**
   * Counts subscribers and replies. Inside EXEC and scripts, which do not query other nodes, only
   * local subscribers are counted. The same holds on the direct port, whose clients add up all
   * addresses. They send READONLY to the replica address, which must not count the node again.
   */
  private void count(
      SubscriptionKind kind,
      List<String> names,
      Invocation call,
      Function<Map<String, Long>, Reply> reply) {
    boolean isDirect = call.session().connection().isDirect();
    if (isClientPortReplica && !isDirect && call.session().levels().readOnly()) {
      call.reply(reply.apply(Map.of()));
      return;
    }
    if (!call.mayWait() || isDirect || !countsAllNodes.getAsBoolean()) {
      call.reply(reply.apply(subscriptions.subscribers(kind, names)));
      return;
    }
    broadcast.countSubscribers(
        kind,
        names,
        Completions.of(
            elsewhere -> {
              Map<String, Long> all = subscriptions.subscribers(kind, names);
              elsewhere.forEach((name, count) -> all.merge(name, count, Long::sum));
              call.reply(reply.apply(all));
            },
            cause -> call.fail(cause)));
  }
}
