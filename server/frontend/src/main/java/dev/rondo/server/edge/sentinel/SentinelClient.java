package dev.rondo.server.edge.sentinel;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.redis.syntax.InvalidValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One connection to the Sentinel port: its commands and its messages. Used by one thread. */
public final class SentinelClient {
  private static final Set<String> BEFORE_LOGIN = Set.of("auth", "hello", "quit");
  private static final Set<String> WHILE_SUBSCRIBED =
      Set.of("subscribe", "unsubscribe", "psubscribe", "punsubscribe", "ping", "quit");
  private static final Set<String> ALL_SECTIONS = Set.of("all", "default", "everything");
  private static final List<String> SENTINEL_HELP =
      List.of(
          "CKQUORUM <name>",
          "GET-MASTER-ADDR-BY-NAME <name>",
          "MASTER <name>",
          "MASTERS",
          "MYID",
          "REPLICAS <name>",
          "SENTINELS <name>");

  /** How long after a move other sentinels may still name another master. */
  static final int DOUBT_TICKS = 10_000 / SentinelAvailability.TICK_MILLIS;

  private final Sentinel sentinel;
  private final long id;
  private final String remoteHost;
  private final String localHost;
  private final SentinelSubscriptions subscriptions = new SentinelSubscriptions();
  private final ClientOptions options;
  private boolean isLoggedIn;

  /** The master that this client was last given; null before the first. */
  private @Nullable Candidate known;

  private long knownLosses;
  private long doubtUntilTick;

  SentinelClient(Sentinel sentinel, long id, String remoteHost, String localHost) {
    this.sentinel = sentinel;
    this.id = id;
    this.options = new ClientOptions(id, sentinel::hasHadClient);
    this.remoteHost = remoteHost;
    this.localHost = localHost;
    this.isLoggedIn = !sentinel.needsPassword();
  }

  /** Answers a request into an empty buffer, and returns whether the connection stays open. */
  public boolean answer(byte[][] arguments, ReplyWriter out) {
    SentinelRequest request = SentinelRequest.of(arguments);
    String command = request.keyword(0);
    try {
      checkAllowed(command, out);
      run(command, request, out);
    } catch (CommandException | InvalidValueException e) {
      out.error(Bytes.of(ErrorReplies.textOf(e)));
    }
    if (options.dropsReply() && !command.endsWith("subscribe")) {
      var _ = out.buffer().takeBytes();
    }
    return !command.equals("quit");
  }

  private void checkAllowed(String command, ReplyWriter out) {
    if (!isLoggedIn && !BEFORE_LOGIN.contains(command)) {
      throw CommandException.refusal("NOAUTH Authentication required.");
    }
    if (readsOnlyMessages(out) && !WHILE_SUBSCRIBED.contains(command)) {
      throw CommandException.refusal(
          "ERR Can't execute '%s': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"
              .formatted(command));
    }
  }

  private boolean readsOnlyMessages(ReplyWriter out) {
    return subscriptions.any() && out.version() == RespVersion.RESP2;
  }

  private void run(String command, SentinelRequest request, ReplyWriter out) {
    switch (command) {
      case "sentinel" -> sentinel(request, out);
      case "subscribe", "psubscribe" -> subscribe(command.equals("psubscribe"), request, out);
      case "unsubscribe" -> subscriptions.unsubscribe(false, request.arguments(), out);
      case "punsubscribe" -> subscriptions.unsubscribe(true, request.arguments(), out);
      case "hello" -> hello(request, out);
      case "auth" -> {
        request.requireSize(2, 3);
        logIn(request.bytes(request.size() - 1));
        out.ok();
      }
      case "ping" -> ping(request, out);
      case "client" -> options.run(request, out);
      case "command" -> SentinelCommands.run(request, out);
      case "acl" -> acl(request, out);
      case "info" -> info(request, out);
      case "role" -> {
        request.requireSize(1, 1);
        out.array(2);
        out.bulk("sentinel");
        out.array(sentinel.names().size());
        sentinel.names().forEach(out::bulk);
      }
      case "quit" -> out.ok();
      default -> throw request.unknownCommand();
    }
  }

