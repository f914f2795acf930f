package dev.rondo.storage.compression;

import com.github.luben.zstd.ZstdDictCompress;
import com.github.luben.zstd.ZstdDictDecompress;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Hashes;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A zstd dictionary, prepared in native memory. Thread-safe, also while it is closed. */
final class Dictionary implements AutoCloseable {
  /** Higher levels save little more of a session, and lower ones have no entropy coding. */
  private static final int LEVEL = 1;

  /** A body that shrinks by less than an eighth is not worth the time of its reads. */
  static final double MAX_SHARE = 0.875;

  final int id;
  final byte[] content;
  private final ZstdDictCompress forWrites;
  private final ZstdDictDecompress forReads;
  private volatile boolean isClosed;

  Dictionary(int id, byte[] content) {
    ZstdContext.prepare();
    this.id = id;
    this.content = content;
    this.forWrites = new ZstdDictCompress(content, LEVEL);
    this.forReads = new ZstdDictDecompress(content);
  }

  /** The compressed form of a plain body; null if it shrinks too little, or this is closed. */
  byte @Nullable [] compress(ByteCursor plain) {
    int length = plain.remaining();
    byte[] frame;
    ZstdContext context = ZstdContext.acquire();
    try {
      if (isClosed || length > CompressedBody.MAX_PLAIN_BYTES) {
        return null;
      }
      frame = context.compress(forWrites, plain);
    } finally {
      context.release();
    }
    int checksum = Hashes.crc32c(plain.array(), plain.position(), length);
    CompressedBody body = new CompressedBody(id, length, checksum, ByteCursor.wrap(frame));
    return body.size() <= MAX_SHARE * length ? body.encode() : null;
  }

  /** Fills the start of an array; false if the body is corrupt, or this is closed. */
  boolean decompress(CompressedBody body, byte[] into) {
    ZstdContext context = ZstdContext.acquire();
    try {
      return !isClosed
          && context.decompress(forReads, body.frame(), into, body.plainBytes())
          && Hashes.crc32c(into, 0, body.plainBytes()) == body.checksum();
    } finally {
      context.release();
    }
  }

  /** The size that some plain bodies would be stored with, as a share of their own. */
  double storedShare(List<byte[]> bodies) {
    long plain = 0;
    long stored = 0;
    for (byte[] body : bodies) {
      plain += body.length;
      stored += Objects.requireNonNullElse(compress(ByteCursor.wrap(body)), body).length;
    }
    return (double) stored / plain;
  }

  @Override
  public void close() {
    isClosed = true;
    ZstdContext.unloadAll();
    forWrites.close();
    forReads.close();
  }
}
