package dev.rondo.server.command.connection;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Session.ReplyMode;
import java.util.Locale;

/** The CLIENT subcommands that set a connection's attributes and modes. */
final class ClientSettings {
  private ClientSettings() {}

  static void id(Invocation call) {
    long id = call.session().id();
    call.reply(out -> out.integer(id));
  }

  static void name(Invocation call) {
    String name = call.session().name();
    call.reply(out -> {
      if (name.isEmpty()) {
        out.nil();
      } else {
        out.bulk(name);
      }
    });
  }

  static void setName(Invocation call) {
    call.session().name(ClientAttribute.name(call.text(2)));
    call.replyOk();
  }

  /** {@code CLIENT SETINFO lib-name|lib-ver value}. */
  static void setInfo(Invocation call) {
    Session session = call.session();
    String attribute = call.text(2);
    String value = call.text(3);
    switch (attribute.toLowerCase(Locale.ROOT)) {
      case "lib-name" -> session.libraryName(ClientAttribute.check(attribute, value));
      case "lib-ver" -> session.libraryVersion(ClientAttribute.check(attribute, value));
      default -> throw CommandException.refusal("ERR Unrecognized option '" + attribute + "'");
    }
    call.replyOk();
  }

  static void noEvict(Invocation call) {
    call.session().noEvict(isOn(call));
    call.replyOk();
  }

  static void noTouch(Invocation call) {
    call.session().noTouch(isOn(call));
    call.replyOk();
  }

  private static boolean isOn(Invocation call) {
    return new Arguments(call.arguments(), 2).nextIs("ON", "OFF");
  }

  /**
   * CLIENT REPLY. OFF and SKIP send no reply, even inside EXEC. As in Redis, EXEC's array then has
   * fewer elements than its header says.
   */
  static void reply(Invocation call) {
    Session session = call.session();
    session.replyMode(
        switch (new Arguments(call.arguments(), 2).nextWord()) {
          case "ON" -> ReplyMode.ON;
          case "OFF" -> ReplyMode.OFF;
          case "SKIP" -> session.replyMode() == ReplyMode.OFF ? ReplyMode.OFF : ReplyMode.SKIP_NEXT;
          default -> throw CommandException.syntaxError();
        });
    call.reply(session.replyMode() == ReplyMode.ON ? ReplyWriter::ok : _ -> {});
  }
}
