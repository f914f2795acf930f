package dev.rondo.cluster.claim;

import dev.rondo.cluster.claim.ClaimRequest.Claimant;
import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.Claims;
import dev.rondo.cluster.keyspace.Insertion;
import dev.rondo.cluster.keyspace.KeyEvent;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * Turns claim requests and replies into bytes and back: {@code cluster/PROTOCOL.md}, "Claims".
 * Pure.
 */
final class ClaimCodec {
  /**
   * The first byte of a request. It is the version, and differs from that of forwarded commands.
   */
  private static final int VERSION = 0x41;

  private static final int ACQUIRE = 1;
  private static final int WRITE = 2;
  private static final int INSERT = 3;
  private static final int RENEW = 4;
  private static final int RELEASE = 5;

  private static final int DELETE = 1;
  private static final int PUT_STRING = 2;
  private static final int EDIT = 3;
  private static final int PUT_COLLECTION = 4;
  private static final int EXPIRE = 5;

  // An index is a wire code, so new values must be appended.
  private static final List<Claims.Kind> KINDS = List.of(Claims.Kind.COMMAND, Claims.Kind.COPY);
  private static final List<Insertion.Place> PLACES =
      List.of(Insertion.Place.LIST_HEAD, Insertion.Place.LIST_TAIL, Insertion.Place.SET);
  private static final List<ClaimReply.Status> STATUSES =
      List.of(ClaimReply.Status.DONE, ClaimReply.Status.GIVE_WAY, ClaimReply.Status.WRONG_TYPE);

  private static final int REPLY_HEAD_BYTES = 1;

  private ClaimCodec() {}

  /** Whether the bytes of a forwarded request are those of a claim. */
  static boolean isRequest(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == VERSION;
  }

  static byte[] encode(ClaimRequest request) {
    Writer out = new Writer().u8(VERSION);
    Claimant claimant = request.claimant();
    out.u8(KINDS.indexOf(claimant.kind())).i64(claimant.age().since()).i64(claimant.age().node());
    out.i64(claimant.attempt()).text(claimant.level().toString());
    if (request instanceof ClaimRequest.Acquire acquire) {
      out.u8(ACQUIRE).key(acquire.key()).u8(acquire.hasOtherKeys() ? 1 : 0);
    } else if (request instanceof ClaimRequest.Write write) {
      out.u8(WRITE).key(write.key()).u8(write.isTarget() ? 1 : 0).i32(write.version().size());
      for (int i = 0; i < write.version().size(); i++) {
        out.i64(write.version().actor(i)).i64(write.version().counter(i));
      }
      out.i32(write.effects().size());
      write.effects().forEach(effect -> write(effect, out));
    } else if (request instanceof ClaimRequest.Insert insert) {
      Insertion insertion = insert.insertion();
      out.u8(INSERT).key(insert.key()).u8(PLACES.indexOf(insertion.place()));
      out.bytes(insertion.value()).text(insertion.event().name());
    } else {
      out.u8(request instanceof ClaimRequest.Renew ? RENEW : RELEASE);
    }
    return out.done();
  }

  private static void write(Change.Effect effect, Writer out) {
    if (effect instanceof Change.Delete) {
      out.u8(DELETE);
    } else if (effect instanceof Change.PutString put) {
      out.u8(PUT_STRING).bytes(put.value()).i64(put.expireAtMillis());
    } else if (effect instanceof Change.Edit edit) {
      out.u8(EDIT).u8(edit.type().code()).edits(edit.edits());
    } else if (effect instanceof Change.PutCollection put) {
      out.u8(PUT_COLLECTION).u8(put.type().code()).edits(put.edits()).i64(put.expireAtMillis());
    } else if (effect instanceof Change.Expire expire) {
      out.u8(EXPIRE).i64(expire.expireAtMillis());
    } else {
      throw new IllegalArgumentException("no coordinator is sent " + effect.getClass());
    }
  }