  // The master.

  /** Valkey says "primary" for "master". */
  private void sentinel(SentinelRequest request, ReplyWriter out) {
    switch (request.subcommand()) {
      case "get-master-addr-by-name", "get-primary-addr-by-name" -> address(request, out);
      case "master", "primary" ->
          SentinelReplies.master(masterName(request), giveMaster(), others(), out);
      case "masters", "primaries" -> {
        request.requireSubcommandSize(2);
        Candidate master = giveMaster();
        out.array(sentinel.names().size());
        sentinel.names().forEach(each -> SentinelReplies.master(each, master, others(), out));
      }
      case "replicas", "slaves" -> {
        masterName(request);
        out.emptyArray();
      }
      case "sentinels" -> {
        masterName(request);
        List<Candidate> others = otherSentinels();
        out.array(others.size());
        others.forEach(each -> SentinelReplies.sentinel(each, out));
      }
      case "ckquorum" -> {
        masterName(request);
        out.simple(
            "OK %d usable Sentinels. Quorum and failover authorization can be reached"
                .formatted(others() + 1));
      }
      case "myid" -> {
        request.requireSubcommandSize(2);
        out.bulk(Candidate.runId(sentinel.self()));
      }
      case "help" -> SentinelReplies.help("SENTINEL", SENTINEL_HELP, out);
      default -> throw request.unknownSubcommand();
    }
  }

  private void address(SentinelRequest request, ReplyWriter out) {
    request.requireSubcommandSize(3);
    if (!sentinel.names().contains(new String(request.bytes(2), UTF_8))) {
      out.nilArray();
      return;
    }
    Candidate master = giveMaster();
    out.array(2);
    out.bulk(master.host());
    out.bulk(Integer.toString(master.port()));
  }

  private String masterName(SentinelRequest request) {
    request.requireSubcommandSize(3);
    String asked = new String(request.bytes(2), UTF_8);
    if (!sentinel.names().contains(asked)) {
      throw CommandException.refusal("ERR No such master with that name");
    }
    return asked;
  }

  /** The master for a reply. A subscriber gets a message about each change nevertheless. */
  private Candidate giveMaster() {
    sentinel.asked();
    Sentinel.State state = sentinel.state();
    if (!subscriptions.any()) {
      remember(state);
    }
    return masterIn(state);
  }

  private void remember(Sentinel.State state) {
    known = masterIn(state);
    knownLosses = state.losses();
  }

  private Candidate masterIn(Sentinel.State state) {

    return state.masters().masterFor(remoteHost).reachedAt(localHost);
  }

  private List<Candidate> otherSentinels() {
    return sentinel.state().masters().sentinelsFor(remoteHost, sentinel.self());
  }

  private int others() {
    return otherSentinels().size();
  }

  /** The master may have changed between the client's question and its subscription. */
  private void subscribe(boolean arePatterns, SentinelRequest request, ReplyWriter out) {
    request.requireSize(2, Integer.MAX_VALUE);
    if (known == null) {
      remember(sentinel.state());
    }
    subscriptions.subscribe(arePatterns, request.arguments(), out);
    follow(out);
  }

