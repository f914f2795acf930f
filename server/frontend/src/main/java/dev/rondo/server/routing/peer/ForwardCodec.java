package dev.rondo.server.routing.peer;

import dev.rondo.cluster.network.transport.Declarations;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.network.transport.Kind;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.resp.RequestLimits;
import dev.rondo.server.command.Bytes;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Key;
import org.jspecify.annotations.Nullable;

/** Turns a {@link ForwardRequest} into bytes and back, each with its {@link Kind}. Pure. */
public final class ForwardCodec {
  static final int VERSION = 1;

  // Prefixes of a command or transaction.
  private static final int FOR_USER = 18;
  private static final int RETRIED = 19;
  private static final int IDEMPOTENT = 71;

  private static final int MAX_USER_BYTES = 1 << 20;

  private static final Declarations<ForwardRequest, RequestReader> KINDS =
      new Declarations<>(ForwardRequest.class);

  private ForwardCodec() {}

  public static byte[] encode(ForwardRequest request) {
    return encode(request, new FieldWriter().u8(VERSION));
  }

  private static byte[] encode(ForwardRequest request, FieldWriter out) {
    if (request instanceof ForwardRequest.OfClient work && !work.caller().user().isEmpty()) {
      out.u8(FOR_USER).bytes(Bytes.of(work.caller().user()));
    }
    return KINDS.of(request).write(request, out).done();
  }

  /**
   * Encodes the retry of a command or transaction.
   *
   * @param since a hybrid time before an attempt that may have run
   */
  public static byte[] retried(ForwardRequest request, long since) {
    return withTime(RETRIED, since, request);
  }

  /**
   * Encodes the first attempt of an idempotent write with its start time, so that the receiver can
   * detect a retry that overtook it.
   */
  public static byte[] idempotent(ForwardRequest request, long since) {
    return withTime(IDEMPOTENT, since, request);
  }

  private static byte[] withTime(int prefix, long since, ForwardRequest request) {
    return encode(request, new FieldWriter().u8(VERSION).u8(prefix).i64(since));
  }

  /**
   * Reads a request.
   *
   * @param limits hold for each command as if a client of this node had sent it
   * @throws MalformedMessageException if the bytes cannot be decoded
   */
  public static ForwardRequest decode(byte[] bytes, RequestLimits limits) {
    RequestReader in = new RequestReader(bytes, limits);
    in.expectVersion(VERSION);
    int kind = in.u8();
    boolean hasTime = kind == RETRIED || kind == IDEMPOTENT;
    boolean hasPrefix = hasTime || kind == FOR_USER;
    if (hasTime) {
      in.isRetry = kind == RETRIED;
      in.since = in.i64();
      require(in.since > 0, "a repeatable request without a time");
      kind = in.u8();
    }
    if (kind == FOR_USER) {
      in.user = Bytes.text(in.bytes(MAX_USER_BYTES));
      require(!in.user.isBlank(), "a user without a name");
      kind = in.u8();
    }
    ForwardRequest request;
    try {
      request = KINDS.get(kind).reader().apply(in);
    } catch (IllegalArgumentException | StoreException e) {
      throw new MalformedMessageException(String.valueOf(e.getMessage()));
    }
    require(!hasPrefix || request instanceof ForwardRequest.OfClient, "a prefix without a command");
    in.end();
    return request;
  }

  /**
   * The likely key of a command, without decoding all of it: its first argument. Null for other
   * requests, and for requests that {@link #decode} will refuse.
   */
  public static @Nullable Key guessKey(byte[] request) {
    FieldReader in = new FieldReader(request);
    try {
      int kind = in.u8() == VERSION ? in.u8() : 0;
      if (kind == IDEMPOTENT) {
        var _ = in.i64();
        kind = in.u8();
      }
      if (kind != ForwardRequest.Command.KIND.number()) {
        return null;
      }
      int database = ForwardRequest.Caller.readDatabase(in);
      if (in.varint() < 2) {
        return null;
      }
      in.skipBytes();
      return new Key(database, in.bytes(request.length));
    } catch (MalformedMessageException reportedByDecode) {
      return null;
    }
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new MalformedMessageException(otherwise);
    }
  }
}
