package dev.rondo.cluster.transaction;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.keyspace.Claims;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.MarkedException;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.WriteOrder;
import dev.rondo.cluster.read.Reads;
import dev.rondo.cluster.scratch.OpenTransaction;
import dev.rondo.cluster.transaction.ClusterTransaction.Plan;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's part in transactions over any keys: as executor, holder and resolver. Thread-safe. */
public final class Transactions implements OpenTransaction.Factory {
  private static final Logger LOG = LoggerFactory.getLogger(Transactions.class);

  /** About a tenth of a second of work for a small cluster. */
  private static final int MAX_CLAIMED_KEYS = 512;

  final Parts node;
  final Holders holders;
  final Resolver resolver;
  final TransactionCounts counts = new TransactionCounts();

  private final OpenMarks marks;
  private final Holdings holdings;
  private final LedgerService ledgers;
  private final HolderService service;
  private final Admission admission = new Admission(MAX_CLAIMED_KEYS);

  /** By their hybrid times, so that renewals have the same order in each run of a simulation. */
  private final Map<Long, Attempt> attempts = new ConcurrentHashMap<>();

  public Transactions(Parts node) {
    this.node = node;
    this.holders = new Holders(node, this::service);
    this.resolver = new Resolver(node, holders, counts);
    this.marks = new OpenMarks(node, resolver::resolve);
    this.holdings = new Holdings(node, marks::abandoned);
    this.ledgers = new LedgerService(node);
    this.service =
        new HolderService(
            node,
            holdings,
            new KeyService(node, holdings),
            new MarkService(node, holdings, marks),
            ledgers);
  }

  private HolderService service() {
    return service;
  }

  public boolean haveOneCoordinator(List<Key> keys) {
    return node.state().keepsTogether()
        || keys.stream().allMatch(key -> key.slot() == keys.get(0).slot());
  }

  // As executor.

  /**
   * Runs work that must not wait.
   *
   * @param keys distinct; the work may use others
   * @param kind CLONE if a key may adopt a large collection, otherwise COMMAND
   */
  public <T extends @Nullable Object> void run(
      Keyspace keyspace,
      List<Key> keys,
      Consistency consistency,
      Claims.Kind kind,
      Transaction<T> work,
      Completion<T> done) {
    WriteOrder.Turn turn = work.turn();
    if (turn != null && !turn.isDue()) {
      turn.whenDue(() -> run(keyspace, keys, consistency, kind, work, done));
      return;
    }
    boolean isSpread = !haveOneCoordinator(keys);
    if (turn != null && isSpread) {
      turn.end(); // it has no order with later writes, which need not wait for other nodes
    }
    Plan plan = planOf(keys, consistency, kind, work, keyspace.replicas());
    Consumer<Completion<T>> start =
        ended -> new TransactionRun<>(this, keyspace, plan, work, ended).start();
    if (isSpread && work.kind() == Transaction.Kind.WRITES && kind == Claims.Kind.COMMAND) {
      admission.run(keys.size(), done, start);
    } else {
      start.accept(done); // the workers of one busy queue would fill the admission
    }
  }

  private Plan planOf(
      List<Key> keys,
      Consistency consistency,
      Claims.Kind kind,
      Transaction<?> work,
      int replicas) {
    boolean isSpread = !haveOneCoordinator(keys);
    if (!work.kind().onlyReads()) {
      Level write = consistency.write();
      boolean needsMajority = isSpread || kind == Claims.Kind.CLONE;
      return new Plan(
          keys, needsMajority ? write.orMajority(replicas) : write, true, true, kind, work);
    }
    boolean asWriter = work.kind() == Transaction.Kind.READS_AS_WRITER;
    Level read = asWriter ? consistency.write() : consistency.read();
    boolean validates =
        asWriter || !isSpread || node.state().isLeased(read, node.state().replicas(0));
    return new Plan(keys, read.orMajority(replicas), false, validates, kind, work);
  }

  /** Opens a transaction for a thread that may wait. */
  @Override
  public OpenTransaction open(
      Keyspace keyspace,
      List<Key> keys,
      Consistency consistency,
      Transaction<?> work,
      OpenTransaction.Host host) {
    List<Key> distinct = List.copyOf(new LinkedHashSet<>(keys));
    boolean asReader =
        work.kind() == Transaction.Kind.READS && node.state().readsAtOwnLevel(consistency);
    Level level = asReader ? consistency.read() : consistency.write();
    Plan plan = new Plan(distinct, level, !asReader, true, Claims.Kind.OPTIMISTIC, work);
    return new ClusterTransaction(this, keyspace, plan, host);
  }

  void began(Attempt attempt) {
    attempts.put(attempt.claimant.attempt(), attempt);
  }

  void ended(Attempt attempt) {
    attempts.remove(attempt.claimant.attempt());
  }

  // As holder.

  /** Whether a forwarded request is for {@link #answer}. */
  public static boolean isRequest(byte[] forwarded) {
    return HolderCodec.isRequest(forwarded);
  }

  /** Runs the request of another node, as a {@link ForwardHandler} does. */
  public void answer(byte[] forwarded, Completion<byte[]> done) {
    service.answer(forwarded, done);
  }

  /** As {@link MarkedException.Waiting#await}. */
  public void await(MarkedException marked, long deadlineNanos, Completion<Done> done) {
    marks.await(marked, deadlineNanos, done);
  }

  /** Ends the mark that this node's copy of a key has, if this node holds its lease. */
  public void resolve(Key key) {
    if (node.leases().held(key.slot()) != null) {
      node.reads()
          .readAsHolder(
              new Reads.Request(key, false, Level.Named.QUORUM, node.deadline(0, 0)),
              Completions.<@Nullable Entry>of(
                  unmarked -> {}, cause -> LOG.debug("a mark stays", cause)));
    }
  }

  /** The last transaction that this node has failed to end in the last minute; null for none. */
  public @Nullable StuckTransaction stuck() {
    return resolver.stuck();
  }

  public TransactionCounts counts() {
    return counts;
  }

  /** Renews and ends claims and waits; to be called every 10 to 50 ms, by one thread. */
  public void tick(long nowNanos) {
    attempts.values().forEach(attempt -> attempt.tick(nowNanos));
    holdings.tick(nowNanos);
    marks.tick(nowNanos);
    ledgers.tick(nowNanos);
  }

  /** Looks for transactions that stay open; to be called four times a second, by one thread. */
  public void sweep() {
    resolver.sweep();
  }
}
