package dev.rondo.cluster.request.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.cluster.data.replica.ExpiryDoubt;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.request.scratch.OpenTransaction;
import dev.rondo.cluster.request.scratch.ScratchView;
import dev.rondo.cluster.request.transaction.LeaseholderRequest.LockMode;
import dev.rondo.cluster.request.transaction.LeaseholderRequest.LockOwner;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.store.StoreTransaction.Held;
import dev.rondo.storage.tree.PageImport;
import dev.rondo.storage.version.RowVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The rows on which one attempt's work runs: steps 1 and 4 of the commit. They come from the
 * leaseholders; a large collection comes in the pages that the work uses. Thread-safe.
 */
final class Inputs implements ScratchView.Source, AutoCloseable {
  /**
   * How the keys are read.
   *
   * @param asWriter see {@link LeaseholderRequest.Read}
   * @param keepsRows whether the work may run again on the same rows; if not, its view takes
   *     ownership of them
   */
  record Way(boolean locks, boolean asWriter, boolean keepsRows) {}

  /** The rows of most transactions are smaller, and need not be charged. */
  private static final long UNCHARGED_BYTES = 256 << 10;

  /** A key that was read. */
  private static final class Input {
    /** The version of the key when it was first read. */
    final RowVersion version;

    /** The row; null once the view has taken it. */
    @Nullable Held row;

    Input(RowVersion version) {
      this.version = version;
    }
  }

  private final Replica local;
  private final SlotLeases leases;
  private final Leaseholders leaseholders;
  private final Attempt attempt;
  private final Way way;
  private final OpenTransaction.Host host;
  private final LongPredicate isOlderThanAttempt;

  @GuardedBy("this")
  private final Map<Key, Input> inputs;

  /** The keys that were read without a lease. */
  @GuardedBy("this")
  private final Set<Key> unleased = new HashSet<>(0);

  /** How many separate moments the reads cover. A read that was no snapshot counts as two. */
  @GuardedBy("this")
  private int moments;

  /** Whether all rows were already the latest versions when the attempt began. */
  @GuardedBy("this")
  private boolean areOld = true;

  @GuardedBy("this")
  private long firstEndMillis = Entry.NO_EXPIRY;

  @GuardedBy("this")
  private boolean isConfirmed = true;

  @GuardedBy("this")
  private boolean hasAsked;

  @GuardedBy("this")
  private boolean hasLoaded;

  @GuardedBy("this")
  private boolean isClosed;

  /** The memory of the rows, without trees. */
  @GuardedBy("this")
  private long rowBytes;

  /** The highest {@link #rowBytes} that was charged. */
  @GuardedBy("this")
  private long chargedRowBytes;

  /** What the node's clients are charged for the attempt, until {@link #close}. */
  @GuardedBy("this")
  private long chargedBytes;

  /**
   * The first failure of the attempt. It is stored because EXEC and {@code redis.pcall} swallow
   * exceptions.
   */
  private volatile @Nullable RuntimeException obstacle;

  private volatile Predicate<Held> isDisputed = _ -> false;

  /**
   * Creates empty inputs.
   *
   * @param keys the expected number of keys
   */
  Inputs(
      int keys,
      Replica local,
      SlotLeases leases,
      Leaseholders leaseholders,
      Attempt attempt,
      Way way,
      OpenTransaction.Host host) {
    this.inputs = new LinkedHashMap<>(2 * keys);
    this.local = local;
    this.leases = leases;
    this.leaseholders = leaseholders;
    this.attempt = attempt;
    this.way = way;
    this.host = host;
    this.isOlderThanAttempt = local.ages().beginRead();
  }

  /** Reads the given keys, except those that were already read. */
  @SuppressWarnings("GuardedBy") // the predicate runs inside the lock
  void fetch(Collection<Key> keys, Completion<Done> done) {
    List<Key> missing = new ArrayList<>(keys);
    synchronized (this) {
      if (!inputs.isEmpty()) {
        missing.removeIf(inputs::containsKey);
      }
    }
    fetch(missing, false, done);
  }

  private void fetch(List<Key> keys, boolean needsElements, Completion<Done> done) {
    if (keys.isEmpty()) {
      done.success(Done.DONE);
    } else if (keys.size() == 1 && mayUseOwnCopy(keys.getFirst().slot())) {
      fetchOwn(keys, done);
    } else {
      fetchFromLeaseholders(keys, needsElements, done);
    }
  }

