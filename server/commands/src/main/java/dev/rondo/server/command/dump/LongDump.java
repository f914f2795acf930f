package dev.rondo.server.command.dump;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.replies.LongReply;
import dev.rondo.server.redis.rdb.RdbPayload;
import dev.rondo.server.redis.rdb.RestoredValue;
import dev.rondo.storage.entry.Entry;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** The reply of DUMP for a large value. Its length comes first, so the value is read twice. */
final class LongDump implements LongReply {
  private final RdbPayload payloads;
  private final Entry entry;
  private final long nowMillis;
  private @Nullable Iterator<byte[]> parts;

  LongDump(RdbPayload payloads, Entry entry, long nowMillis) {
    this.payloads = payloads;
    this.entry = entry;
    this.nowMillis = nowMillis;
  }

  @Override
  public boolean writeNext(ReplyWriter out) {
    if (parts == null) {
      RestoredValue value = DumpedValue.ofAnySize(entry, nowMillis);
      LongReply.beginBulk(lengthOf(payloads.dumpInParts(value)), out);
      parts = payloads.dumpInParts(value);
    }
    out.encoded(parts.next());
    if (!parts.hasNext()) {
      LongReply.endBulk(out);
    }
    return parts.hasNext();
  }

  private static long lengthOf(Iterator<byte[]> parts) {
    long length = 0;
    while (parts.hasNext()) {
      length += parts.next().length;
    }
    return length;
  }
}
