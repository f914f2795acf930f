package dev.rondo.server.edge.sentinel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.connection.ClientTracking;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.session.TrackingOptions;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The CLIENT subcommands with which a client sets up its connection to the Sentinel port. Libraries
 * send the same ones as to a data port, and give up if one is refused. The port has no keys and
 * evicts no clients, so tracking and NO-EVICT have no effect.
 */
final class ClientOptions {
  static final int MAX_PREFIXES = 64;

  private static final List<String> HELP =
      List.of(
          "CACHING (YES|NO)",
          "GETNAME",
          "GETREDIR",
          "ID",
          "INFO",
          "NO-EVICT (ON|OFF)",
          "REPLY (ON|OFF|SKIP)",
          "SETINFO <attribute> <value>",
          "SETNAME <name>",
          "TRACKING (ON|OFF) [<option> ...]",
          "TRACKINGINFO");

  private final long id;
  private final LongPredicate isClient;
  private String name = "";
  private String libraryName = "";
  private String libraryVersion = "";
  private @Nullable TrackingOptions tracking;
  private boolean isMuted;
  private int skippedReplies;

  ClientOptions(long id, LongPredicate isClient) {
    this.id = id;
    this.isClient = isClient;
  }

  void name(String newName) {
    name = newName;
  }

  /** Whether CLIENT REPLY suppresses a reply; to be called once after each request. */
  boolean dropsReply() {
    boolean isSkipped = skippedReplies > 0;
    skippedReplies -= isSkipped ? 1 : 0;
    return isMuted || isSkipped;
  }

  void run(SentinelRequest request, ReplyWriter out) {
    switch (request.subcommand()) {
      case "getname", "getredir", "id", "info", "trackinginfo" -> {
        request.requireSubcommandSize(2);
        show(request.subcommand(), out);
      }
      case "help" -> SentinelReplies.help("CLIENT", HELP, out);
      default -> {
        set(request);
        out.ok();
      }
    }
  }

  private void show(String subcommand, ReplyWriter out) {
    long redirect = tracking == null ? -1 : tracking.redirect();
    switch (subcommand) {
      case "id" -> out.integer(id);
      case "getredir" -> out.integer(redirect);
      case "trackinginfo" -> ClientTracking.info(tracking, false, false).writeTo(out);
      case "info" ->
          out.verbatim(
              "txt",
              "id=%d name=%s db=0 user=default redir=%d resp=%d lib-name=%s lib-ver=%s\n"
                  .formatted(
                      id, name, redirect, out.version().number(), libraryName, libraryVersion));
      default -> {
        if (name.isEmpty()) {
          out.nil();
        } else {
          out.bulk(name.getBytes(ISO_8859_1));
        }
      }
    }
  }

  private void set(SentinelRequest request) {
    switch (request.subcommand()) {
      case "setname" -> {
        request.requireSubcommandSize(3);
        name = request.word(2);
      }
      case "setinfo" -> {
        request.requireSubcommandSize(4);
        libraryName = request.keyword(2).equals("lib-name") ? request.word(3) : libraryName;
        libraryVersion = request.keyword(2).equals("lib-ver") ? request.word(3) : libraryVersion;
      }
      case "tracking" -> track(request);
      case "caching" -> {
        request.requireSubcommandSize(3);
        ClientTracking.checkCaching(request.allBytes(), tracking);
      }
      case "no-evict" -> {
        request.requireSubcommandSize(3);
        var _ = new Arguments(request.allBytes(), 2).nextIs("ON", "OFF");
      }
      case "reply" -> {
        request.requireSubcommandSize(3);
        boolean skips = request.keyword(2).equals("skip");
        isMuted = skips ? isMuted : new Arguments(request.allBytes(), 2).nextIs("OFF", "ON");
        skippedReplies = skips ? 2 : 0; // this command's reply and the next one
      }
      default -> throw request.unknownSubcommand();
    }
  }

  private void track(SentinelRequest request) {
    if (request.size() < 3) {
      throw CommandException.wrongArity("client|tracking");
    }
    TrackingOptions options = ClientTracking.after(request.allBytes(), tracking, isClient);
    if (options != null && options.prefixes().size() > MAX_PREFIXES) {
      throw CommandException.refusal("ERR too many prefixes for a sentinel");
    }
    tracking = options;
  }
}
