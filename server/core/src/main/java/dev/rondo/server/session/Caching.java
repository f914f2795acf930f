package dev.rondo.server.session;

import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client's state of client-side caching: what CLIENT TRACKING and CLIENT CACHING have set. */
public final class Caching {
  private static final long PREFIX_BYTES = 48;

  private final Session session;
  private volatile @Nullable TrackingOptions tracking;
  private @Nullable ReadTracker tracker;
  private volatile boolean redirectionBroken;
  private boolean cachingGiven;
  private long foreignOrigin;
  private long prefixBytes;

  Caching(Session session) {
    this.session = session;
  }

  /** What CLIENT TRACKING ON asked for; null when it is off. */
  public @Nullable TrackingOptions tracking() {
    return tracking;
  }

  /**
   * Switches client-side caching on, or changes how.
   *
   * @param newTracker receives what the client reads
   */
  public void tracking(TrackingOptions options, ReadTracker newTracker) {
    tracking = options;
    tracker = newTracker;
    redirectionBroken = false;
  }

  /** Charges these prefixes instead of the earlier ones, unless there is no room. */
  public boolean chargePrefixes(List<String> prefixes) {
    long bytes = prefixes.stream().mapToLong(prefix -> PREFIX_BYTES + prefix.length()).sum();
    boolean fits = session.connection().keep(bytes - prefixBytes);
    if (fits) {
      prefixBytes = bytes;
    }
    return fits;
  }

  /** Switches client-side caching off. */
  public void noTracking() {
    boolean _ = chargePrefixes(List.of());
    tracking = null;
    redirectionBroken = false;
    cachingGiven = false;
  }

  /** Whether the client to which invalidations are redirected has disconnected. */
  public boolean redirectionBroken() {
    return redirectionBroken;
  }

  /** Records whether the redirection is broken; may be called on any thread. */
  public void redirectionBroken(boolean value) {
    redirectionBroken = value;
  }

  /** Whether CLIENT CACHING applies to the next command. */
  public boolean cachingGiven() {
    return cachingGiven;
  }

  public void cachingGiven(boolean value) {
    cachingGiven = value;
  }

  /** To be called before keys are read for this client; on its event loop. */
  public void reading(List<byte[]> keys) {
    ReadTracker to = tracker;
    if (to != null && !keys.isEmpty()) {
      to.reading(session, keys);
    }
  }

  /** See {@link ReadTracker#writingElsewhere}; for a client that has had tracking enabled. */
  public Consumer<List<OwnChange>> writingElsewhere(List<Key> keys) {
    return Objects.requireNonNull(tracker).writingElsewhere(session, keys);
  }

  /** Sets the origin of the changes of another node's client. */
  public void origin(long value) {
    foreignOrigin = value;
  }

  /**
   * The origin of this client's changes, for client-side caching: its id with NOLOOP, otherwise 0.
   */
  public long origin() {
    TrackingOptions options = tracking;
    return options != null && options.noLoop() ? session.id() : foreignOrigin;
  }
}
