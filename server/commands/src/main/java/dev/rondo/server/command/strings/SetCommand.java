package dev.rondo.server.command.strings;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.strings.Expiry.Kind;
import dev.rondo.storage.entry.Entry;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** SET, and the commands that are SET with an option: SETEX, PSETEX, SETNX, GETSET. */
final class SetCommand {
  private static final byte[] ZERO = {'0'};
  private static final KeyEvent LOCK = Events.SET.claiming();
  private static final SetOptions IF_ABSENT =
      new SetOptions(Condition.IF_ABSENT, false, false, null);

  private SetCommand() {}

  /** SET key value [options]. */
  static void set(Invocation call) {
    if (call.argumentCount() == 3) {
      call.update(call.key(1), overwrite(call.argument(2)), (_, out) -> out.ok());
      return;
    }
    SetOptions options = SetOptions.ofSet(call);
    if (options.returnOld()) {
      setAndGet(call, options, call.argument(2));
    } else {
      set(call, options, call.argument(2), SetCommand::writeOkOrNil);
    }
  }

  /** SETEX key seconds value. */
  static void setex(Invocation call) {
    set(call, expiring(Kind.EX, call.argument(2)), call.argument(3), SetCommand::writeOkOrNil);
  }

  /** PSETEX key milliseconds value. */
  static void psetex(Invocation call) {
    set(call, expiring(Kind.PX, call.argument(2)), call.argument(3), SetCommand::writeOkOrNil);
  }

  /** SETNX key value. */
  static void setnx(Invocation call) {
    set(call, IF_ABSENT, call.argument(2), (written, out) -> out.integer(written ? 1 : 0));
  }

  /** GETSET key value. */
  static void getset(Invocation call) {
    byte[] value = call.argument(2);
    call.update(
        call.key(1),
        (current, _) ->
            Change.putString(Strings.value(current), value).as(namesOf(current, false, true)),
        Strings::writeBulk);
  }

  /** Sets a key to this string, regardless of its old type. */
  static Update<Boolean> overwrite(byte[] value) {
    return Update.ofExistence((_, _) -> Change.putString(true, value).as(Events.SET));
  }

  /** One key of MSETEX, whose condition was tested. Its events come in another order than SET's. */
  static Update<Boolean> overwrite(byte[] value, SetOptions options, String command) {
    return readingNoMoreThanNeeded(
        options,
        (current, nowMillis) ->
            put(true, value, options.expireAtMillis(current, nowMillis, command), options)
                .as(
                    options.expiry() == null
                        ? Events.SET.alone()
                        : List.of(Events.EXPIRE, Events.SET)));
  }

  private static SetOptions expiring(Kind kind, byte[] number) {
    return new SetOptions(Condition.ALWAYS, false, false, new Expiry(kind, number));
  }

  /** Sets a key; the reply shows whether the condition was met. */
  private static void set(
      Invocation call, SetOptions options, byte[] value, BiConsumer<Boolean, ReplyWriter> reply) {
    String command = call.spec().name();
    Update<Boolean> update =
        (current, nowMillis) -> {
          long expireAtMillis = options.expireAtMillis(current, nowMillis, command);
          return options.condition().holds(current)
              ? put(true, value, expireAtMillis, options).as(namesOf(options, value))
              : Change.keep(false);
        };
    call.update(call.key(1), readingNoMoreThanNeeded(options, update), reply);
  }

  /** SET NX takes a lock, unless it only begins a counter. */
  private static List<KeyEvent> namesOf(SetOptions options, byte[] value) {
    boolean expires = options.expiry() != null;
    if (!options.condition().equals(Condition.IF_ABSENT) || Arrays.equals(value, ZERO)) {
      return namesOf(null, expires, false);
    }
    return expires ? List.of(LOCK, Events.EXPIRE) : LOCK.alone();
  }

  private static <T> Change<T> put(
      T result, byte[] value, long expireAtMillis, SetOptions options) {
    return new Change<>(
        result,
        new Change.PutString(
            value, expireAtMillis, !options.condition().holds(null), options.keepTtl()));
  }

  private static <T> Update<T> readingNoMoreThanNeeded(SetOptions options, Update<T> update) {
    if (options.condition().compares()) {
      return update;
    }
    return options.keepTtl() ? Update.ofVersion(update) : Update.ofExistence(update);
  }

  /** Sets and answers the old value, whether the condition held or not. */
  private static void setAndGet(Invocation call, SetOptions options, byte[] value) {
    String command = call.spec().name();
    call.update(
        call.key(1),
        (current, nowMillis) -> {
          long expireAtMillis = options.expireAtMillis(current, nowMillis, command);
          Optional<byte[]> old = Strings.value(current);
          return options.condition().holds(current)
              ? put(old, value, expireAtMillis, options)
                  .as(namesOf(current, options.expiry() != null, true))
              : keepUnchanged(current, old);
        },
        Strings::writeBulk);
  }

  /**
   * The keyspace notifications. A command that returns the old value may publish {@code keymiss}
   * first.
   */
  private static List<KeyEvent> namesOf(@Nullable Entry current, boolean expires, boolean gets) {
    List<KeyEvent> names = expires ? Events.SET_EXPIRE : Events.SET.alone();
    return gets && current == null
        ? Stream.concat(KeyEvent.MISSED.alone().stream(), names.stream()).toList()
        : names;
  }

  private static <T> Change<T> keepUnchanged(@Nullable Entry current, T result) {
    return current == null ? Change.keep(result, KeyEvent.MISSED) : Change.keep(result);
  }

  private static void writeOkOrNil(boolean written, ReplyWriter out) {
    if (written) {
      out.ok();
    } else {
      out.nil();
    }
  }
}
