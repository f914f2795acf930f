package dev.rondo.cluster.transaction;

import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.Claims;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.UsedKey;
import dev.rondo.cluster.transaction.HolderRequest.Claimant;
import dev.rondo.cluster.transport.Declarations;
import dev.rondo.cluster.transport.FieldReader;
import dev.rondo.cluster.transport.FieldWriter;
import dev.rondo.cluster.transport.MalformedMessageException;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Mark;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Turns the requests for holders, and their replies, into bytes and back: {@code
 * cluster/PROTOCOL.md}, "Transactions". Pure.
 */
final class HolderCodec {
  /**
   * The first byte of a request. It is the version, and differs from that of forwarded commands.
   */
  private static final int VERSION = 0x41;

  /** In place of the version, for a request under the leases of a region. */
  private static final int IN_REGION = 0x42;

  private static final Declarations<HolderRequest, HolderRequest.Reader> REQUESTS =
      new Declarations<>(HolderRequest.class);

  private static final int MIN_USED_BYTES = 12;

  /** A deletion, new contents and an expiry. */
  private static final int MAX_EFFECTS = 3;

  private static final int DELETE = 1;
  private static final int PUT_STRING = 2;
  private static final int EDIT = 3;
  private static final int PUT_COLLECTION = 4;
  private static final int EXPIRE = 5;
  private static final int UPDATE_STRING = 6;

  // An index is a wire code, so new values must be appended.
  private static final List<Claims.Kind> KINDS =
      List.of(Claims.Kind.COMMAND, Claims.Kind.CLONE, Claims.Kind.OPTIMISTIC);

  private HolderCodec() {}

  /** Whether the bytes of a forwarded request are those of a holder's request. */
  static boolean isRequest(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == VERSION;
  }

  static boolean isRequestInRegion(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == IN_REGION;
  }

  static byte[] encode(HolderRequest request, boolean isInRegion) {
    byte[] bytes = encode(request);
    bytes[0] = (byte) (isInRegion ? IN_REGION : VERSION);
    return bytes;
  }

  static byte[] encode(HolderRequest request) {
    Claimant by = request.claimant();

    FieldWriter out = new FieldWriter().u8(VERSION).u8(KINDS.indexOf(by.kind()));
    out.i64(by.age().since()).i64(by.age().node()).i64(by.attempt()).text(by.level().toString());
    return REQUESTS.of(request).write(request, out).done();
  }

  /**
   * @throws MalformedMessageException when the bytes cannot be decoded
   */
  static HolderRequest decode(byte[] bytes) {
    try {
      HolderRequest.Reader in = new HolderRequest.Reader(bytes);
      HolderRequest request = REQUESTS.get(in.u8()).reader().apply(in);
      in.end();
      return request;
    } catch (IllegalArgumentException | StoreException e) {
      throw new MalformedMessageException("a request of a transaction is malformed: " + e);
    }
  }

  /** Reads the version and the claimant, with which a request begins. */
  static Claimant claimant(FieldReader in) {
    int version = in.u8();
    if (version != VERSION && version != IN_REGION) {
      throw new MalformedMessageException("unknown version " + version);
    }
    return new Claimant(
        in.oneOf(KINDS), new Claims.Age(in.i64(), in.i64()), in.i64(), Level.parse(text(in)));
  }

  static FieldWriter write(Mark mark, FieldWriter out) {
    out.i64(mark.time());
    return mark.region() == 0
        ? out.i64(mark.origin())
        : out.i64(-mark.origin()).varint(mark.region());
  }

  static Mark mark(FieldReader in) {
    long time = in.i64();
    long origin = in.i64();
    return origin < 0
        ? new Mark(time, -origin, in.varint(Integer.MAX_VALUE))
        : new Mark(time, origin);
  }

  static FieldWriter write(List<UsedKey> keys, FieldWriter out) {
    return out.list(
        keys,
        used ->
            out.key(used.key())
                .clock(used.version())
                .i64(used.validUntilMillis())
                .list(used.effects(), effect -> write(effect, out)));
  }

  static List<UsedKey> used(FieldReader in) {
    return in.list(
        MIN_USED_BYTES,
        Integer.MAX_VALUE,
        () ->
            new UsedKey(key(in), in.clock(), in.i64(), in.list(1, MAX_EFFECTS, () -> effect(in))));
  }

  static void write(Change.Effect effect, FieldWriter out) {
    if (effect instanceof Change.Delete) {
      out.u8(DELETE);
    } else if (effect instanceof Change.PutString put) {
      out.u8(put.ifExists() ? UPDATE_STRING : PUT_STRING)
          .bytes(put.value())
          .i64(put.expireAtMillis());
    } else if (effect instanceof Change.Edit edit) {
      write(edit.edits(), out.u8(EDIT).u8(edit.type().code()));
    } else if (effect instanceof Change.PutCollection put) {
      write(put.edits(), out.u8(PUT_COLLECTION).u8(put.type().code())).i64(put.expireAtMillis());
    } else if (effect instanceof Change.Expire expire) {
      out.u8(EXPIRE).i64(expire.expireAtMillis());
    } else {
      throw new IllegalArgumentException("no coordinator is sent " + effect.getClass());
    }
  }

  static Change.Effect effect(FieldReader in) {
    int kind = in.u8();
    return switch (kind) {
      case DELETE -> new Change.Delete();
      case PUT_STRING, UPDATE_STRING ->
          new Change.PutString(bytes(in), in.i64(), kind == UPDATE_STRING);
      case EDIT -> new Change.Edit(DataType.ofCode(in.u8()), edits(in));
      case PUT_COLLECTION ->
          new Change.PutCollection(DataType.ofCode(in.u8()), edits(in), in.i64());
      case EXPIRE -> new Change.Expire(in.i64());
      default -> throw new IllegalArgumentException("no effect " + kind);
    };
  }

  private static FieldWriter write(ElementEdits edits, FieldWriter out) {
    List<byte[]> removed = edits.keys().stream().filter(edits::removes).toList();
    out.list(removed, out::bytes).varint(edits.size() - removed.size());
    edits.forEachPut((key, value) -> out.bytes(key).bytes(value));
    return out;
  }

  private static ElementEdits edits(FieldReader in) {
    ElementEdits edits = new ElementEdits();
    in.list(1, Integer.MAX_VALUE, () -> bytes(in)).forEach(edits::remove);
    for (int i = in.count(2, Integer.MAX_VALUE); i > 0; i--) {
      edits.put(bytes(in), bytes(in));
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

  static byte[] encode(HolderReply reply) {
    return new FieldWriter().u8(reply.status().code).bytes(reply.bytes()).done();
  }

  /** Throws an unchecked exception when the bytes cannot be decoded. */
  static HolderReply decodeReply(byte[] bytes) {
    FieldReader in = new FieldReader(bytes);
    return new HolderReply(HolderReply.Status.ofCode(in.u8()), bytes(in));
  }
}
