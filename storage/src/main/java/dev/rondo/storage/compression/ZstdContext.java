package dev.rondo.storage.compression;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdDictCompress;
import com.github.luben.zstd.ZstdDictDecompress;
import com.github.luben.zstd.ZstdException;
import com.github.luben.zstd.util.Native;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.files.LibraryDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The working memory of zstd for one call at a time. The process has two for each CPU, which all
 * threads share. All fields of one are guarded by its lock.
 *
 * <p>Bytes pass through direct buffers. With arrays, each call would block the garbage collector,
 * and on a nearly full heap that can fail the allocations of other threads.
 */
final class ZstdContext {

  /** Threads beyond this number wait only if those that hold a context have been preempted. */
  private static final int CONTEXTS = 2 * Runtime.getRuntime().availableProcessors();

  /** Complete before the first dictionary exists, and constant from then on. */
  private static final List<ZstdContext> ALL = new ArrayList<>();

  private final ReentrantLock lock = new ReentrantLock();
  private final ByteBuffer plain = ByteBuffer.allocateDirect(CompressedBody.MAX_PLAIN_BYTES);
  private final ByteBuffer frame =
      ByteBuffer.allocateDirect((int) Zstd.compressBound(plain.capacity()));

  private final ZstdCompressCtx compressor = new ZstdCompressCtx();
  private final ZstdDecompressCtx decompressor = new ZstdDecompressCtx();
  private @Nullable ZstdDictCompress ofCompressor;
  private @Nullable ZstdDictDecompress ofDecompressor;

  private ZstdContext() {}

  /** Loads zstd and allocates the contexts. Unlike a static initializer, this can be retried. */
  static synchronized void prepare() {
    if (!Native.isLoaded()) { // before the static initializers of zstd-jni try it
      try (LibraryDirectory directory = LibraryDirectory.create()) {
        Native.load(directory.path().toFile());
      } catch (IOException e) {
        throw new ExceptionInInitializerError(
            "zstd cannot be unpacked: " + e); // as Native.load does
      }
    }
    while (ALL.size() < CONTEXTS) {
      ALL.add(new ZstdContext());
    }
  }

  /** Locks a context. A thread usually gets the same one, which is in its CPU's cache. */
  static ZstdContext acquire() {
    int first = Math.floorMod(Thread.currentThread().hashCode(), ALL.size());
    for (int i = 0; i < ALL.size(); i++) {
      ZstdContext context = ALL.get((first + i) % ALL.size());
      if (context.lock.tryLock()) {
        return context;
      }
    }
    return ALL.get(first).locked();
  }

  private ZstdContext locked() {
    lock.lock();
    return this;
  }

  void release() {
    lock.unlock();
  }

  /** Waits for the calls in progress, and unloads all dictionaries, so that they can be closed. */
  static void unloadAll() {
    for (ZstdContext context : ALL) {
      context.lock.lock();
      try {
        context.compressor.reset();
        context.decompressor.reset();
        context.ofCompressor = null;
        context.ofDecompressor = null;
      } finally {
        context.lock.unlock();
      }
    }
  }

  /** The frame of a cursor's remaining bytes; the cursor does not move. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  byte[] compress(ZstdDictCompress dictionary, ByteCursor from) {
    if (ofCompressor != dictionary) {
      // the header of a compressed body has the length and the dictionary
      compressor.setMagicless(true).setContentSize(false).setDictID(false).loadDict(dictionary);
      ofCompressor = dictionary;
    }
    plain.put(0, from.array(), from.position(), from.remaining());
    int length =
        compressor.compressDirectByteBuffer(frame, 0, frame.capacity(), plain, 0, from.remaining());
    byte[] bytes = new byte[length];
    frame.get(0, bytes);
    return bytes;
  }

  /** Fills the start of an array; false unless the frame is valid and has exactly that length. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  boolean decompress(ZstdDictDecompress dictionary, ByteCursor from, byte[] into, int length) {
    if (ofDecompressor != dictionary) {
      decompressor.setMagicless(true).loadDict(dictionary);
      ofDecompressor = dictionary;
    }
    frame.put(0, from.array(), from.position(), from.remaining());
    try {
      int found =
          decompressor.decompressDirectByteBuffer(plain, 0, length, frame, 0, from.remaining());
      plain.get(0, into, 0, found);
      return found == length;
    } catch (ZstdException malformed) {
      return false;
    }
  }
}
