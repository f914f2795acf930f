package dev.rondo.storage.compression;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.BodyCodec;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The dictionaries of a store, which compress and decompress its bodies. Those of earlier processes
 * are retired. Thread-safe; only the methods that change files wait for the disk.
 */
public final class Dictionaries implements Decompressor, AutoCloseable {
  private static final ThreadLocal<ByteCursor> SCRATCH =
      ThreadLocal.withInitial(() -> ByteCursor.allocate(CompressedBody.MAX_PLAIN_BYTES));

  /**
   * Plain bodies to learn from, up to {@link DictionaryTrainer#MAX_SAMPLE_BYTES}.
   *
   * @param databases the physical ones that they come from
   */
  public record Sample(List<byte[]> bodies, BitSet databases) {}

  private record Current(Dictionary dictionary, BitSet databases, AttemptFilter attempts) {}

  @GuardedBy("this")
  private final DictionaryFiles files;

  private final Map<Integer, Dictionary> all = new ConcurrentHashMap<>();

  /**
   * The databases that were flushed since the last sample began. Locked to change the next field.
   */
  @GuardedBy("flushed")
  private final BitSet flushed = new BitSet();

  private volatile @Nullable Current current;
  private volatile boolean isDeferred;
  private volatile double expectedShare = 1;

  @GuardedBy("this")
  private int lastId;

  public Dictionaries(DictionaryFiles files) {
    this.files = files;
    try {
      files.load().forEach((id, content) -> all.put(id, new Dictionary(id, content)));
    } catch (IOException e) {
      throw failure("read", e);
    }
    lastId = all.keySet().stream().max(Integer::compare).orElse(Body.NO_DICTIONARY);
  }

  /** The compressed body of an entry; null if it is to be stored plain. */
  public byte @Nullable [] compress(Key key, Entry entry) {
    return !isCompressing()
        ? null
        : compress(
            key,
            BodyCodec.sizeOf(Body.NO_ID, entry),
            () -> {
              ByteCursor plain = SCRATCH.get().clear();
              BodyCodec.encode(Body.NO_ID, entry, plain);
              return plain.flip();
            });
  }

  private byte @Nullable [] compress(Key key, int length, Supplier<ByteCursor> plain) {
    Current used = current;
    int kind = ValueKind.of(key, length);
    if (used == null || length > CompressedBody.MAX_PLAIN_BYTES || !used.attempts().admits(kind)) {
      return null;
    }
    byte[] body = used.dictionary().compress(plain.get());
    used.attempts().tried(kind, body != null);
    return body;
  }

  /**
   * A stored body with the current dictionary, or else plain; null if it cannot be decompressed.
   */
  public byte @Nullable [] recompress(Key key, byte[] stored) {
    byte[] plain = plain(stored);
    return plain == null
        ? null
        : Objects.requireNonNullElse(
            compress(key, plain.length, () -> ByteCursor.wrap(plain)), plain);
  }

  /** The plain form of a stored body, which may be itself; null if it cannot be decompressed. */
  public byte @Nullable [] plain(byte[] stored) {
    ByteCursor from = ByteCursor.wrap(stored);
    if (!CompressedBody.isAt(from)) {
      return stored;
    }
    CompressedBody body = CompressedBody.decode(from);
    byte[] plain = new byte[body.plainBytes()];
    return decompress(body, plain) ? plain : null;
  }

  @Override
  public boolean decompress(CompressedBody body, byte[] into) {
    Dictionary dictionary = all.get(body.dictionary());
    return dictionary != null && dictionary.decompress(body, into);
  }

  /**
   * Trains a dictionary, and makes it the current one if it is worthwhile. For one thread at a
   * time.
   *
   * @param sampler returns no bodies if there are too few
   * @param mustImprove whether it has to be better than the current one
   * @return whether there is a new current dictionary
   */
  public boolean learn(Supplier<Sample> sampler, boolean mustImprove) {
    synchronized (flushed) {
      flushed.clear();
    }
    Sample sample = sampler.get();
    Current rival = mustImprove ? current : null;
    byte[] content =
        sample.bodies().isEmpty()
            ? null
            : DictionaryTrainer.train(sample.bodies(), rival == null ? null : rival.dictionary());
    boolean isLearned = content != null && adopt(content, sample.databases());
    Current used = current;
    if (used != null && !sample.bodies().isEmpty()) {
      expectedShare = used.dictionary().storedShare(sample.bodies());
    }
    return isLearned;
  }

  /**
   * The stored size of the last sample with the current dictionary, as a share of its plain size.
   */
  public double expectedShare() {
    return expectedShare;
  }

  private synchronized boolean adopt(byte[] content, BitSet databases) {
    Dictionary dictionary = new Dictionary(++lastId, content);
    all.put(dictionary.id, dictionary); // after a failure it counts as retired, and is deleted
    save(dictionary);
    synchronized (flushed) {
      if (flushed.intersects(databases)) {
        return false;
      }
      current = new Current(dictionary, databases, new AttemptFilter());
      return true;
    }
  }

  private synchronized void save(Dictionary dictionary) {
    try {
      files.save(dictionary.id, dictionary.content);
    } catch (IOException e) {
      throw failure("write", e);
    }
  }

  /** Retires the current dictionary, and one in training, if they learned from some databases. */
  public void flushed(BitSet databases) {
    synchronized (flushed) {
      flushed.or(databases);
      Current used = current;
      if (used != null && used.databases().intersects(databases)) {
        current = null;
      }
    }
  }

  /** Retires the current dictionary, and one in training. */
  public void retire() {
    BitSet everyDatabase = new BitSet();
    everyDatabase.set(0, 1 << Byte.SIZE);
    flushed(everyDatabase);
  }

  /** The id of the current dictionary, or {@link Body#NO_DICTIONARY}. */
  public int currentId() {
    Current used = current;
    return used == null ? Body.NO_DICTIONARY : used.dictionary().id;
  }

  public boolean hasCurrent() {
    return current != null;
  }

  /** Has new bodies stored plain while there is no CPU time to spare. */
  public void defer(boolean defers) {
    isDeferred = defers;
  }

  /** Whether new bodies are compressed. */
  public boolean isCompressing() {
    return current != null && !isDeferred;
  }

  /** The ids of the dictionaries that no later write will use, the oldest first. */
  public synchronized List<Integer> retired() {
    int used = currentId();
    return all.keySet().stream().filter(id -> id != used).sorted().toList();
  }

  public boolean has(int id) {
    return all.containsKey(id);
  }

  public int count() {
    return all.size();
  }

  /** Deletes a retired dictionary to which no head refers, even after a crash. */
  public synchronized void delete(int id) {
    try {
      files.delete(id);
    } catch (IOException e) {
      throw failure("delete", e);
    }
    Objects.requireNonNull(all.remove(id)).close();
  }

  /** Replaces the copies on the disk that are missing or corrupt. */
  public synchronized void repair() {
    all.values().forEach(this::save);
  }

  /** Adds all dictionaries to another data directory. */
  public synchronized void checkpoint(Path dataDirectory) throws IOException {
    DictionaryDirectory target = new DictionaryDirectory(dataDirectory);
    for (Dictionary dictionary : all.values()) {
      target.write(dictionary.id, dictionary.content);
    }
  }

  private static StoreException failure(String verb, IOException cause) {
    return StoreException.io("cannot " + verb + " a compression dictionary: " + cause, cause);
  }

  @Override
  public void close() {
    all.values().forEach(Dictionary::close);
  }
}