  private boolean mayUseOwnCopy(int slot) {
    return way.asWriter()
        && !way.locks()
        && !leaseholders.spansRegions(attempt.lockOwner.level())
        && leases.held(slot) != null
        && leases.isUpToDate(slot);
  }

  /**
   * Reads one key from this node's copy. It need not wait for a majority, because the attempt's
   * write or validation will confirm the version.
   */
  private void fetchOwn(List<Key> one, Completion<Done> done) {
    Completion<Rows> found = Completions.attempt(done, own -> add(one, true, own));
    local.storedUnconfirmed(
        one.getFirst(),
        true,
        Completions.<@Nullable Entry>then(
            done,
            stored -> {
              if (stored != null && stored.hasIntent()) {
                fetchFromLeaseholders(one, true, done);
              } else {
                synchronized (this) {
                  isConfirmed = false;
                }
                found.success(new Rows(List.of(Held.pinning(stored)), true, true, 0));
              }
            }));
  }

  private void fetchFromLeaseholders(List<Key> keys, boolean needsElements, Completion<Done> done) {
    boolean isFirst;
    synchronized (this) {
      isFirst = !hasAsked;
      hasAsked = true;
    }
    leaseholders.<Key>atEach(
        keys,
        key -> key,
        attempt.lockOwner.level(),
        (leaseholder, some, ended) -> {
          LockMode lockMode =
              isFirst && some.size() == keys.size() ? LockMode.FIRST : LockMode.FURTHER;
          LeaseholderRequest.Read read =
              new LeaseholderRequest.Read(
                  attempt.lockOwner,
                  some,
                  way.locks() ? lockMode : LockMode.NO,
                  way.asWriter(),
                  needsElements);
          read(
              leaseholder,
              read,
              mayHedge(keys),
              Completions.attempt(ended, found -> add(some, needsElements, found)));
        },
        done);
  }

  /**
   * Whether a read may be hedged. The parts of a large read are always slower than most reads, so
   * they would all be hedged.
   */
  private static boolean mayHedge(List<?> keys) {
    return keys.size() <= Store.MAX_KEYS_ON_LOOP;
  }

  private void read(
      NodeId leaseholder, LeaseholderRequest.Read read, boolean mayHedge, Completion<Rows> done) {
    if (way.locks()) {
      attempt.holds(leaseholder, read.keys());
      readAt(
          leaseholder,
          read,
          Completions.after(() -> attempt.holds(leaseholder, read.keys()), done));
    } else if (way.asWriter() || !mayHedge || leaseholders.isSelf(leaseholder)) {
      readAt(leaseholder, read, done);
    } else {
      Hedge<Rows> first =
          new Hedge<>(done, Rows::close, here -> leaseholders.own().read(read, here));
      leaseholders.askToRead(
          leaseholder,
          read,
          read.keys().size(),
          first::askOther,
          decoding(leaseholder, read, first));
    }
  }

  /**
   * Returns the lock owner for validation. A writer validates at a majority, although its write may
   * need more replicas or fewer.
   */
  private LockOwner atMajority() {
    LockOwner lockOwner = attempt.lockOwner;
    Level majority = lockOwner.level().isLocal() ? Level.Named.LOCAL_QUORUM : Level.Named.QUORUM;
    return way.asWriter() ? lockOwner.at(majority) : lockOwner;
  }

  private void readAt(NodeId leaseholder, LeaseholderRequest.Read read, Completion<Rows> done) {
    if (leaseholders.isSelf(leaseholder)) {
      leaseholders.own().read(read, done);
    } else {
      leaseholders.ask(
          leaseholder, read, TransactionClient.NONE, decoding(leaseholder, read, done));
    }
  }

  private Completion<LeaseholderReply> decoding(
      NodeId leaseholder, LeaseholderRequest.Read read, Completion<Rows> done) {
    return Completions.attempt(
        done,
        reply -> {
          if (!reply.isDone()) {
            throw new ConflictException(LeaseholderCodec.key(new FieldReader(reply.bytes())));
          }
          return Rows.decode(reply.bytes(), read.keys(), key -> importOf(leaseholder, key));
        });
  }

  private PageImport importOf(NodeId leaseholder, Key key) {
    attempt.holds(leaseholder, List.of(key));
    return new PageImport((id, more, into) -> {
      MapElements.requireFitsMemory(into.bytes());
      host.awaitPages(
          stopping(done ->
              leaseholders.ask(
                  leaseholder,
                  new LeaseholderRequest.Pages(attempt.lockOwner, key, id, more),
                  TransactionClient.NONE,
                  Completions.attempt(done, reply -> addPages(reply, into)))));
    });
  }

