package dev.rondo.server.command.connection;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.server.session.Caching;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import dev.rondo.server.session.TrackingOptions;
import dev.rondo.server.session.tracking.TrackedKeys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The CLIENT subcommands for client-side caching. The Sentinel port shares their syntax. */
public final class ClientTracking {
  private static final int NO_REDIRECTION = -1;

  /** Each prefix is compared with all others, and with the key of each write. */
  private static final int MAX_PREFIXES = 10_000;

  private final Sessions sessions;
  private final TrackedKeys tracked;

  ClientTracking(Sessions sessions, TrackedKeys tracked) {
    this.sessions = sessions;
    this.tracked = tracked;
  }

  void tracking(Invocation call) {
    Session session = call.session();
    TrackingOptions options =
        after(call.arguments(), session.caching().tracking(), id -> sessions.find(id) != null);
    if (options != null && !session.caching().chargePrefixes(options.prefixes())) {
      throw CommandException.refusal(session.connection().memory().refusalOfState("more prefixes"));
    }
    if (options == null) {
      tracked.disable(session);
      call.replyOk();
    } else if (call.mayWait()) {
      tracked.enable(session, options, call::replyOk);
    } else {
      tracked.enable(session, options, () -> {});
      call.replyOk();
    }
  }

  /** A connection's options after CLIENT TRACKING; null for OFF. */
  public static @Nullable TrackingOptions after(
      byte[][] arguments, @Nullable TrackingOptions before, LongPredicate isClient) {
    TrackingOptions asked = parse(arguments, isClient);
    if (!new Arguments(arguments, 2).nextIs("ON", "OFF")) {
      return null;
    }
    check(asked, before);
    return before == null ? withAllKeys(asked) : joined(asked, before);
  }

  private static TrackingOptions parse(byte[][] arguments, LongPredicate isClient) {
    long redirect = 0;
    Set<String> flags = new HashSet<>();
    List<String> prefixes = new ArrayList<>();
    for (Arguments in = new Arguments(arguments, 3); in.hasNext(); ) {
      String word = in.nextWord();
      switch (word) {
        case "REDIRECT" -> {
          byte[] id = in.next();
          if (redirect != 0) {
            throw CommandException.refusal(
                "ERR A client can only redirect to a single other client");
          }
          redirect = redirection(id, isClient);
        }
        case "PREFIX" -> prefixes.add(in.nextText());
        case "BCAST", "OPTIN", "OPTOUT", "NOLOOP" -> flags.add(word);
        default -> throw CommandException.syntaxError();
      }
    }
    return new TrackingOptions(
        redirect,
        flags.contains("BCAST"),
        flags.contains("OPTIN"),
        flags.contains("OPTOUT"),
        flags.contains("NOLOOP"),
        prefixes);
  }

  private static long redirection(byte[] text, LongPredicate isClient) {
    long id = Numbers.parseLong(text);
    if (!isClient.test(id)) {
      throw CommandException.refusal("ERR The client ID you want redirect to does not exist");
    }
    return id;
  }

  private static void check(TrackingOptions asked, @Nullable TrackingOptions before) {
    if (!asked.broadcast() && !asked.prefixes().isEmpty()) {
      throw CommandException.refusal("ERR PREFIX option requires BCAST mode to be enabled");
    }
    if (before != null && before.broadcast() != asked.broadcast()) {
      throw CommandException.refusal(
          "ERR You can't switch BCAST mode on/off before disabling tracking for this client, and"
              + " then re-enabling it with a different mode.");
    }
    if (asked.broadcast() && (asked.optIn() || asked.optOut())) {
      throw CommandException.refusal("ERR OPTIN and OPTOUT are not compatible with BCAST");
    }
    if (asked.optIn() && asked.optOut()) {
      throw CommandException.refusal("ERR You can't specify both OPTIN mode and OPTOUT mode");
    }
    if (before != null
        && ((asked.optIn() && before.optOut()) || (asked.optOut() && before.optIn()))) {
      throw CommandException.refusal(
          "ERR You can't switch OPTIN/OPTOUT mode before disabling tracking for this client, and"
              + " then re-enabling it with a different mode.");
    }
    List<String> earlier = before == null ? List.of() : before.prefixes();
    if (asked.prefixes().size() + earlier.size() > MAX_PREFIXES) {
      throw CommandException.refusal(
          "ERR a client can track at most " + MAX_PREFIXES + " prefixes");
    }
    checkOverlaps(asked.prefixes(), earlier);
  }

