package dev.rondo.server.command.connection;

import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.Users;
import dev.rondo.server.command.AllNodes;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import java.time.InstantSource;
import java.util.function.Predicate;

/**
 * CLIENT KILL: closes the connections that match all filters. The old form takes one address, which
 * may be the caller's; the new form skips the caller unless SKIPME NO is given.
 */
final class ClientKill {
  private static final int OLD_FORM_ARGUMENTS = 3;

  private final Users users;
  private final Sessions sessions;
  private final InstantSource clock;

  ClientKill(Users users, Sessions sessions, InstantSource clock) {
    this.clock = clock;
    this.users = users;
    this.sessions = sessions;
  }

  /** This node is the last, because the caller's own connection may have to close. */
  void kill(Invocation call) {
    if (call.argumentCount() == OLD_FORM_ARGUMENTS) {
      killByAddress(call);
      return;
    }
    Predicate<Session> chosen = filters(call);
    AllNodes.ask(
        call,
        others -> {
          long killed = closeAll(chosen, call) + AllNodes.sum(others);
          call.reply(out -> out.integer(killed));
        });
  }

  private void killByAddress(Invocation call) {
    // in the new form, a node without the client replies 0 instead of an error
    byte[][] newForm = {Bytes.of("client"), Bytes.of("kill"), Bytes.of("addr"), call.argument(2)};
    AllNodes.ask(
        call,
        newForm,
        others -> {
          if (closeAll(hasRemoteAddress(call.text(2)), call) + AllNodes.sum(others) == 0) {
            throw CommandException.refusal("ERR No such client");
          }
          call.replyOk();
        });
  }

  private Predicate<Session> filters(Invocation call) {
    Predicate<Session> chosen = _ -> true;
    boolean skipMe = true;
    for (Arguments in = new Arguments(call.arguments(), 2); in.hasNext(); ) {
      if (in.take("SKIPME")) {
        skipMe = in.nextIs("YES", "NO");
      } else {
        chosen = chosen.and(filter(in.nextWord(), in.next()));
      }
    }
    return skipMe ? chosen.and(session -> session != call.session()) : chosen;
  }

  private Predicate<Session> filter(String name, byte[] value) {
    String text = Bytes.text(value);
    return switch (name) {
      case "ID" -> {
        long id = Numbers.parseAtLeast(1, value, "ERR client-id should be greater than 0");
        yield session -> session.id() == id;
      }
      case "TYPE" -> ClientType.parse(text)::includes;
      case "ADDR" -> hasRemoteAddress(text);
      case "LADDR" -> session -> session.connection().localAddress().equals(text);
      case "MAXAGE" -> {
        long seconds = Numbers.parseLong(value, "ERR maxage is not an integer or out of range");
        Numbers.atLeast(1, seconds, "ERR maxage should be greater than 0");
        long nowMillis = clock.millis();
        yield session -> (nowMillis - session.activity().createdMillis()) / 1000 >= seconds;
      }
      case "USER" -> {
        Account account = users.find(text);
        if (account == null) {
          throw CommandException.refusal("ERR No such user '" + text + "'");
        }
        yield session -> session.access().account() == account;
      }
      default -> throw CommandException.syntaxError();
    };
  }

  private static Predicate<Session> hasRemoteAddress(String address) {
    return session -> session.connection().remoteAddress().equals(address);
  }

  /**
   * Closes the selected connections, the caller's only after the reply, and returns their number.
   */
  private int closeAll(Predicate<Session> chosen, Invocation call) {
    int closed = 0;
    for (Session session : sessions.all()) {
      if (!chosen.test(session)) {
        continue;
      }
      closed++;
      if (session == call.session()) {
        session.connection().closeAfterReplies();
      } else {
        session.connection().closeNow();
      }
    }
    return closed;
  }
}
