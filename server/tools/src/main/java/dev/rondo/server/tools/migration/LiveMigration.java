package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.bulk.RetryPolicy;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.server.tools.client.Server;
import dev.rondo.server.tools.client.ServerInfo;
import dev.rondo.server.tools.migration.Progress.Phase;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Copies the keys of one running server, then follows its changes until {@link #finish} is called.
 *
 * <p>All keys are scanned at the start, and whenever changes may have been missed: after a
 * FLUSHALL, a failover or a lost feed. If the target is empty they are copied and then compared;
 * otherwise they are compared, and copied if they differ. Keys that change meanwhile are copied
 * between two chunks of the scan. One thread does all of this, so an older value never overtakes a
 * newer one.
 */
final class LiveMigration implements MigrationTask {
  private static final int BATCH_KEYS = 1_000;
  private static final long IDLE_MILLIS = 100;
  private static final long CHECK_MILLIS = 1_000;
  private static final long FEED_WAIT_MILLIS = 5_000;

  /** For the time left: about how many look-ups of a name take as long as reading a value. */
  private static final long VALUE_COST = 8;

  /** How often a key may break the connection before it is skipped. */
  private static final int MAX_FAILURES = 3;

  /** How often the final comparison is tried. The pauses between add up to five seconds. */
  private static final int MAX_ROUNDS = 20;

  private static final long ROUND_PAUSE_MILLIS = 25;

  /** The memory limit for each set of changed keys: those to copy, and those to compare. */
  private static final long MAX_CHANGED_BYTES = 32 << 20;

  private final Job job;
  private final RoleWatch source;
  private final Counts counts;
  private final RetryPolicy retries;
  private final DirtyKeys changes = new DirtyKeys(MAX_CHANGED_BYTES);

  /** Keys that have changed, or were copied, since they were compared. */
  private final DirtyKeys uncompared = new DirtyKeys(MAX_CHANGED_BYTES);

  private final BusyKeys busy;
  private final SeenKeys seen = new SeenKeys();

  /** Keys that were being read when a connection was lost: one of them may be the reason. */
  private final Deque<Key> suspects = new ArrayDeque<>();

  private List<Key> beingRead = List.of();
  private int failuresOfSuspect;

  private volatile ServerAddress address;
  private volatile ChangeFeed feed;
  private String sourceRunId = "";
  private String targetRunIds = "";
  private long nextCheckMillis;

  /** The full scan in progress: first of the source's keys, then of the target's. */
  private @Nullable KeyScan sourceScan;

  private @Nullable KeyScan targetScan;

  /** How many keys the latest scan has found that only the target has, and that stay. */
  private long extraKeys;

  private boolean targetIsEmpty;
  private boolean mustScan;
  private boolean mustCopyFunctions;
  private boolean isComparedAtEnd;
  private int rounds;
  private volatile boolean isFinishing;

  LiveMigration(Job job, RoleWatch source) throws IOException {
    this.job = job;
    this.source = source;
    this.targetIsEmpty = job.targetIsEmpty();
    this.counts = new Counts(targetIsEmpty ? Phase.COPYING : Phase.COMPARING);
    this.retries = counts.watch(job.newRetryPolicy());
    this.busy = new BusyKeys(job.clock());
    this.address = source.locate();
    this.feed = newFeed(address);
  }

  private ChangeFeed newFeed(ServerAddress server) throws IOException {
    try {
      return new ReplicationFeed(server, new KeyPositions(server), changes);
    } catch (ServerErrorException noCommand) {
      return new EventFeed(server, changes);
    }
  }

  private void replaceFeed(ChangeFeed next) {
    feed.close();
    feed = next;
    feed.start();
  }

  @Override
  public void finish() {
    isFinishing = true;
  }

  @Override
  public Progress progress() {
    return counts.progress(changes.size());
  }

  @Override
  public String warning() {
    return feed.isComplete()
        ? ""
        : feed.refusal().isEmpty()
            ? "%s accepts no replicas: changes are followed by its events".formatted(address)
            : "%s does not report which keys change (%s): changes are copied at the end"
                .formatted(address, feed.refusal());
  }

  @Override
  public List<Key> run() throws IOException, InterruptedException {
    feed.start();
    try (KeyWriter writer = new KeyWriter(job, counts)) {
      while (true) {
        try {
          return attempt(writer);
        } catch (IOException e) {
          if (e instanceof ServerErrorException error && error.isRedirection()) {
            throw RoleWatch.clusterChanged(error.getMessage());
          }
          suspect(e);
          retries.afterFailure(e);
        }
      }
    } finally {
      feed.close();
    }
  }

  private List<Key> attempt(KeyWriter writer) throws IOException, InterruptedException {
    ServerAddress now = source.locate();
    if (!now.equals(address)) {
      replaceFeed(newFeed(now));
      address = now;
    }
    try (Server server = Server.openPinned(address);
        Verifier verifier = new Verifier(address, job)) {
      // the verifier connected later, so it must see the same process
      if (!server.isSameProcess(verifier.source().info())) {
        throw new IOException(address + " was restarted");
      }
      nextCheckMillis = 0;
      List<Key> different = new Attempt(server, writer, verifier).run();
      job.problems().addExtraKeys(extraKeys);
      counts.begin(Phase.ENDED, 0);
      return different;
    }
  }

  /**
   * A key that breaks the connection each time, because it is too large, must not stop the rest.
   */
  private void suspect(IOException failure) {
    if (failure instanceof ServerErrorException) {
      changes.addAll(beingRead);
    } else if (beingRead.size() == 1 && ++failuresOfSuspect == MAX_FAILURES) {
      job.problems().refused(beingRead.getFirst(), String.valueOf(failure.getMessage()));
      failuresOfSuspect = 0;
    } else {
      beingRead.forEach(suspects::addFirst);
    }
    beingRead = List.of();
  }

  private boolean isOwn(Key key) {
    return source.hasSlotOf(key) && job.selection().includes(key);
  }

  private void remember(List<Key> keys) {
    if (job.extraKeys().areKept() && !keys.stream().allMatch(seen::add)) {
      job.problems().warn(Migration.DELETIONS_UNKNOWN);
    }
  }

  /** The work over one set of connections. It continues where the previous attempt failed. */
  private final class Attempt {
    private final Server server;
    private final ValueReader reader;
    private final KeyWriter writer;
    private final Verifier verifier;

    Attempt(Server server, KeyWriter writer, Verifier verifier) {
      this.server = server;
      this.reader = new ValueReader(server);
      this.writer = writer;
      this.verifier = verifier;
    }

    List<Key> run() throws IOException, InterruptedException {
      checkRole();
      checkRestart();
      while (true) {
        checkRole();
        handleFeed();
        boolean isCutover = isFinishing && counts.phase() == Phase.FOLLOWING;
        changes.addAll(busy.takeDue(isCutover));
        copySuspects();
        boolean isIdle = !copyChanged();
        if (sourceScan != null || targetScan != null) {
          compareSome(false);
          scanChunk();
        } else if (isCutover && changes.size() < BATCH_KEYS) {
          Optional<List<Key>> different = finalRound();
          if (different.isPresent()) {
            return different.get();
          }
        } else {
          compareSome(isIdle);
          if (isIdle) {
            writer.drain();
            changes.await(IDLE_MILLIS);
          }
        }
        retries.succeeded();
      }
    }

    /** Takes at most a tenth of the time, even if a Sentinel does not answer. */
    private void checkRole() throws IOException {
      long startMillis = job.clock().millis();
      if (startMillis >= nextCheckMillis) {
        var _ = source.check(verifier.source(), isFinishing);
        nextCheckMillis =
            startMillis + Math.max(CHECK_MILLIS, 10 * (job.clock().millis() - startMillis));
      }
    }

    /**
     * A server that was restarted or replaced may have lost data. If the source has lost
     * everything, the target is likely to have the only copy, which must stay.
     */
    private void checkRestart() throws IOException {
      String now = server.info().runId();
      if (!sourceRunId.isEmpty() && !sourceRunId.equals(now)) {
        if (server.sizes(job.selection()::readsDatabase).isEmpty()
            && (counts.copied() > 0 || !job.targetIsEmpty())) {
          throw ServerErrorException.permanent(
              address + " was restarted and has lost all keys. The target keeps what was copied");
        }
        changes.addEverything();
      }
      sourceRunId = now;
      checkTargetRestart();
    }

    private void checkTargetRestart() throws IOException {
      String now = verifier.target().runIds();
      // the first pass is always followed by a full comparison
      if (!targetRunIds.isEmpty() && !targetRunIds.equals(now) && !targetIsEmpty) {
        changes.addEverything();
      }
      targetRunIds = now;
    }

    private void handleFeed() throws IOException {
      if (feed instanceof ReplicationFeed && !feed.refusal().isEmpty()) {
        replaceFeed(new EventFeed(address, changes));
      }
      mustScan |= changes.takeEverything();
      if (mustScan) {
        beginScan();
      }
      mustCopyFunctions |= changes.takeFunctions() && job.copiesFunctions();
      if (mustCopyFunctions) {
        Functions.copy(server, job);
        mustCopyFunctions = false;
      }
    }

    private void beginScan() throws IOException {
      writer.drain();
      KeyScan ofSource = new KeyScan(verifier.source(), job.selection()::readsDatabase);
      KeyScan ofTarget =
          targetIsEmpty ? null : new KeyScan(verifier.target(), job.selection()::writesDatabase);
      sourceScan = ofSource;
      targetScan = ofTarget;
      extraKeys = 0;
      mustScan = false;
      if (ofTarget == null) {
        counts.begin(Phase.COPYING, VALUE_COST * ofSource.size());
      } else {
        counts.begin(Phase.COMPARING, VALUE_COST * ofSource.size() + ofTarget.size());
        uncompared.clear();
        isComparedAtEnd = isFinishing && !feed.isComplete();
      }
    }

    private void scanChunk() throws IOException {
      if (sourceScan != null && !sourceScan.isDone()) {
        sourceScan.next(targetIsEmpty ? server : verifier.source(), this::visitSource);
      } else if (targetScan != null && !targetScan.isDone()) {
        writer.drain();
        targetScan.next(verifier.target(), this::visitTarget);
      } else {
        sourceScan = null;
        targetScan = null;
        mustScan = targetIsEmpty;
        targetIsEmpty = false;
        if (!mustScan) {
          counts.begin(Phase.FOLLOWING, 0);
        }
      }
    }

    private void visitSource(List<Key> chunk) throws IOException {
      List<Key> own = chunk.stream().filter(LiveMigration.this::isOwn).toList();
      remember(own);
      if (targetIsEmpty) {
        copy(own.stream().filter(key -> !job.problems().isRefused(key)).toList());
      } else {
        changes.addAll(differing(withoutPending(own)));
      }
      counts.done(VALUE_COST * chunk.size());
    }

    /** Copying a key that the source does not have deletes it. */
    private void visitTarget(List<Key> chunk) throws IOException {
      List<Key> candidates =
          chunk.stream()
              .map(job.selection()::inSource)
              .filter(
                  key -> isOwn(key) && (job.extraKeys() != ExtraKeys.KEEP || seen.contains(key)))
              .toList();
      for (Key key : verifier.missing(candidates)) {
        if (job.extraKeys() == ExtraKeys.COUNT && !seen.contains(key)) {
          extraKeys++;
        } else {
          changes.add(key);
        }
      }
      counts.done(chunk.size());
    }

    private void copySuspects() throws IOException {
      for (Key key = suspects.poll(); key != null; key = suspects.poll()) {
        uncompared.add(key);
        copy(List.of(key));
        failuresOfSuspect = 0;
      }
    }

    /** Copies keys that have changed; false if there were none. */
    private boolean copyChanged() throws IOException {
      List<Key> changed = changes.take(BATCH_KEYS);
      List<Key> own = changed.stream().filter(LiveMigration.this::isOwn).toList();
      remember(own);
      uncompared.addAll(own);
      copy(own);
      return !changed.isEmpty();
    }

    private void copy(List<Key> keys) throws IOException {
      beingRead = busy.admit(keys);
      long bytes =
          reader.read(
              beingRead,
              (key, payload, expireAtMillis) -> {
                busy.copied(key, payload == null ? 0 : payload.length);
                writer.write(key, payload, expireAtMillis);
              });
      beingRead = List.of();
      counts.read(bytes);
      job.pace().sent(bytes);
    }

    /** A key that waits for its copy is known to differ, and is compared after that. */
    private List<Key> withoutPending(List<Key> keys) {
      return keys.stream().filter(key -> !changes.contains(key) && !busy.isDeferred(key)).toList();
    }

    /** Leaves out keys that are reported as refused. */
    private List<Key> differing(List<Key> keys) throws IOException {
      writer.drain();
      beingRead = keys.stream().filter(key -> !job.problems().isRefused(key)).toList();
      List<Key> differing = verifier.differing(beingRead);
      beingRead = List.of();
      return differing;
    }

    /**
     * Compares keys early, so that few remain at the cutover, when the application is waiting.
     *
     * @param hasTime if false, compares only when memory runs low, because keys may change again
     */
    private void compareSome(boolean hasTime) throws IOException {
      if (!targetIsEmpty && (hasTime ? uncompared.size() >= BATCH_KEYS : uncompared.isHalfFull())) {
        changes.addAll(differing(withoutPending(uncompared.take(BATCH_KEYS))));
      }
    }

    /**
     * Compares every key that has changed up to now since it was last compared.
     *
     * @return the keys that differ permanently; empty if there is more to do
     */
    private Optional<List<Key>> finalRound() throws IOException {
      awaitFeed(source.confirm(verifier.source()));
      writer.drain();
      checkTargetRestart();
      if ((!feed.isComplete() && !isComparedAtEnd) || uncompared.takeEverything()) {
        changes.addEverything();
      }
      if (!changes.hasOnlyKeys()) {
        return Optional.empty();
      }
      Set<Key> keys = new LinkedHashSet<>(uncompared.take(Integer.MAX_VALUE));
      changes.take(Integer.MAX_VALUE).stream().filter(LiveMigration.this::isOwn).forEach(keys::add);
      keys.addAll(busy.takeDue(true));
      List<Key> different = differing(List.copyOf(keys));
      if (changes.hasOnlyKeys() && (different.isEmpty() || ++rounds >= MAX_ROUNDS)) {
        return Optional.of(different);
      }
      changes.addAll(different);
      job.sleeper().sleep(Duration.ofMillis(rounds * ROUND_PAUSE_MILLIS));
      return Optional.empty();
    }

    private void awaitFeed(ServerInfo goal) throws IOException {
      long deadline = job.clock().millis() + FEED_WAIT_MILLIS;
      while (!feed.hasReached(goal) && feed.isComplete()) {
        if (job.clock().millis() > deadline) {
          throw new IOException("the replication stream of " + address + " is behind");
        }
        job.sleeper().sleep(Duration.ofMillis(2));
      }
    }
  }
}
