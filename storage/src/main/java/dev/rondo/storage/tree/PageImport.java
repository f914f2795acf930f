package dev.rondo.storage.tree;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The pages of a collection on another node, which are fetched from its {@link PageExport} when
 * they are needed. A reader of neighbours gets twice as many each time, and one that misses often
 * gets more, too. So a whole collection takes few requests. Thread-safe.
 */
public final class PageImport implements PageSource {
  /** The number of misses after which each miss brings one more page. */
  private static final int MISSES_FOR_A_PAGE = 8;

  /** About the children of two parents. */
  private static final int NEAR_IDS = 64;

  private static final int MAX_MORE = 1 << 16;

  /** Asks the other node. */
  public interface Fetcher {
    /**
     * Returns when the result of {@link PageExport#pages} was {@linkplain #add added}, or throws.
     */
    void fetch(long id, int more, PageImport into);
  }

  private final Fetcher fetcher;
  private final Map<Long, Page> pages = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private int misses;

  @GuardedBy("this")
  private int ahead;

  @GuardedBy("this")
  private long lastId;

  public PageImport(Fetcher fetcher) {
    this.fetcher = fetcher;
  }

  /**
   * Takes pages as the export has encoded them.
   *
   * @throws dev.rondo.storage.StoreException CORRUPT
   */
  public synchronized void add(byte[] encoded) {
    bytes += encoded.length;
    for (ByteCursor from = ByteCursor.wrap(encoded); from.hasRemaining(); ) {
      pages.put(Varint.read(from), PageCodec.decode(Varint.readBytes(from)));
    }
  }

  /** The size of all pages that were fetched. */
  public synchronized long bytes() {
    return bytes;
  }

  @Override
  public Page load(long id) {
    if (!pages.containsKey(id)) {
      fetcher.fetch(id, more(id), this);
    }
    return Objects.requireNonNull(pages.get(id), "a page was not sent");
  }

  private synchronized int more(long id) {
    boolean followsOne = pages.containsKey(id - 1);
    boolean precedesOne = pages.containsKey(id + 1);
    boolean isNear =
        followsOne || precedesOne || (ahead > 0 && Math.abs(id - lastId) <= NEAR_IDS + ahead);
    lastId = id;
    ahead = isNear ? Math.min(MAX_MORE, 2 * ahead + 1) : ahead / 2;
    int more = Math.max(ahead, ++misses / MISSES_FOR_A_PAGE);
    return precedesOne && !followsOne ? -more : more;
  }
}