  /**
   * Publishes a change of this client's master. It repeats the master only if a node is lost
   * shortly after such a change: a client that listens to several sentinels may have followed
   * another one to the lost node. Some clients close all connections at each message.
   */
  public void follow(ReplyWriter out) {
    Candidate before = known;
    if (before == null || !subscriptions.any()) {
      return;
    }
    Sentinel.State state = sentinel.state();
    Candidate now = masterIn(state);
    boolean hasMoved = !now.hasAddressOf(before);
    if (hasMoved) {
      doubtUntilTick = state.tick() + DOUBT_TICKS;
    }
    if (hasMoved || (state.losses() != knownLosses && state.tick() < doubtUntilTick)) {
      for (String each : sentinel.names()) {
        subscriptions.publish("+switch-master", each + " " + words(before) + " " + words(now), out);
        // node-redis does not listen to +switch-master
        if (hasMoved && state.masters().contains(before.id())) {
          subscriptions.publish("-sdown", "master " + each + " " + words(now), out);
        } else if (hasMoved) {
          subscriptions.publish("+sdown", "master " + each + " " + words(before), out);
        }
      }
    }
    remember(state);
  }

  private static String words(Candidate node) {
    return node.host() + " " + node.port();
  }

  // The connection.

  private void hello(SentinelRequest request, ReplyWriter out) {
    RespVersion version = request.size() > 1 ? version(request.word(1)) : out.version();
    String newName = null;
    int at = 2;
    while (at < request.size()) {
      if (request.keyword(at).equals("auth") && at + 2 < request.size()) {
        logIn(request.bytes(at + 2));
        at += 3;
      } else if (request.keyword(at).equals("setname") && at + 1 < request.size()) {
        newName = request.word(at + 1);
        at += 2;
      } else {
        throw CommandException.refusal(
            "ERR Syntax error in HELLO option '" + request.word(at) + "'");
      }
    }
    if (!isLoggedIn) {
      throw CommandException.refusal(
          "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO"
              + " AUTH <user> <pass> option can be used to authenticate the client and select the"
              + " RESP protocol version at the same time");
    }
    if (newName != null) {
      options.name(newName);
    }
    out.version(version);
    SentinelReplies.hello(sentinel, id, out);
  }

  private static RespVersion version(String word) {
    return switch (word) {
      case "2" -> RespVersion.RESP2;
      case "3" -> RespVersion.RESP3;
      default ->
          throw CommandException.refusal(
              word.matches("-?\\d{1,18}")
                  ? "NOPROTO unsupported protocol version"
                  : "ERR Protocol version is not an integer or out of range");
    };
  }

  /** The port has no users, so the user's name does not matter. */
  private void logIn(byte[] password) {
    if (!sentinel.accepts(password)) {
      sentinel.audit().loginRefused("", remoteHost, "SENTINEL AUTH");
      throw CommandException.refusal(
          "WRONGPASS invalid username-password pair or user is disabled.");
    }
    isLoggedIn = true;
  }

  private void ping(SentinelRequest request, ReplyWriter out) {
    request.requireSize(1, 2);
    if (readsOnlyMessages(out)) {
      out.array(2);
      out.bulk("pong");
      out.bulk(request.size() == 2 ? request.bytes(1) : new byte[0]);
    } else if (request.size() == 2) {
      out.bulk(request.bytes(1));
    } else {
      out.simple("PONG");
    }
  }

  private static void acl(SentinelRequest request, ReplyWriter out) {
    if (!request.subcommand().equals("whoami")) {
      throw request.unknownSubcommand();
    }
    request.requireSubcommandSize(2);
    out.bulk("default");
  }

  private void info(SentinelRequest request, ReplyWriter out) {
    List<String> sections = new ArrayList<>();
    if (asksFor("server", request)) {
      sections.add(SentinelReplies.serverInfo(sentinel));
    }
    if (asksFor("sentinel", request)) {
      sections.add(
          SentinelReplies.sentinelInfo(sentinel.names(), masterIn(sentinel.state()), others()));
    }
    out.verbatim("txt", String.join("\r\n", sections));
  }

  private static boolean asksFor(String section, SentinelRequest request) {
    for (int at = 1; at < request.size(); at++) {
      if (request.keyword(at).equals(section) || ALL_SECTIONS.contains(request.keyword(at))) {
        return true;
      }
    }
    return request.size() == 1;
  }
}
