package dev.rondo.server.command.hashes;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.ReplyBasis;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.Increment;
import dev.rondo.storage.entry.WorkMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Declares HGETDEL, HGETEX and HSETEX, which read or set fields and change how long they live. */
final class FieldAccessCommands {
  private FieldAccessCommands() {}

  static List<CommandSpec> rows() {
    return List.of(
        row("hgetdel", -5, FieldAccessCommands::hgetdel)
            .keys(KeySpec.one("RW", "access", "delete"))
            .summary("Returns the values of fields, and removes the fields."),
        row("hgetex", -5, FieldAccessCommands::hgetex)
            // a time that has passed removes the fields, and a second attempt would miss their
            // values
            .idempotentWhen(args -> !Bytes.containsWord(args, 2, "EXAT", "PXAT", "0"))
            .keys(
                KeySpec.one("RW", "access", "update")
                    .withNotes("RW and UPDATE because it changes the TTL"))
            .summary("Returns the values of fields, and sets or removes their expiry."),
        row("hsetex", -6, FieldAccessCommands::hsetex)
            .flags(CommandFlag.DENYOOM)
            .idempotentWhen(args -> !Bytes.containsWord(args, 2, "FNX", "FXX"))
            .replyDependsOn(ReplyBasis.NOTHING)
            .keys(KeySpec.one("RW", "update"))
            .summary("Sets fields, optionally with a condition and an expiry."));
  }

  private static CommandSpec row(String name, int arity, Handler handler) {
    return CommandSpec.named(name, arity, CommandGroup.HASH, handler)
        .flags(CommandFlag.WRITE, CommandFlag.FAST)
        .since("8.0.0")
        .complexity("O(N) with N fields in the call");
  }

  private static void hgetdel(Invocation call) {
    call.update(
        call.key(1),
        (current, nowMillis) -> getAndRemove(Hash.of(current, nowMillis), FieldExpiry.fields(call)),
        FieldAccessCommands::write);
  }

  private static void hgetex(Invocation call) {
    call.update(
        call.key(1),
        (current, nowMillis) -> {
          Hash hash = Hash.of(current, nowMillis);
          FieldOptions options = FieldOptions.ofGet(call, nowMillis);
          List<byte[]> fields = options.block();
          if (options.persists()) {
            return getAndExpire(hash, fields, Entry.NO_EXPIRY).as(Events.HPERSIST);
          }
          if (options.expireAtMillis().isEmpty()) {
            return Change.keep(stored(hash, fields));
          }
          long atMillis = options.expireAtMillis().getAsLong();
          return atMillis <= nowMillis
              ? getAndRemove(hash, fields)
              : getAndExpire(hash, fields, atMillis).as(Events.HEXPIRE);
        },
        FieldAccessCommands::write);
  }

  private static List<Optional<byte[]>> stored(Hash hash, List<byte[]> fields) {
    return fields.stream().map(field -> Optional.ofNullable(hash.kept(field))).toList();
  }

  /** A field that is named twice is gone the second time. */
  private static Change<List<Optional<byte[]>>> getAndRemove(Hash hash, List<byte[]> fields) {
    ElementEdits edits = hash.edits();
    List<Optional<byte[]>> found = new ArrayList<>();
    for (byte[] field : fields) {
      byte[] stored = edits.removes(field) ? null : hash.kept(field);
      found.add(Optional.ofNullable(stored));
      edits.remove(field);
    }
    boolean findsAny = found.stream().anyMatch(Optional::isPresent);
    return Change.remove(found, DataType.HASH, edits, findsAny).as(Events.HDEL);
  }

  private static Change<List<Optional<byte[]>>> getAndExpire(
      Hash hash, List<byte[]> fields, long atMillis) {
    List<Optional<byte[]>> found = stored(hash, fields);
    ElementEdits edits = hash.edits();
    boolean changed = false;
    for (int i = 0; i < fields.size(); i++) {
      byte[] stored = found.get(i).orElse(null);
      if (stored != null
          && (atMillis != Entry.NO_EXPIRY
              || HashFields.expireAtMillis(stored) != Entry.NO_EXPIRY)) {
        edits.put(
            fields.get(i),
            WorkMemory.rewritten(HashFields.encode(HashFields.value(stored), atMillis)),
            Increment.rewriting(stored));
        changed = true;
      }
    }
    return changed ? Change.edit(found, DataType.HASH, edits) : Change.keep(found);
  }

  private static void write(List<Optional<byte[]>> found, ReplyWriter out) {
    out.array(found.size());
    found.forEach(
        field -> field.ifPresentOrElse(stored -> Hash.writeStored(stored, out), out::nil));
  }

  /** As in Redis, the arguments are checked before the key's type. */
  private static void hsetex(Invocation call) {
    call.update(
        call.key(1),
        (current, nowMillis) -> {
          FieldOptions options = FieldOptions.ofSet(call, nowMillis);
          return set(Hash.of(current, nowMillis), options, nowMillis);
        },
        (done, out) -> out.integer(done ? 1 : 0));
  }

  private static Change<Boolean> set(Hash hash, FieldOptions options, long nowMillis) {
    List<byte[]> pairs = options.block();
    long atMillis = options.expireAtMillis().orElse(Entry.NO_EXPIRY);
    boolean isOver = atMillis <= nowMillis;
    ElementEdits edits = hash.edits();
    for (int i = 0; i < pairs.size(); i += 2) {
      byte[] field = pairs.get(i);
      byte[] stored = hash.stored(field);
      if (!options.allows(stored != null)) {
        return Change.keep(false);
      }
      if (isOver) {
        edits.remove(field);
      } else {
        long expiry =
            stored != null && options.keepsExpiry() ? HashFields.expireAtMillis(stored) : atMillis;
        edits.put(field, HashFields.encode(pairs.get(i + 1), expiry));
      }
    }
    Change<Boolean> change = Change.edit(true, DataType.HASH, edits);
    return atMillis == Entry.NO_EXPIRY
        ? change.as(Events.HSET)
        : change.as(List.of(Events.HSET, isOver ? Events.HDEL : Events.HEXPIRE));
  }
}
