package dev.rondo.server.command;

import dev.rondo.cluster.request.forward.TooLongException;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.command.replies.LongReply;
import dev.rondo.server.command.replies.StreamTarget;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.StringParts;
import dev.rondo.storage.entry.TreeElements;
import java.util.List;

/**
 * Sends a {@link LongReply} in parts. Each part is read on a thread of the store when the client
 * has taken the earlier ones. All parts show the value as it was when the command ran.
 */
final class ReplyStream implements Completion<List<byte[]>> {

  /** Replies up to this size are sent in one piece: a few thousand small elements. */
  private static final long MAX_SHORT_BYTES = 512 << 10;

  private static final long MAX_FORWARDED_BYTES = 8 << 20;
  private static final int PART_BYTES = 64 << 10;

  private final Invocation call;
  private final StreamTarget target;
  private final LongReply reply;
  private final RespVersion version;
  private final Runnable unpin;
  private boolean isBegun;
  private boolean hasMore = true;

  /** Pins the entry's tree, so it must be called while the entry is still readable. */
  ReplyStream(Invocation call, StreamTarget target, Entry entry, LongReply reply) {
    this.call = call;
    this.target = target;
    this.reply = reply;
    this.version = call.session().respVersion();
    this.unpin = entry.elements() instanceof TreeElements tree ? tree.pin() : () -> {};
  }

  /** The approximate memory size of this many elements; 0 for a string not stored in parts. */
  private static long weightBytes(Entry entry, int elements) {
    if (!(entry.elements() instanceof MapElements all)) {
      return 0;
    }
    if (entry.type() == DataType.STRING) {
      return (long) elements * StringParts.BYTES; // all-zero parts are not stored
    }
    return all.weightBytes() / all.size() * Math.min(elements, all.size());
  }

  /** Whether a reply with this many elements of an entry is sent in parts. */
  static boolean isLong(Entry entry, int elements) {
    return weightBytes(entry, elements) > MAX_SHORT_BYTES;
  }

  /**
   * Refuses a forwarded read with a very long reply: the client's node then reads its own copy, or
   * fetches the reply in parts.
   */
  static void requireFitsMessage(Entry entry, int elements) {
    if (weightBytes(entry, elements) > MAX_FORWARDED_BYTES) {
      throw new TooLongException();
    }
  }

  void start() {
    target.deliverPart(_ -> {}, this::next);
  }

  private void next(boolean isConnected) {
    if (isConnected) {
      call.keyspace().execute(this::readPart, this);
    } else {
      unpin.run();
    }
  }

  private List<byte[]> readPart() {
    ReplyBuffer buffer = call.session().connection().newReplyBuffer();
    try {
      ReplyWriter out = new ReplyWriter(buffer, version);
      while (hasMore && buffer.readableBytes() < PART_BYTES) {
        hasMore = reply.writeNext(out);
      }
      return buffer.takeParts();
    } finally {
      buffer.release();
    }
  }

  @Override
  public void success(List<byte[]> part) {
    isBegun = true;
    target.deliverPart(out -> call.writePart(part, out), hasMore ? this::next : this::end);
  }

  private void end(boolean isConnected) {
    unpin.run();
    if (isConnected) {
      call.reply(_ -> {});
    }
  }

  @Override
  public void failure(Throwable cause) {
    unpin.run();
    if (isBegun) {
      target.abort(cause);
    } else {
      call.fail(cause);
    }
  }
}
