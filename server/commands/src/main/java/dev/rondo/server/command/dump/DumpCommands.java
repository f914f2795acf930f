package dev.rondo.server.command.dump;

import static dev.rondo.server.command.table.CommandFlag.ASKING;
import static dev.rondo.server.command.table.CommandFlag.DENYOOM;
import static dev.rondo.server.command.table.CommandFlag.MAY_TAKE_LONG;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.WRITE;
import static dev.rondo.server.command.table.CommandGroup.GENERIC;
import static dev.rondo.server.command.table.CommandGroup.SERVER;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.LargeValues;
import dev.rondo.cluster.data.keyspace.ReplyBasis;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Background;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.Steps;
import dev.rondo.server.command.keys.ExpireTime;
import dev.rondo.server.command.keys.KeyHistory;
import dev.rondo.server.command.replies.LongReply;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.redis.rdb.BadPayloadException;
import dev.rondo.server.redis.rdb.RdbPayload;
import dev.rondo.server.redis.rdb.UnsupportedRdbTypeException;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.time.InstantSource;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Declares DUMP and RESTORE, which carry one key's value from server to server. */
public final class DumpCommands {

  private final Background largeValues;
  private final RdbPayload payloads = new RdbPayload();

  private final InstantSource clock;
  private final KeyHistory history;

  /**
   * @param clock decides which fields of a hash have expired
   * @param history receives the idle time and frequency from RESTORE
   */
  public DumpCommands(InstantSource clock, KeyHistory history, Background largeValues) {
    this.largeValues = largeValues;
    this.clock = clock;
    this.history = history;
  }

  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("dump", 2, GENERIC, this::dump)
            .flags(READONLY, MAY_TAKE_LONG)
            .keys(KeySpec.one("RO", "access"))
            .tips("nondeterministic_output")
            .complexity("O(N) with N bytes in the value")
            .since("2.6.0")
            .summary("Serializes a key's value for RESTORE."),
        restoring("restore", GENERIC).since("2.6.0").summary("Creates a key from a DUMP payload."),
        restoring("restore-asking", SERVER)
            .categories("keyspace")
            .flags(ASKING)
            .since("3.0.0")
            .summary("The form of RESTORE that Redis Cluster nodes send during MIGRATE."));
  }

  private CommandSpec restoring(String name, CommandGroup group) {
    return CommandSpec.named(name, -4, group, this::restore)
        .flags(WRITE, DENYOOM)
        .idempotentWhen(arguments -> Bytes.containsWord(arguments, 4, "REPLACE"))
        .replyDependsOn(ReplyBasis.NOTHING)
        .largePayloadWhen(DumpCommands::isLarge)
        .categories("dangerous")
        .keys(KeySpec.one("OW", "update"))
        .complexity("O(N) with N bytes in the value");
  }

  private void dump(Invocation call) {
    call.read(
        call.key(1),
        (entry, out) -> {
          long nowMillis = clock.millis();
          if (entry == null || entry.isExpired(nowMillis)) {
            out.nil();
          } else {
            out.bulk(payloads.dump(DumpedValue.of(entry, nowMillis)));
          }
        },
        entry -> {
          long nowMillis = clock.millis();
          return entry.isExpired(nowMillis)
              ? LongReply.of(ReplyWriter::nil)
              : new LongDump(payloads, entry, nowMillis);
        });
  }

  private void restore(Invocation call) {
    RestoreOptions options = RestoreOptions.parse(call.arguments(), 4);
    Key key = call.key(1);
    byte[] payload = call.argument(3);
    Reply reply =
        out -> {
          history.restored(key, options.idleMillis(), options.frequency());
          out.ok();
        };

    if (isLarge(call.arguments(), call.largeValues())) {

      // not on the thread for large values: an earlier write of this client may need it
      call.inTurn(_ -> restoreLarge(call, options, reply));
      return;
    }
    Update<Boolean> update =
        change(
            call,
            options,
            at -> DumpedValue.put(true, checked(() -> payloads.restore(payload)), at));
    call.update(key, call.workCharge().charging(update), (_, out) -> reply.writeTo(out));
  }

  private void restoreLarge(Invocation call, RestoreOptions options, Reply reply) {
    try {
      largeValues.answer(
          call,
          () -> {
            restoreInSteps(call, options);
            return reply;
          });
    } catch (RuntimeException refused) {
      call.fail(refused);
    }
  }

  private static boolean isLarge(byte[][] arguments, LargeValues limits) {
    return arguments[3].length >= limits.restoreBytes() && RdbPayload.isCollection(arguments[3]);
  }

  private void restoreInSteps(Invocation call, RestoreOptions options) {
    Key key = call.key(1);
    var _ = Steps.read(call, List.of(key), view -> timeToLive(call, options, view.peek(key)));
    try (LargeRestore restore = new LargeRestore(call.keyspace(), key, call.largeValues())) {
      Update<Boolean> update =
          change(call, options, checked(() -> restore.read(payloads, call.argument(3))));
      Steps.write(call, List.of(key), view -> view.update(key, update));
    }
  }

  /**
   * The update that RESTORE applies.
   *
   * @param contents creates the change that stores the value with a given expiry
   */
  private static Update<Boolean> change(
      Invocation call, RestoreOptions options, LongFunction<Change<Boolean>> contents) {
    return Update.ofVersion((current, nowMillis) -> {
      long ttlMillis = timeToLive(call, options, current);
      // As in Redis, a huge TTL overflows to a time in the past.
      long end = options.absoluteTime() ? ttlMillis : ttlMillis + nowMillis;
      long at = ttlMillis == 0 ? Entry.NO_EXPIRY : Math.min(end, ExpireTime.LATEST_MILLIS);
      Change<Boolean> put = contents.apply(at);
      // a replaced key counts as new
      return at <= nowMillis
          ? Change.delete(true)
          : put.as(
              current == null ? Events.RESTORE.alone() : List.of(KeyEvent.NEW, Events.RESTORE));
    });
  }

  /** As in Redis, the key is checked first, then the time, and the payload last. */
  private static long timeToLive(Invocation call, RestoreOptions options, @Nullable Entry current) {
    if (current != null && !options.replace()) {
      throw CommandException.refusal("BUSYKEY Target key name already exists.");
    }
    long millis = Numbers.parseLong(call.argument(2));
    if (millis < 0) {
      throw CommandException.refusal("ERR Invalid TTL value, must be >= 0");
    }
    return millis;
  }

  private static <T> T checked(Supplier<T> readPayload) {
    try {
      return readPayload.get();
    } catch (BadPayloadException e) {
      throw CommandException.refusal(String.valueOf(e.getMessage()));
    } catch (UnsupportedRdbTypeException e) {
      throw CommandException.refusal("ERR values of RDB type " + e.typeId() + " are not supported");
    }
  }
}