  /**
   * @throws StoreException CORRUPT when the bytes are malformed
   */
  static ClaimRequest decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes, 1, bytes.length - 1);
    try {
      ClaimRequest request = request(in);
      if (in.hasRemaining()) {
        throw new IllegalArgumentException("bytes after its end");
      }
      return request;
    } catch (BufferUnderflowException | IllegalArgumentException | IndexOutOfBoundsException e) {
      throw StoreException.corrupt("a claim is malformed: " + e);
    }
  }

  private static ClaimRequest request(ByteBuffer in) {
    Claimant claimant =
        new Claimant(
            KINDS.get(in.get()),
            new Claims.Age(in.getLong(), in.getLong()),
            in.getLong(),
            Level.parse(text(in)));
    int kind = in.get();
    return switch (kind) {
      case ACQUIRE -> new ClaimRequest.Acquire(claimant, key(in), in.get() != 0);
      case WRITE -> {
        Key key = key(in);
        boolean isTarget = in.get() != 0;
        VectorClock version = clock(in);
        List<Change.Effect> effects = Stream.generate(() -> effect(in)).limit(count(in)).toList();
        yield new ClaimRequest.Write(claimant, key, version, effects, isTarget);
      }
      case INSERT -> {
        Key key = key(in);
        Insertion.Place place = PLACES.get(in.get());
        KeyEvent.Kind events =
            place == Insertion.Place.SET ? KeyEvent.Kind.SET : KeyEvent.Kind.LIST;
        yield new ClaimRequest.Insert(
            claimant, key, new Insertion(place, bytes(in), new KeyEvent(events, text(in))));
      }
      case RENEW -> new ClaimRequest.Renew(claimant);
      case RELEASE -> new ClaimRequest.Release(claimant);
      default -> throw new IllegalArgumentException("no request " + kind);
    };
  }

  private static Change.Effect effect(ByteBuffer in) {
    int kind = in.get();
    return switch (kind) {
      case DELETE -> new Change.Delete();
      case PUT_STRING -> new Change.PutString(bytes(in), in.getLong());
      case EDIT -> new Change.Edit(DataType.ofCode(in.get()), edits(in));
      case PUT_COLLECTION ->
          new Change.PutCollection(DataType.ofCode(in.get()), edits(in), in.getLong());
      case EXPIRE -> new Change.Expire(in.getLong());
      default -> throw new IllegalArgumentException("no effect " + kind);
    };
  }

  private static ElementEdits edits(ByteBuffer in) {
    ElementEdits edits = new ElementEdits();
    for (int i = count(in); i > 0; i--) {
      edits.remove(bytes(in));
    }
    for (int i = count(in); i > 0; i--) {
      edits.put(bytes(in), bytes(in));
    }
    return edits;
  }

  private static VectorClock clock(ByteBuffer in) {
    long[] actors = new long[count(in)];
    long[] counters = new long[actors.length];
    for (int i = 0; i < actors.length; i++) {
      actors[i] = in.getLong();
      counters[i] = in.getLong();
    }
    return VectorClock.of(actors, counters);
  }

  private static Key key(ByteBuffer in) {
    return new Key(Byte.toUnsignedInt(in.get()), bytes(in));
  }

  private static String text(ByteBuffer in) {
    return new String(bytes(in), StandardCharsets.US_ASCII);
  }

  private static byte[] bytes(ByteBuffer in) {
    byte[] bytes = new byte[count(in)];
    in.get(bytes);
    return bytes;
  }

  private static int count(ByteBuffer in) {
    int count = in.getInt();
    if (count < 0 || count > in.remaining()) {
      throw new IllegalArgumentException("a count of " + count);
    }
    return count;
  }

  static byte[] encode(ClaimReply reply) {
    Entry stored = reply.stored();
    byte[] version = stored == null ? new byte[0] : EntryCodec.encodeVersion(stored);
    return ByteBuffer.allocate(REPLY_HEAD_BYTES + version.length)
        .put((byte) STATUSES.indexOf(reply.status()))
        .put(version)
        .array();
  }

  /**
   * @throws StoreException CORRUPT when the bytes are malformed
   */
  static ClaimReply decodeReply(byte[] bytes) {
    if (bytes.length < REPLY_HEAD_BYTES || bytes[0] < 0 || bytes[0] >= STATUSES.size()) {
      throw StoreException.corrupt("the reply to a claim is malformed");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new ClaimReply(
        STATUSES.get(in.get()), in.hasRemaining() ? EntryCodec.decodeVersion(in).entry() : null);
  }

  private static final class Writer {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream(128);

    Writer u8(int value) {
      out.write(value);
      return this;
    }

    Writer i32(int value) {
      out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
      return this;
    }

    Writer i64(long value) {
      out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
      return this;
    }

    Writer bytes(byte[] bytes) {
      i32(bytes.length).out.writeBytes(bytes);
      return this;
    }

    Writer text(String text) {
      return bytes(text.getBytes(StandardCharsets.US_ASCII));
    }

    Writer key(Key key) {
      return u8(key.database()).bytes(key.bytes());
    }

    Writer edits(ElementEdits edits) {
      List<byte[]> removed = edits.keys().stream().filter(edits::removes).toList();
      i32(removed.size());
      removed.forEach(this::bytes);
      i32(edits.size() - removed.size());
      edits.forEachPut((key, value) -> bytes(key).bytes(value));
      return this;
    }

    byte[] done() {
      return out.toByteArray();
    }
  }
}
