package dev.rondo.server.command.keys;

import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.WRITE;
import static dev.rondo.server.command.table.CommandGroup.GENERIC;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.ReplyBasis;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.Entry;
import java.time.InstantSource;
import java.util.List;
import java.util.function.LongUnaryOperator;

/** The commands that set, remove or return a key's expiry. */
final class ExpiryCommands {
  private static final int NO_KEY = -2;
  private static final int NO_EXPIRY = -1;

  private final InstantSource clock;

  ExpiryCommands(InstantSource clock) {
    this.clock = clock;
  }

  List<CommandSpec> rows() {
    return List.of(
        expire("expire", ExpireTime.SECONDS_FROM_NOW)
            .since("1.0.0")
            .summary("Sets a key's time to live in seconds."),
        expire("pexpire", ExpireTime.MILLIS_FROM_NOW)
            .since("2.6.0")
            .summary("Sets a key's time to live in milliseconds."),
        expire("expireat", ExpireTime.SECONDS_SINCE_1970)
            .since("1.2.0")
            .summary("Sets a key's expiry as a Unix time in seconds."),
        expire("pexpireat", ExpireTime.MILLIS_SINCE_1970)
            .since("2.6.0")
            .summary("Sets a key's expiry as a Unix time in milliseconds."),
        CommandSpec.named("persist", 2, GENERIC, ExpiryCommands::persist)
            .flags(WRITE, FAST)
            .idempotent()
            .keys(KeySpec.one("RW", "update"))
            .since("2.2.0")
            .summary("Removes a key's expiry."),
        show("ttl", at -> toSeconds(millisUntil(at)))
            .tips("nondeterministic_output")
            .since("1.0.0")
            .summary("Returns a key's time to live in seconds."),
        show("pttl", this::millisUntil)
            .tips("nondeterministic_output")
            .since("2.6.0")
            .summary("Returns a key's time to live in milliseconds."),
        show("expiretime", ExpiryCommands::toSeconds)
            .since("7.0.0")
            .summary("Returns a key's expiry as a Unix time in seconds."),
        show("pexpiretime", LongUnaryOperator.identity())
            .since("7.0.0")
            .summary("Returns a key's expiry as a Unix time in milliseconds."));
  }

  private static CommandSpec expire(String name, ExpireTime time) {
    return CommandSpec.named(name, -3, GENERIC, call -> expire(call, time))
        .flags(WRITE, FAST)
        .idempotentWhen(arguments -> arguments.length == 3)
        .replyDependsOn(ReplyBasis.EXISTENCE)
        .keys(KeySpec.one("RW", "update"));
  }

  private static void expire(Invocation call, ExpireTime time) {
    ExpireCondition condition = ExpireCondition.parse(call.arguments(), 3);
    long amount = Numbers.parseLong(call.argument(2));
    String command = call.spec().name();
    boolean isUnconditional = call.argumentCount() == 3;
    call.update(
        call.key(1),
        Update.ofVersion((current, nowMillis) -> {
          long at = time.resolve(amount, nowMillis, command);
          if (current == null && at <= nowMillis && isUnconditional) {
            return Change.delete(false);
          }
          if (current == null || !condition.allows(current, at)) {
            return Change.keep(false);
          }
          return at <= nowMillis
              ? Change.delete(true)
              : Change.expire(true, Math.min(at, ExpireTime.LATEST_MILLIS)).as(Events.EXPIRE);
        }),
        (changed, out) -> out.integer(changed ? 1 : 0));
  }

  private static void persist(Invocation call) {
    call.update(
        call.key(1),
        Update.ofVersion((current, _) ->
            current == null || !current.hasExpiry()
                ? Change.keep(false)
                : Change.expire(true, Entry.NO_EXPIRY).as(Events.PERSIST)),
        (changed, out) -> out.integer(changed ? 1 : 0));
  }

  /** Declares a command that returns a function of the expiry (in milliseconds since 1970). */
  private static CommandSpec show(String name, LongUnaryOperator figure) {
    return CommandSpec.named(
            name,
            2,
            GENERIC,
            call ->
                call.readVersion(
                    call.key(1),
                    (entry, out) -> {
                      if (entry == null) {
                        out.integer(NO_KEY);
                      } else if (!entry.hasExpiry()) {
                        out.integer(NO_EXPIRY);
                      } else {
                        out.integer(figure.applyAsLong(entry.expireAtMillis()));
                      }
                    }))
        .flags(READONLY, FAST)
        .keys(KeySpec.one("RO", "access"));
  }

  private long millisUntil(long expireAtMillis) {
    return Math.max(0, expireAtMillis - clock.millis());
  }

  /** Rounds to the nearest second, halves up, as Redis shows times. */
  private static long toSeconds(long millis) {
    return millis / 1000 + (millis % 1000 >= 500 ? 1 : 0);
  }
}
