package dev.rondo.server.routing.peer;

import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.resp.RequestLimits;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.session.WatchedKeys;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the fields of a forwarded request, under the size limits of this node's own clients. */
final class RequestReader extends FieldReader {
  private static final int MAX_TEXT_BYTES = 1024;

  private final RequestLimits limits;

  // The parts of a caller that precede the request's number.
  String user = "";
  long since;
  boolean isRetry;

  RequestReader(byte[] bytes, RequestLimits limits) {
    super(bytes);
    this.limits = limits;
  }

  /** A key or a value. */
  byte[] bulk() {
    return bytes(limits.maxBulkBytes());
  }

  String text() {
    return text(MAX_TEXT_BYTES);
  }

  List<String> names() {
    return list(1, limits.maxArguments(), () -> Bytes.text(bulk()));
  }

  int slot() {
    int slot = u16();
    if (slot >= Slots.COUNT) {
      throw new MalformedMessageException("no slot: " + slot);
    }
    return slot;
  }

  byte[][] arguments() {
    byte[][] arguments = new byte[count(1, limits.maxArguments())][];
    if (arguments.length == 0) {
      throw new MalformedMessageException("a command without a name");
    }
    long bytes = 0;
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = bulk();
      bytes += arguments[i].length;
    }
    if (bytes > limits.maxRequestBytes()) {
      throw new MalformedMessageException("a command of %d bytes".formatted(bytes));
    }
    return arguments;
  }

  WatchedKeys watched() {
    int size = count(3, Integer.MAX_VALUE);
    Map<Key, WatchedKeys.State> versions = new LinkedHashMap<>();
    for (int i = 0; i < size; i++) {
      Key key = new Key(u8(), bulk());
      versions.put(
          key,
          switch (varint(2)) {
            case 0 -> WatchedKeys.Absence.UNDATED;
            case 1 -> new WatchedKeys.Version(clock(), i64(), i64());
            default -> new WatchedKeys.Absence(clock(), i64());
          });
    }
    return WatchedKeys.of(versions);
  }

  static long cursor(FieldReader in) {
    long cursor = in.i64();
    if (cursor >>> 32 >= Slots.COUNT) {
      throw new MalformedMessageException("no cursor: " + cursor);
    }
    return cursor;
  }

  static BitSet slots(FieldReader in) {
    return BitSet.valueOf(in.bytes(Slots.COUNT / Byte.SIZE));
  }
}
