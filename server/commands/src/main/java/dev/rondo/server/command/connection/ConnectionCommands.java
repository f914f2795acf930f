package dev.rondo.server.command.connection;

import static dev.rondo.server.command.table.CommandFlag.ALLOW_BUSY;
import static dev.rondo.server.command.table.CommandFlag.CONTROLS_TRANSACTION;
import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.FOR_SUBSCRIBERS;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.NO_AUTH;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandFlag.WHOLE_KEYSPACE;
import static dev.rondo.server.command.table.CommandGroup.CONNECTION;

import dev.rondo.server.acl.Users;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.keys.DatabaseIndex;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.server.session.ClientPause;
import dev.rondo.server.session.Monitors;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import dev.rondo.server.session.Subscriptions;
import dev.rondo.server.session.tracking.TrackedKeys;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The declarations of this package, and the handlers of the short ones. */
public final class ConnectionCommands {
  private static final byte[] NOTHING = {};

  private final int databases;
  private final Monitors monitors;
  private final Subscriptions subscriptions;
  private final TrackedKeys tracked;
  private final Login login;
  private final HelloCommand hello;
  private final ClientCommands client;

  /**
   * @param serverVersion the version of Redis that HELLO names
   * @param clusterEnabled whether the client port reports a cluster, for HELLO
   * @param databases how many databases there are
   * @param clock the clock of the sessions' timestamps
   * @param unblocking ends a client's wait
   */
  public ConnectionCommands(
      Supplier<String> serverVersion,
      boolean clusterEnabled,
      int databases,
      Users users,
      Sessions sessions,
      TrackedKeys tracked,
      Monitors monitors,
      Subscriptions subscriptions,
      ClientPause pause,
      Unblocking unblocking,
      InstantSource clock) {
    this.databases = databases;
    this.monitors = monitors;
    this.subscriptions = subscriptions;
    this.tracked = tracked;
    this.login = new Login(users);
    this.hello = new HelloCommand(serverVersion, clusterEnabled, login);
    this.client = new ClientCommands(users, sessions, tracked, pause, unblocking, clock);
  }

  /**
   * The declarations of these commands.
   *
   * @param moreOfClient further subcommands of CLIENT
   */
  public List<CommandSpec> rows(CommandSpec... moreOfClient) {
    return rows(_ -> {}, moreOfClient);
  }

  /**
   * The declarations, with further subcommands of CLIENT.
   *
   * @param requireService throws the error of PING on a node that cannot serve
   */
  public List<CommandSpec> rows(Consumer<Invocation> requireService, CommandSpec... moreOfClient) {
    return List.of(
        CommandSpec.named("auth", -2, CONNECTION, login::auth)
            .flags(NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY)
            .secrets(Login::secrets)
            .complexity("O(1)")
            .summary("Authenticates the connection."),
        CommandSpec.named("echo", 2, CONNECTION, ConnectionCommands::echo)
            .flags(LOADING, STALE, FAST)
            .summary("Answers with its argument."),
        CommandSpec.named("hello", -1, CONNECTION, hello::hello)
            .flags(NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY)
            .secrets(HelloCommand::secrets)
            .since("6.0.0")
            .summary("Chooses the protocol's version and describes the server."),
        CommandSpec.named("ping", -1, CONNECTION, call -> ping(call, requireService))
            .flags(FAST, FOR_SUBSCRIBERS)
            .tips("request_policy:all_shards", "response_policy:all_succeeded")
            .summary("Shows that the server answers."),
        CommandSpec.named("quit", -1, CONNECTION, ConnectionCommands::quit)
            .flags(
                NOSCRIPT,
                LOADING,
                STALE,
                FAST,
                NO_AUTH,
                ALLOW_BUSY,
                CONTROLS_TRANSACTION,
                FOR_SUBSCRIBERS)
            .deprecated("7.2.0", "just closing the connection")
            .summary("Closes the connection after its pending replies."),
        CommandSpec.named("reset", 1, CONNECTION, this::reset)
            .flags(
                NOSCRIPT,
                LOADING,
                STALE,
                FAST,
                NO_AUTH,
                ALLOW_BUSY,
                CONTROLS_TRANSACTION,
                FOR_SUBSCRIBERS)
            .since("6.2.0")
            .summary("Resets the connection to its initial state."),
        // Inside MULTI it changes the database of later commands, so EXEC locks all keys.
        CommandSpec.named("select", 2, CONNECTION, this::select)
            .flags(LOADING, STALE, FAST, WHOLE_KEYSPACE)
            .afterForwarding(ConnectionCommands::selectedElsewhere)
            .summary("Changes the database of the connection."),
        client.row().with(moreOfClient));
  }

  private static void echo(Invocation call) {
    byte[] message = call.argument(1);
    call.reply(out -> out.bulk(message));
  }

  private static void ping(Invocation call, Consumer<Invocation> requireService) {
    if (call.argumentCount() > 2) {
      throw CommandException.wrongArity("ping");
    }
    if (!call.session().subscriptions().any()) {
      requireService.accept(call);
    }
    if (call.session().isSubscriber()) {
      byte[] message = call.argumentCount() == 1 ? NOTHING : call.argument(1);
      call.reply(out -> {
        out.array(2);
        out.bulk("pong");
        out.bulk(message);
      });
    } else if (call.argumentCount() == 1) {
      call.reply(out -> out.simple("PONG"));
    } else {
      byte[] message = call.argument(1);
      call.reply(out -> out.bulk(message));
    }
  }

  private static void quit(Invocation call) {
    call.replyOk();
    call.session().connection().closeAfterReplies();
  }

  private void reset(Invocation call) {
    Session session = call.session();
    monitors.remove(session);
    subscriptions.removeAll(session);
    tracked.disable(session);
    session.reset();
    call.reply(out -> out.simple("RESET"));
  }

  private void select(Invocation call) {
    call.session().database(DatabaseIndex.parse(call.argument(1), databases));
    call.replyOk();
  }

  /** Follows a SELECT in a forwarded transaction, unless its reply is an error. */
  private static void selectedElsewhere(byte[][] arguments, Session session, byte[] reply) {
    if (reply.length > 0 && reply[0] == '+') {
      session.database((int) Numbers.parseLong(arguments[1]));
    }
  }
}
