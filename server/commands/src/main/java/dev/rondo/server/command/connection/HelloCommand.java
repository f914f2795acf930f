package dev.rondo.server.command.connection;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.server.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** HELLO: chooses the protocol, and may log in and name the connection in the same call. */
final class HelloCommand {
  private static final String MUST_AUTHENTICATE =
      "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH"
          + " <user> <pass> option can be used to authenticate the client and select the RESP"
          + " protocol version at the same time";

  private final Supplier<String> serverVersion;
  private final boolean clusterEnabled;
  private final Login login;

  /**
   * @param clusterEnabled whether the client port reports a cluster
   */
  HelloCommand(Supplier<String> serverVersion, boolean clusterEnabled, Login login) {
    this.serverVersion = serverVersion;
    this.clusterEnabled = clusterEnabled;
    this.login = login;
  }

  /** The positions of the user name and password after AUTH. */
  static List<Integer> secrets(byte[][] arguments) {
    List<Integer> secrets = new ArrayList<>();
    for (Arguments in = new Arguments(arguments, Math.min(2, arguments.length)); in.hasNext(); ) {
      if (in.nextWord().equals("AUTH")) {
        IntStream.range(in.skip(2), in.position()).forEach(secrets::add);
      }
    }
    return secrets;
  }

  void hello(Invocation call) {
    Session session = call.session();
    Options options = Options.parse(call);
    if (options.userAt > 0) {
      login.authenticate(call, call.argument(options.userAt), call.argument(options.userAt + 1));
    }
    if (!session.access().authenticated()) {
      throw CommandException.refusal(MUST_AUTHENTICATE);
    }
    if (options.name != null) {
      session.name(options.name);
    }
    if (options.version != null) {
      session.respVersion(options.version);
    }
    call.reply(out -> greet(session, out));
  }

  private void greet(Session session, ReplyWriter out) {
    // Inside EXEC the writer still uses the previous protocol version.
    out.version(session.respVersion());
    out.map(7);
    out.bulk("server");
    out.bulk("redis");
    out.bulk("version");
    out.bulk(serverVersion.get());
    out.bulk("proto");
    out.integer(session.respVersion().number());
    out.bulk("id");
    out.integer(session.id());
    out.bulk("mode");
    out.bulk(clusterEnabled || session.connection().isDirect() ? "cluster" : "standalone");
    out.bulk("role");
    out.bulk("master");
    out.bulk("modules");
    out.emptyArray();
  }

  /**
   * The options of HELLO; null means unchanged.
   *
   * @param userAt the position of the user's name, which the password follows; 0 for no AUTH
   */
  private record Options(@Nullable RespVersion version, int userAt, @Nullable String name) {
    static Options parse(Invocation call) {
      Arguments in = new Arguments(call.arguments(), 1);
      RespVersion version = in.hasNext() ? version(in.next()) : null;
      int userAt = 0;
      String name = null;
      while (in.hasNext()) {
        if (in.take("AUTH", 2)) {
          userAt = in.skip(2);
        } else if (in.take("SETNAME", 1)) {
          name = ClientAttribute.name(in.nextText());
        } else {
          throw CommandException.refusal(
              "ERR Syntax error in HELLO option '" + in.nextText() + "'");
        }
      }
      return new Options(version, userAt, name);
    }

    private static RespVersion version(byte[] argument) {
      long number =
          Numbers.parseLong(argument, "ERR Protocol version is not an integer or out of range");
      for (RespVersion version : RespVersion.values()) {
        if (version.number() == number) {
          return version;
        }
      }
      throw CommandException.refusal("NOPROTO unsupported protocol version");
    }
  }
}
