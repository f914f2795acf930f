package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.cluster.network.transport.Declarations;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.cluster.request.transaction.LeaseholderRequest.LockOwner;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Increment;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Subtotal;
import dev.rondo.storage.version.VectorClock;
import dev.rondo.storage.version.WriteIntent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns the requests for leaseholders, and their replies, into bytes and back: {@code
 * cluster/PROTOCOL.md}, "Transactions". Pure.
 */
final class LeaseholderCodec {
  /**
   * The first byte of a request: the format's version, which differs from that of forwarded
   * commands.
   */
  private static final int VERSION = 0x41;

  /** The first byte of a request under the leases of a region, in place of {@link #VERSION}. */
  private static final int IN_REGION = 0x42;

  private static final Declarations<LeaseholderRequest, LeaseholderRequest.Reader> REQUESTS =
      new Declarations<>(LeaseholderRequest.class);

  private static final int MIN_USED_BYTES = 12;

  /** The most effects on one key: a deletion, new contents and an expiry. */
  private static final int MAX_EFFECTS = 3;

  private static final int DELETE = 1;
  private static final int PUT_STRING = 2;
  private static final int EDIT = 3;
  private static final int PUT_COLLECTION = 4;
  private static final int EXPIRE = 5;
  private static final int UPDATE_STRING = 6;

  /** A flag in the code of an effect that leaves the TTL alone. */
  private static final int KEEPS_EXPIRY = 0x80;

  /** A flag in the code of an effect whose values are each followed by an increment. */
  private static final int HAS_INCREMENTS = 0x40;

  /** A flag in the count of a used key's effects, set if subtotals follow the effects. */
  private static final int HAS_SUBTOTALS = 0x40;

  // The bits of an increment's first byte, which is 0 for none.
  private static final int INCREMENT = 1;
  private static final int FOUND = 1 << 1;
  private static final int RESETS = 1 << 2;
  private static final int REWRITES = 1 << 3;

  // The index in this list is the code on the wire, so new values must be appended.
  private static final List<KeyLocks.Kind> KINDS =
      List.of(
          KeyLocks.Kind.COMMAND,
          KeyLocks.Kind.CLONE,
          KeyLocks.Kind.OPTIMISTIC,
          KeyLocks.Kind.BATCH);

  private LeaseholderCodec() {}

  /** Whether the bytes of a forwarded request are those of a leaseholder's request. */
  static boolean isRequest(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == VERSION;
  }

  static boolean isRequestInRegion(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == IN_REGION;
  }

  static byte[] encode(LeaseholderRequest request, boolean isInRegion) {
    byte[] bytes = encode(request);
    bytes[0] = (byte) (isInRegion ? IN_REGION : VERSION);
    return bytes;
  }

  static byte[] encode(LeaseholderRequest request) {
    LockOwner by = request.lockOwner();

    FieldWriter out = new FieldWriter().u8(VERSION).u8(KINDS.indexOf(by.kind()));
    out.i64(by.age().since()).i64(by.age().node()).i64(by.attempt()).text(by.level().toString());
    return REQUESTS.of(request).write(request, out).done();
  }

  /**
   * Decodes a request.
   *
   * @throws MalformedMessageException when the bytes cannot be decoded
   */
  static LeaseholderRequest decode(byte[] bytes) {
    try {
      LeaseholderRequest.Reader in = new LeaseholderRequest.Reader(bytes);
      LeaseholderRequest request = REQUESTS.get(in.u8()).reader().apply(in);
      in.end();
      return request;
    } catch (IllegalArgumentException | StoreException e) {
      throw new MalformedMessageException("a request of a transaction is malformed: " + e);
    }
  }

  /** Reads the version and the lock owner, with which a request begins. */
  static LockOwner lockOwner(FieldReader in) {
    int version = in.u8();
    if (version != VERSION && version != IN_REGION) {
      throw new MalformedMessageException("unknown version " + version);
    }
    return new LockOwner(
        in.oneOf(KINDS), new KeyLocks.Age(in.i64(), in.i64()), in.i64(), Level.parse(text(in)));
  }

  static FieldWriter write(WriteIntent intent, FieldWriter out) {
    out.i64(intent.time());
    return intent.region() == 0
        ? out.i64(intent.origin())
        : out.i64(-intent.origin()).varint(intent.region());
  }

  static WriteIntent intent(FieldReader in) {
    long time = in.i64();
    long origin = in.i64();
    return origin < 0
        ? new WriteIntent(time, -origin, in.varint(Integer.MAX_VALUE))
        : new WriteIntent(time, origin);
  }

  static FieldWriter write(List<UsedKey> keys, FieldWriter out) {
    return out.list(keys, used -> write(used, out));
  }

  private static void write(UsedKey used, FieldWriter out) {
    writeChanges(used, out.key(used.key()).clock(used.version()).i64(used.validUntilMillis()));
  }

  /** Writes the effects of a used key, and the subtotals that they reset. */
  static FieldWriter writeChanges(UsedKey used, FieldWriter out) {
    out.u8(used.effects().size() | (used.subtotals().isEmpty() ? 0 : HAS_SUBTOTALS));
    used.effects().forEach(effect -> write(effect, out));
    if (!used.subtotals().isEmpty()) {
      out.list(used.subtotals(), subtotal -> subtotal.write(out::varint));
    }
    return out;
  }

  static List<UsedKey> used(FieldReader in) {
    return in.list(
        MIN_USED_BYTES, Integer.MAX_VALUE, () -> withChanges(key(in), in.clock(), in.i64(), in));
  }