  private static Done addPages(LeaseholderReply reply, PageImport into) {
    if (!reply.isDone()) {
      throw new ConflictException(null);
    }
    into.add(reply.bytes());
    return Done.DONE;
  }

  /**
   * Adds rows that were read. A key that is read again must have the same version, unless it was
   * read without a lease, where weak writes are expected. Each answer has a bounded size, but a
   * transaction with many keys gets many of them.
   */
  private synchronized Done add(List<Key> keys, boolean needsElements, Rows found) {
    boolean isSame = true;
    moments += found.isSnapshot() ? 1 : 2;
    areOld = areOld && isOlderThanAttempt.test(found.ageNanos());
    for (int i = 0; i < keys.size(); i++) {
      Key key = keys.get(i);
      Held row = found.rows().get(i);
      Entry entry = row.entry();
      Input read = new Input(Entry.versionOf(entry));
      Input earlier = inputs.putIfAbsent(key, read);
      if (!found.isLeased()) {
        unleased.add(key);
      }
      isSame &=
          earlier == null
              || earlier.version.changes().equals(read.version.changes())
              || unleased.contains(key);
      if (entry != null && !entry.isTombstone()) {
        firstEndMillis = Math.min(firstEndMillis, entry.firstEndMillis());
      }
      Input input = earlier == null ? read : earlier;
      Held unused = isClosed ? row : replaceRow(input, needsElements ? row : ifRoom(row));
      if (unused != null) {
        unused.close();
      }
    }
    if (!isSame) {
      throw new ConflictException(null);
    }
    charge();
    return Done.DONE;
  }

  /**
   * Keeps only the version of a row beyond the first megabytes. Work that needs more asks again.
   */
  @GuardedBy("this")
  private Held ifRoom(Held row) {
    Entry entry = row.entry();
    return entry == null || bytesOf(row) == 0 || rowBytes <= MapElements.MAX_PRELOADED_BYTES
        ? row
        : Held.of(entry.unloaded());
  }

  /** Returns the earlier row. */
  @GuardedBy("this")
  private @Nullable Held replaceRow(Input input, @Nullable Held row) {
    Held earlier = input.row;
    input.row = row;
    rowBytes += bytesOf(row) - bytesOf(earlier);
    return earlier;
  }

  private static long bytesOf(@Nullable Held row) {
    Entry entry = row == null ? null : row.entry();
    return entry == null || !entry.isLoaded() || entry.elements() instanceof TreeElements
        ? 0
        : entry.elements().memoryBytes();
  }

  @GuardedBy("this")
  private void charge() {
    if (!isClosed && rowBytes - chargedRowBytes > UNCHARGED_BYTES) {
      if (inputs.size() > 1) {
        MapElements.requireFitsTransaction(rowBytes);
      }
      if (!tryHold(rowBytes - chargedRowBytes)) {
        throw StoreException.overloaded("node-memory has no room to read the values");
      }
      chargedRowBytes = rowBytes;
    }
  }

  /** Charges memory of the attempt until {@link #close}, unless there is no room. */
  synchronized boolean tryHold(long bytes) {
    if (isClosed || bytes <= UNCHARGED_BYTES) {
      return true;
    }
    boolean hasRoom = local.store().holdRead(bytes);
    chargedBytes += hasRoom ? bytes : 0;
    return hasRoom;
  }

  @Override
  public Held read(Key key, boolean needsElements) {
    Held row = take(key, needsElements);
    while (row == null) {
      if (way.keepsRows()) {
        MapElements.requireFitsTransaction(sum(Elements::memoryBytes));
      }
      List<Key> wanted = toFetch(key);
      var _ = host.await(stopping(done -> fetch(wanted, needsElements, done)));
      row = take(key, needsElements);
    }
    if (isDisputed.test(row)) {
      row.close();
      RuntimeException disputed = new ExpiryDoubt.DisputedException();
      stop(disputed);
      throw disputed;
    }
    return row;
  }

  /** Refuses the rows that have expired at the time of the work, but not by all known clocks. */
  void doubt(ExpiryDoubt doubt, long nowMillis) {
    isDisputed = row -> doubt.concerns(row.entry(), nowMillis);
  }

  private synchronized @Nullable Held take(Key key, boolean needsElements) {
    Input input = inputs.get(key);
    Held row = input == null ? null : input.row;
    if (input == null || row == null || (needsElements && isUnloaded(row))) {
      return null;
    }
    if (way.keepsRows()) {
      return Held.of(row.entry());
    }
    return replaceRow(input, null);
  }

