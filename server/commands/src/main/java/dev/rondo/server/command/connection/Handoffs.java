package dev.rondo.server.command.connection;

import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.session.ClientConnection;
import dev.rondo.server.session.Handoff;
import dev.rondo.server.session.Session;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** CLIENT MAINT_NOTIFICATIONS, and the MOVING notification that it asks for. */
public final class Handoffs {
  /** How long some clients use the new address: longer than a restart takes. */
  private static final int ADDRESS_SECONDS = 120;

  /** A client without an address reconnects after half of this time. */
  private static final int OWN_ADDRESS_SECONDS = 2;

  private Handoffs() {}

  /** The declaration of the subcommand. */
  public static CommandSpec row() {
    return ClientCommands.of("maint_notifications", -3, Handoffs::choose)
        .summary("Asks for the address of another node before this one stops.");
  }

  /** {@code CLIENT MAINT_NOTIFICATIONS ON [moving-endpoint-type type] | OFF}. */
  private static void choose(Invocation call) {
    call.session().handoff(wanted(call));
    call.replyOk();
  }

  private static Handoff wanted(Invocation call) {
    Arguments in = new Arguments(call.arguments(), 2);
    boolean isOn = in.nextIs("ON", "OFF");
    if (!in.hasNext()) {
      return isOn ? Handoff.TO_ADDRESS : Handoff.OFF;
    }
    Arguments.require(isOn && in.take("MOVING-ENDPOINT-TYPE") && in.remaining() == 1);
    return switch (in.nextText().toLowerCase(Locale.ROOT)) {
      case "internal-ip", "internal-fqdn", "external-ip", "external-fqdn" -> Handoff.TO_ADDRESS;
      case "none" -> Handoff.TO_OWN_ADDRESS;
      default -> throw CommandException.syntaxError();
    };
  }

  /**
   * Pushes MOVING to a client that wants it, unless the client would lose something by moving now.
   * On the session's event loop.
   *
   * @param sequence differs from that of earlier notifications
   * @param successor the address for the client; null if there is none
   */
  public static void offer(
      Session session, long sequence, Function<ClientConnection, @Nullable NodeAddress> successor) {
    if (session.handoff() == Handoff.OFF || !mayMove(session)) {
      return;
    }
    NodeAddress address = successor.apply(session.connection());
    // clients cannot parse an IPv6 address here
    if (address == null || address.host().contains(":")) {
      return;
    }
    boolean wantsAddress = session.handoff() == Handoff.TO_ADDRESS;
    session.handoff(Handoff.OFF);
    session
        .connection()
        .push(out -> {
          out.push(4);
          out.bulk("MOVING");
          out.integer(sequence);
          out.integer(wantsAddress ? ADDRESS_SECONDS : OWN_ADDRESS_SECONDS);
          if (wantsAddress) {
            out.bulk(address.toString());
          } else {
            out.nil();
          }
        });
  }

  private static boolean mayMove(Session session) {
    return session.respVersion() == RespVersion.RESP3
        && !session.connection().isUnixSocket()
        && !session.connection().isDirect() // a direct client follows the slot map
        && !session.subscriptions().any()
        && !session.blocked()
        && !session.monitor()
        && session.caching().tracking() == null
        && session.multi().transaction() == null
        && session.multi().watchedKeyCount() == 0;
  }
}