  static UsedKey withChanges(Key key, VectorClock version, long validUntilMillis, FieldReader in) {
    int code = in.u8();
    int count = code & ~HAS_SUBTOTALS;
    if (count > MAX_EFFECTS) {
      throw new MalformedMessageException("a key has " + count + " effects");
    }
    List<Change.Effect> effects = new ArrayList<>(count);
    while (effects.size() < count) {
      effects.add(effect(in));
    }
    List<Subtotal> subtotals =
        code == count ? List.of() : in.list(1, Integer.MAX_VALUE, () -> Subtotal.read(in::varint));
    return new UsedKey(key, version, validUntilMillis, effects, subtotals);
  }

  static void write(Change.Effect effect, FieldWriter out) {
    switch (effect) {
      case Change.Delete _ -> out.u8(DELETE);
      case Change.PutString put -> {
        out.u8(
                (put.ifExists() ? UPDATE_STRING : PUT_STRING)
                    | expiryFlag(put)
                    | (put.increment() == null ? 0 : HAS_INCREMENTS))
            .bytes(put.value())
            .i64(put.expireAtMillis());
        if (put.increment() != null) {
          write(put.increment(), out);
        }
      }
      case Change.Edit(var type, var edits) -> write(EDIT, type, edits, out);
      case Change.PutCollection put ->
          write(PUT_COLLECTION | expiryFlag(put), put.type(), put.edits(), out)
              .i64(put.expireAtMillis());
      case Change.Expire(long expireAtMillis) -> out.u8(EXPIRE).i64(expireAtMillis);
      default -> throw new IllegalArgumentException("no coordinator is sent " + effect.getClass());
    }
  }

  private static int expiryFlag(Change.Effect effect) {
    return Change.keepsExpiry(effect) ? KEEPS_EXPIRY : 0;
  }

  static Change.Effect effect(FieldReader in) {
    int code = in.u8();
    int kind = code & ~(KEEPS_EXPIRY | HAS_INCREMENTS);
    boolean keepsExpiry = (code & KEEPS_EXPIRY) != 0;
    boolean counts = (code & HAS_INCREMENTS) != 0;
    return switch (kind) {
      case DELETE -> new Change.Delete();
      case PUT_STRING, UPDATE_STRING ->
          new Change.PutString(
              bytes(in),
              in.i64(),
              kind == UPDATE_STRING,
              keepsExpiry,
              counts ? increment(in) : null);
      case EDIT -> new Change.Edit(DataType.ofCode(in.u8()), edits(in, counts));
      case PUT_COLLECTION ->
          new Change.PutCollection(
              DataType.ofCode(in.u8()), edits(in, counts), in.i64(), keepsExpiry);
      case EXPIRE -> new Change.Expire(in.i64());
      default -> throw new IllegalArgumentException("no effect " + kind);
    };
  }

  private static FieldWriter write(int code, DataType type, ElementEdits edits, FieldWriter out) {
    boolean counts = edits.hasIncrements();
    out.u8(counts ? code | HAS_INCREMENTS : code).u8(type.code());
    List<byte[]> removed = Lists.filter(edits.keys(), edits::removes);
    out.list(removed, out::bytes).varint(edits.size() - removed.size());
    edits.forEachPut((key, value) -> {
      out.bytes(key).bytes(value);
      if (counts) {
        write(edits.incrementOf(key), out);
      }
    });
    return out;
  }

  private static void write(@Nullable Increment increment, FieldWriter out) {
    if (increment == null) {
      out.u8(0);
      return;
    }
    byte[] found = increment.found();
    out.u8(
        INCREMENT
            | (found == null ? 0 : FOUND)
            | (increment.resets() ? RESETS : 0)
            | (increment.rewrites() ? REWRITES : 0));
    if (found != null) {
      out.bytes(found);
    }
  }

  private static @Nullable Increment increment(FieldReader in) {
    int flags = in.u8();
    return flags == 0
        ? null
        : new Increment(
            (flags & FOUND) == 0 ? null : bytes(in),
            (flags & RESETS) != 0,
            (flags & REWRITES) != 0);
  }

  private static ElementEdits edits(FieldReader in, boolean counts) {
    ElementEdits edits = new ElementEdits();
    in.list(1, Integer.MAX_VALUE, () -> bytes(in)).forEach(edits::remove);
    for (int i = in.count(2, Integer.MAX_VALUE); i > 0; i--) {
      edits.put(bytes(in), bytes(in), counts ? increment(in) : null);
    }
    return edits;
  }

  static Key key(FieldReader in) {
    return new Key(in.u8(), bytes(in));
  }

  private static String text(FieldReader in) {
    return new String(bytes(in), StandardCharsets.UTF_8);
  }

  private static byte[] bytes(FieldReader in) {
    return in.bytes(Integer.MAX_VALUE);
  }

  static byte[] encode(LeaseholderReply reply) {
    return new FieldWriter(1 + FieldWriter.sizeOfBytes(reply.bytes().length))
        .u8(reply.status().code)
        .bytes(reply.bytes())
        .done();
  }

  /** Throws an unchecked exception when the bytes cannot be decoded. */
  static LeaseholderReply decodeReply(byte[] bytes) {
    FieldReader in = new FieldReader(bytes);
    return new LeaseholderReply(LeaseholderReply.Status.ofCode(in.u8()), bytes(in));
  }
}