  /**
   * Returns the keys to fetch when the work needs a key. The first time that contents are missing,
   * only that key is fetched, which is enough for most work. Later, all unloaded keys are.
   */
  private synchronized List<Key> toFetch(Key key) {
    Set<Key> wanted = new LinkedHashSet<>(List.of(key));
    Input own = inputs.get(key);
    if (own != null && own.row != null) {
      inputs.forEach((other, input) -> {
        if (hasLoaded && way.keepsRows() && input.row != null && isUnloaded(input.row)) {
          wanted.add(other);
        }
      });
      hasLoaded = true;
    }
    return List.copyOf(wanted);
  }

  private static boolean isUnloaded(Held row) {
    Entry entry = row.entry();
    return entry != null && !entry.isLoaded();
  }

  /**
   * Wraps an operation so that its failure ends the attempt. Throws if the attempt has already
   * failed.
   */
  private Consumer<Completion<Done>> stopping(Consumer<Completion<Done>> operation) {
    RuntimeException earlier = obstacle;
    if (earlier != null) {
      throw earlier;
    }
    return done ->
        operation.accept(
            Completions.of(
                done::success,
                cause -> {
                  stop(cause);
                  done.failure(cause);
                }));
  }

  /** Records that the attempt cannot succeed, unless an earlier failure is recorded. */
  void stop(Throwable cause) {
    if (obstacle == null) {
      obstacle = cause instanceof RuntimeException e ? e : new IllegalStateException(cause);
    }
  }

  /** Why the attempt cannot succeed; null while it may. */
  @Nullable RuntimeException obstacle() {
    return obstacle;
  }

  /** Checks that keys are as they were read; fails with a {@link ConflictException} if not. */
  void validate(List<UsedKey> used, boolean releases, Completion<Done> done) {
    leaseholders.<UsedKey>atEach(
        used,
        UsedKey::key,
        attempt.lockOwner.level(),
        (leaseholder, some, ended) -> {
          LeaseholderRequest request =
              new LeaseholderRequest.Validate(atMajority(), some, releases);
          Consumer<Completion<LeaseholderReply>> here =
              reply -> leaseholders.own().run(request, TransactionClient.NONE, reply);
          List<Key> released = releases ? UsedKey.keysOf(some) : List.of();
          if (way.locks()
              || way.asWriter()
              || !mayHedge(used)
              || leaseholders.isSelf(leaseholder)) {
            attempt.finish(leaseholder, released, request, ended);
          } else {
            Hedge<LeaseholderReply> first =
                new Hedge<>(LeaseholderReply.required(ended), _ -> {}, here);
            leaseholders.askToRead(leaseholder, request, some.size(), first::askOther, first);
          }
        },
        done);
  }

  /** The versions of all keys that were read, without their expiries. */
  synchronized List<UsedKey> versions() {
    return inputs.entrySet().stream()
        .map(each ->
            new UsedKey(
                each.getKey(), each.getValue().version.changes(), Entry.NO_EXPIRY, List.of()))
        .toList();
  }

  boolean areLocked() {
    return way.locks();
  }

  synchronized int moments() {
    return moments;
  }

  /**
   * Whether the rows are confirmed and form a snapshot at the given time, so that work that changes
   * nothing needs no validation.
   */
  synchronized boolean isSnapshotAt(long nowMillis) {
    return isConfirmed && (moments <= 1 || areOld) && nowMillis <= firstEndMillis;
  }

  synchronized boolean areLeased() {
    return unleased.isEmpty();
  }

  synchronized boolean isLeased(Key key) {
    return !unleased.contains(key);
  }

  /** The size of the contents that are loaded. */
  long weightBytes() {
    return sum(Elements::weightBytes);
  }

  private synchronized long sum(ToLongFunction<Elements> size) {
    long bytes = 0;
    for (Input input : inputs.values()) {
      Entry entry = input.row == null ? null : input.row.entry();
      bytes += entry == null || !entry.isLoaded() ? 0 : size.applyAsLong(entry.elements());
    }
    return bytes;
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    if (chargedBytes > 0) {
      boolean _ = local.store().holdRead(-chargedBytes);
      chargedBytes = 0;
    }
    for (Input input : inputs.values()) {
      if (input.row != null) {
        input.row.close();
        input.row = null;
      }
    }
  }
}
