package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.bulk.ClusterMaster;
import dev.rondo.server.redis.bulk.Pace;
import dev.rondo.server.redis.bulk.RetryPolicy;
import dev.rondo.server.redis.bulk.Server;
import dev.rondo.server.redis.bulk.ServerInfo;
import dev.rondo.server.redis.client.ServerAddress;
import dev.rondo.server.redis.client.ServerErrorException;
import dev.rondo.server.tools.migration.Progress.Phase;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Copies the keys of one running server, then follows its changes until {@link #finish} is called.
 *
 * <p>All keys are scanned at the start, after a FLUSHALL and after a lost connection. If the target
 * is empty they are copied and then compared; otherwise they are compared, and copied if they
 * differ. Keys that change meanwhile are copied between two pages of the scan. One thread does all
 * of this, so an older value never overtakes a newer one.
 */
final class LiveMigration implements MigrationTask {
  private static final int MAX_CHANGED_KEYS = 1_000;
  private static final long IDLE_MILLIS = 100;

  /** How often a key may break the connection before it is skipped. */
  private static final int MAX_FAILURES = 3;

  /** How often keys that differ are copied again before they count as different. */
  private static final int MAX_ROUNDS = 10;

  /** The memory limit for each set of changed keys: those to copy, and those to compare. */
  private static final long MAX_CHANGED_BYTES = 32 << 20;

  private final Job job;
  private final ClusterMaster master;
  private final DirtyKeys changes = new DirtyKeys(MAX_CHANGED_BYTES);

  /** Keys that were copied after they were compared. */
  private final DirtyKeys uncompared = new DirtyKeys(MAX_CHANGED_BYTES);

  private final Walk walk = new Walk();
  private volatile ChangeFeed feed;
  private List<Key> inHand = List.of();

  /** Keys that were in flight when a connection was lost: one of them may be the reason. */
  private final Deque<Key> suspects = new ArrayDeque<>();

  private int failuresOfSuspect;

  /** Keys that broke the connection on every attempt. They are skipped until they change. */
  private final Set<Key> leftOut = new HashSet<>();

  private String runId = "";
  private String runIdOfTarget = "";
  private boolean targetIsEmpty;
  private boolean mustBegin;
  private boolean mustCopyFunctions;
  private boolean isComparedAtEnd;
  private int rounds;
  private List<Key> different = List.of();

  private final Counts counts;
  private volatile boolean isFinishing;

  /**
   * What all parts of a migration share.
   *
   * @param target any node of it
   * @param databases the only ones to copy; empty for all
   * @param keepsForeignKeys whether to keep keys that the source does not have
   * @param targetIsEmpty whether the target had no keys at the beginning
   * @param copiesFunctions whether this part copies the libraries of functions
   * @param retryLimitMillis how long an unreachable server is waited for
   */
  record Job(
      ServerAddress target,
      List<Integer> databases,
      boolean keepsForeignKeys,
      boolean targetIsEmpty,
      boolean copiesFunctions,
      long retryLimitMillis,
      Pace pace,
      Problems problems,
      InstantSource clock) {}

  /** The position of the full scan: first the source's keys, then the target's. */
  private static final class Walk {
    @Nullable KeyScan ofSource;
    @Nullable KeyScan ofTarget;
    boolean compares;

    boolean isUnderWay() {
      return ofSource != null || ofTarget != null;
    }
  }

  LiveMigration(Job job, ClusterMaster master) throws IOException {
    this.job = job;
    this.master = master;
    this.targetIsEmpty = job.targetIsEmpty();
    this.counts = new Counts(targetIsEmpty ? Phase.COPYING : Phase.COMPARING);
    this.feed = replication();
  }

  private ChangeFeed replication() throws IOException {
    try {
      return new ReplicationFeed(master.address(), new KeyPositions(master.address()), changes);
    } catch (ServerErrorException noCommand) {
      return new EventFeed(master.address(), changes);
    }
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
            ? "%s accepts no replicas: changes are followed by its events"
                .formatted(master.address())
            : "%s does not report which keys change (%s): changes are copied at the end"
                .formatted(master.address(), feed.refusal());
  }

  @Override
  public List<Key> run() throws IOException, InterruptedException {
    feed.start();
    try {
      RetryPolicy retries = new RetryPolicy(job.retryLimitMillis(), job.clock());
      while (true) {
        try (Server source = Server.open(master.address());
            Server target = Server.openWhole(job.target())) {
          counts.stallReason("");
          requireSameSlots(source);
          checkRestart(source, target);
          copyAll(new KeyCopier(source, target, job, counts));
          requireSameSlots(source);
          counts.begin(Phase.ENDED, 0);
          return different;
        } catch (IOException e) {
          if (e instanceof ServerErrorException error && error.isRedirection()) {
            throw clusterChanged(error.getMessage());
          }
          suspect(e);
          counts.stallReason(String.valueOf(e.getMessage()));
          retries.afterFailure(e);
        }
      }
    } finally {
      feed.close();
    }
  }

  /** After a failover or a move of slots, this server's keys and changes are not the cluster's. */
  private void requireSameSlots(Server source) throws IOException {
    if (source.info().isRedisCluster()
        && source.clusterMasters().stream()
            .noneMatch(
                now ->
                    now.address().toString().equals(master.address().toString())
                        && now.slots().equals(master.slots()))) {
      throw clusterChanged(master.address() + " is no longer the master of the same slots");
    }
  }

  private static ServerErrorException clusterChanged(@Nullable String how) {
    return new ServerErrorException(
        "ERR the cluster has changed its masters or slots, and the copy is not complete: " + how);
  }

  /**
   * A key that breaks the connection each time, because it is too large, must not stop the rest.
   */
  private void suspect(IOException failure) {
    if (failure instanceof ServerErrorException) {
      changes.addAll(inHand);
    } else if (inHand.size() == 1 && ++failuresOfSuspect == MAX_FAILURES) {
      job.problems().refused(inHand.get(0), String.valueOf(failure.getMessage()));
      leftOut.add(inHand.get(0));
      failuresOfSuspect = 0;
    } else {
      inHand.forEach(suspects::addFirst);
    }
    inHand = List.of();
  }

  private void copySuspects(KeyCopier copier) throws IOException, InterruptedException {
    for (Key key = suspects.poll(); key != null; key = suspects.poll()) {
      copy(List.of(key), copier);
      failuresOfSuspect = 0;
      uncompared.add(key);
    }
  }

  /**
   * A server that was started again may have lost data. If it has lost everything, the target is
   * likely to have the only copy, which must stay. The target may have lost data, too.
   */
  private void checkRestart(Server source, Server to) throws IOException {
    String now = source.info().runId();
    if (!runId.isEmpty() && !runId.equals(now)) {
      if (source.sizes(any -> true).isEmpty() && !to.sizes(any -> true).isEmpty()) {
        throw new ServerErrorException(
            master.address()
                + " was started again and has lost all keys. The target keeps what was copied");
      }
      changes.addEverything();
    }
    runId = now;
    String target = to.info().runId();
    // the first pass is always followed by a full comparison
    if (!runIdOfTarget.isEmpty()
        && !runIdOfTarget.equals(target)
        && counts.phase() != Phase.COPYING) {
      changes.addEverything();
    }
    runIdOfTarget = target;
  }

  private void copyAll(KeyCopier copier) throws IOException, InterruptedException {
    while (true) {
      useEventsIfRefused();
      mustBegin |= changes.takeEverything();
      if (mustBegin) {
        begin(copier);
        mustBegin = false;
      }
      mustCopyFunctions |= changes.takeFunctions() && job.copiesFunctions();
      if (mustCopyFunctions) {
        Functions.copy(copier.source(), copier.target(), job.keepsForeignKeys(), job.problems());
        mustCopyFunctions = false;
      }
      copySuspects(copier);
      boolean isIdle = !copyChanged(copier);
      compareSome(copier, isIdle && !walk.isUnderWay());
      if (walk.isUnderWay()) {
        step(copier);
      } else if (isIdle && counts.phase() == Phase.FOLLOWING) {
        if (isFinishing && changes.isEmpty() && isFinished(copier)) {
          return;
        }
        changes.await(IDLE_MILLIS);
      } else if (isIdle) {
        changes.await(IDLE_MILLIS);
      }
    }
  }

  private void useEventsIfRefused() {
    if (feed instanceof ReplicationFeed && !feed.refusal().isEmpty()) {
      feed.close();
      feed = new EventFeed(master.address(), changes);
      feed.start();
    }
  }

  /** Starts a full scan. */
  private void begin(KeyCopier copier) throws IOException {
    List<Integer> databases = databasesOf(copier.source());
    walk.compares = !targetIsEmpty;
    walk.ofSource = new KeyScan(databases);
    walk.ofTarget = walk.compares ? new KeyScan(databasesOf(copier.target())) : null;
    counts.begin(
        walk.compares ? Phase.COMPARING : Phase.COPYING,
        sizeOf(copier.source()) + (walk.compares ? sizeOf(copier.target()) : 0));
    if (walk.compares) {
      uncompared.clear();
      isComparedAtEnd = isFinishing;
    }
  }

  private List<Integer> databasesOf(Server server) throws IOException {
    return server.sizes(any -> true).keySet().stream().filter(this::isWanted).toList();
  }

  private long sizeOf(Server server) throws IOException {
    return server.sizes(any -> true).entrySet().stream()
        .filter(database -> isWanted(database.getKey()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  private boolean isOwn(Key key) {
    return master.slots().get(key.slot()) && !Marker.is(key);
  }

  private boolean isWanted(int database) {
    return job.databases().isEmpty() || job.databases().contains(database);
  }

  /**
   * Whether a key was refused. A server ends the connection after a value that is too large for it,
   * so such a key must not be tried with each attempt.
   */
  private boolean isLeftOut(Key key) {
    return leftOut.contains(key) || job.problems().isRefused(key);
  }

  /** Deals with the next page of keys. */
  private void step(KeyCopier copier) throws IOException, InterruptedException {
    KeyScan ofSource = walk.ofSource;
    KeyScan ofTarget = walk.ofTarget;
    if (ofSource != null) {
      if (ofSource.isDone(copier.source())) {
        walk.ofSource = null;
      } else {
        KeyScan.Page page = ofSource.next(copier.source());
        List<Key> keys = page.keys().stream().filter(key -> isOwn(key) && !isLeftOut(key)).toList();
        if (walk.compares) {
          repair(keys, copier);
        } else {
          copy(keys, copier);
        }
        counts.done(keys.size());
        ofSource.advance(page);
      }
    } else if (ofTarget != null) {
      if (ofTarget.isDone(copier.target())) {
        walk.ofTarget = null;
      } else {
        KeyScan.Page page = ofTarget.next(copier.target());
        if (!job.keepsForeignKeys()) {
          deleteMissing(page.keys(), copier);
        }
        counts.done(page.keys().size());
        ofTarget.advance(page);
      }
    }
    if (!walk.isUnderWay()) {
      if (walk.compares) {
        counts.begin(Phase.FOLLOWING, 0);
      } else {
        targetIsEmpty = false;
        begin(copier);
      }
    }
  }

  /** Copies keys that have changed; false if there were none. */
  private boolean copyChanged(KeyCopier copier) throws IOException, InterruptedException {
    List<Key> changed = changes.take(MAX_CHANGED_KEYS);
    if (changed.isEmpty()) {
      return false;
    }
    List<Key> wanted =
        changed.stream().filter(key -> isWanted(key.database()) && isOwn(key)).toList();
    wanted.forEach(leftOut::remove);
    copy(wanted, copier);
    uncompared.addAll(wanted);
    return true;
  }

  private void copy(List<Key> keys, KeyCopier copier) throws IOException, InterruptedException {
    inHand = keys;
    inHand = copier.copy(keys);
    if (!inHand.isEmpty()) {
      throw copier.delay();
    }
  }

  /** Copies those keys that differ, and remembers to compare them again. */
  private void repair(List<Key> keys, KeyCopier copier) throws IOException, InterruptedException {
    List<Key> differing = copier.differing(keys);
    copy(differing, copier);
    uncompared.addAll(differing);
  }

  /** Deletes keys from the target that the source has no longer. */
  private void deleteMissing(List<Key> keys, KeyCopier copier)
      throws IOException, InterruptedException {
    List<Key> own = keys.stream().filter(this::isOwn).toList();
    copy(copier.missing(own), copier);
  }

  /** Whether the target has everything, as far as can be known. */
  private boolean isFinished(KeyCopier copier) throws IOException, InterruptedException {
    if (!feed.hasReached(ServerInfo.ask(copier.source().connection(0, 0)))) {
      return false;
    }
    if (!changes.isEmpty()) {
      return false;
    }
    if ((!feed.isComplete() && !isComparedAtEnd) || uncompared.takeEverything()) {
      changes.addEverything();
      return false;
    }
    List<Key> still = compareCopied(copier, Integer.MAX_VALUE);
    rounds++;
    if (still.isEmpty() || rounds == MAX_ROUNDS) {
      different = still.stream().filter(key -> !changes.contains(key)).toList();
      return true;
    }
    copy(still, copier);
    uncompared.addAll(still);
    return false;
  }

  /**
   * Compares keys early, so that few remain at the end, when the application is waiting. Keys that
   * differ have changed again, so they are copied and compared later.
   *
   * @param hasTime if false, compares only when memory runs low, because keys may change again
   */
  private void compareSome(KeyCopier copier, boolean hasTime)
      throws IOException, InterruptedException {
    boolean isDue = hasTime ? uncompared.size() >= MAX_CHANGED_KEYS : uncompared.isHalfFull();
    if (isDue && counts.phase() != Phase.COPYING) {
      uncompared.addAll(compareCopied(copier, MAX_CHANGED_KEYS));
    }
  }

  /**
   * Compares the first keys that were copied after they were compared; returns those that differ.
   */
  private List<Key> compareCopied(KeyCopier copier, int most)
      throws IOException, InterruptedException {
    List<Key> keys = uncompared.take(most);
    try {
      return copier.differing(keys);
    } catch (IOException e) {
      changes.addAll(keys);
      throw e;
    }
  }
}