  private static void checkOverlaps(List<String> asked, List<String> before) {
    for (int i = 0; i < asked.size(); i++) {
      String one = asked.get(i);
      for (String other : before) {
        if (overlap(one, other)) {
          throw overlaps(one, "an existing prefix", other);
        }
      }
      for (String other : asked.subList(i + 1, asked.size())) {
        if (overlap(one, other)) {
          throw overlaps(one, "another provided prefix", other);
        }
      }
    }
  }

  private static boolean overlap(String one, String other) {
    return one.startsWith(other) || other.startsWith(one);
  }

  private static CommandException overlaps(String one, String what, String other) {
    return CommandException.refusal(
        "ERR Prefix '%s' overlaps with %s '%s'. Prefixes for a single client must not overlap."
            .formatted(one, what, other));
  }

  /** BCAST without a prefix tracks all keys. */
  private static TrackingOptions withAllKeys(TrackingOptions asked) {
    return asked.broadcast() && asked.prefixes().isEmpty()
        ? withPrefixes(asked, List.of(""))
        : asked;
  }

  /** Prefixes are added to those that were given before. */
  private static TrackingOptions joined(TrackingOptions asked, TrackingOptions before) {
    TreeSet<String> prefixes = new TreeSet<>(before.prefixes());
    prefixes.addAll(withAllKeys(asked).prefixes());
    return withPrefixes(asked, List.copyOf(prefixes));
  }

  private static TrackingOptions withPrefixes(TrackingOptions options, List<String> prefixes) {
    return new TrackingOptions(
        options.redirect(),
        options.broadcast(),
        options.optIn(),
        options.optOut(),
        options.noLoop(),
        prefixes);
  }

  static void caching(Invocation call) {
    checkCaching(call.arguments(), call.session().caching().tracking());
    call.session().caching().cachingGiven(true);
    call.replyOk();
  }

  /** Refuses a CLIENT CACHING that does not fit a connection's options. */
  public static void checkCaching(byte[][] arguments, @Nullable TrackingOptions options) {
    if (options == null) {
      throw CommandException.refusal(
          "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or"
              + " OPTOUT mode enabled");
    }
    if (new Arguments(arguments, 2).nextIs("YES", "NO")) {
      requireMode(options.optIn(), "YES", "OPTIN");
    } else {
      requireMode(options.optOut(), "NO", "OPTOUT");
    }
  }

  private static void requireMode(boolean isOn, String word, String mode) {
    if (!isOn) {
      throw CommandException.refusal(
          "ERR CLIENT CACHING %s is only valid when tracking is enabled in %s mode."
              .formatted(word, mode));
    }
  }

  static void redirection(Invocation call) {
    TrackingOptions options = call.session().caching().tracking();
    call.reply(out -> out.integer(options == null ? NO_REDIRECTION : options.redirect()));
  }

  static void info(Invocation call) {
    Caching caching = call.session().caching();
    call.reply(info(caching.tracking(), caching.cachingGiven(), caching.redirectionBroken()));
  }

  /** The reply to CLIENT TRACKINGINFO. */
  public static Reply info(
      @Nullable TrackingOptions options, boolean cachingGiven, boolean isBroken) {
    List<String> flags = flags(options, cachingGiven, isBroken);
    return out -> {
      out.map(3);
      out.bulk("flags");
      out.set(flags.size());
      flags.forEach(out::bulk);
      out.bulk("redirect");
      out.integer(options == null ? NO_REDIRECTION : options.redirect());
      out.bulk("prefixes");
      List<String> prefixes = options == null ? List.of() : options.prefixes();
      out.array(prefixes.size());
      prefixes.forEach(prefix -> out.bulk(Bytes.of(prefix)));
    };
  }

  private static List<String> flags(
      @Nullable TrackingOptions options, boolean cachingGiven, boolean isBroken) {
    List<String> flags = new ArrayList<>();
    flags.add(options == null ? "off" : "on");
    if (options != null) {
      if (options.broadcast()) {
        flags.add("bcast");
      }
      if (options.optIn()) {
        flags.add("optin");
      }
      if (options.optIn() && cachingGiven) {
        flags.add("caching-yes");
      }
      if (options.optOut()) {
        flags.add("optout");
      }
      if (options.optOut() && cachingGiven) {
        flags.add("caching-no");
      }
      if (options.noLoop()) {
        flags.add("noloop");
      }
      if (isBroken) {
        flags.add("broken_redirect");
      }
    }
    return flags;
  }
}
