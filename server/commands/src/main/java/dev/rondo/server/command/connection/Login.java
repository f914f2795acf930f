package dev.rondo.server.command.connection;

import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.User;
import dev.rondo.server.acl.Users;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import java.util.List;
import java.util.stream.IntStream;

/** AUTH, and what HELLO shares with it. */
final class Login {
  private static final byte[] DEFAULT_USER = Bytes.of(User.DEFAULT);
  private static final int MAX_ARGUMENTS = 3;

  private final Users users;

  Login(Users users) {
    this.users = users;
  }

  /** AUTH's arguments are all secret, the name too. */
  static List<Integer> secrets(byte[][] arguments) {
    return IntStream.range(1, arguments.length).boxed().toList();
  }

  /** {@code AUTH [username] password}. */
  void auth(Invocation call) {
    if (call.argumentCount() > MAX_ARGUMENTS) {
      throw CommandException.syntaxError();
    }
    boolean named = call.argumentCount() == MAX_ARGUMENTS;
    if (!named && users.defaultAccount().user().noPassword()) {
      throw CommandException.refusal(
          "ERR AUTH <password> called without any password configured for the default user. Are"
              + " you sure your configuration is correct?");
    }
    byte[] user = named ? call.argument(1) : DEFAULT_USER;
    authenticate(call, user, call.argument(call.argumentCount() - 1));
    call.replyOk();
  }

  /**
   * Logs a client in, or throws the error for its reply. After a failure the client keeps its user.
   */
  void authenticate(Invocation call, byte[] user, byte[] password) {
    Account account = users.authenticate(user, password);
    if (account == null) {
      call.context().checks().access().loginRefused(call.session(), call.argument(0), user);
      throw CommandException.refusal(
          "WRONGPASS invalid username-password pair or user is disabled.");
    }
    call.session().access().logIn(account);
  }
}
