package dev.rondo.cluster.model;

import dev.rondo.storage.bytes.SplitMix;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The commit of {@code cluster/TRANSACTIONS.md} over linearizable keys and ledgers, without claims.
 *
 * <p>A request that was sent may run at any later time or never, and its sender may stop waiting.
 * That includes lost answers, and failed writes that take effect later. An executor that takes no
 * more steps has crashed. A resolver may begin at any time, and act on its answer at any later one.
 *
 * <p>A row has a part for each scope, with that scope's changes and its mark. The keys x, y and r
 * are the parts of the cluster's scope, and X, Y and R those of a region in the same rows. One
 * order must explain what each scope sees of its own writes.
 *
 * @param works one attempt of each is made
 * @param plainRequests how many reads and writes of any one key run beside them
 * @param without null for the whole protocol
 */
record CommitModel(List<Work> works, int plainRequests, @Nullable Cure without)
    implements Search.Model<CommitModel.State> {
  private static final String KEYS = "xyrXYR";
  private static final int ROWS = 3;
  private static final int NONE = -1;

  /** The conditions that the model can run without. */
  enum Cure {
    MARK_NEEDS_ITS_VERSION,
    MARK_SPARES_OTHER_MARKS,
    VALIDATION,
    VALIDATION_FOLLOWS_MARKS,
    VALIDATION_FAILS_AT_A_MARK,
    READS_WAIT,
    WRITES_WAIT,
    RESOLVER_CLOSES_THE_ID,
    /** Without it, an executor removes its marks when the answer to its commit is lost. */
    EXECUTOR_ASKS_THE_LEDGER,
    /** Without it, an executor that finds no entry says that nothing was done. */
    MISSING_ENTRY_MAY_BE_FINISHED,
    END_NEEDS_ITS_MARK,
    ENTRY_OUTLASTS_ITS_MARKS,
    /** Without it, an executor replies as soon as it has sent its commit. */
    REPLY_FOLLOWS_THE_COMMIT,
    /** Without it, a client may scan before the executor has seen all its marks end. */
    SCAN_AWAITS_THE_EFFECTS,
    /**
     * Without it, keys of one slot commit in one write. Each row names the others, and a new holder
     * completes the write where it can. As with any failed write, the rows may return one by one.
     */
    EFFECTS_FOLLOW_THE_MARKS,
    /** Without it, one write has the marks and the entry. */
    COMMIT_FOLLOWS_THE_MARKS,
    /** Without it, one write has the entry and the effects. */
    EFFECTS_FOLLOW_THE_COMMIT,
    /** Without it, a reader skips its validation even if a row has changed since it began. */
    SNAPSHOT_NEEDS_OLD_ROWS,
    /** Without it, a mark replaces that of the other scope, which its holder need not have seen. */
    SCOPE_HAS_ITS_OWN_MARK,
    WRITE_KEEPS_FOREIGN_MARK,
    /** Without it, a holder resolves a mark of the other scope, whose entry it need not have. */
    RESOLVER_STAYS_IN_ITS_SCOPE,
    /** Without it, the effects replace what the other scope has written since the read. */
    EFFECTS_SPARE_FOREIGN_WRITES
  }

  /**
   * The keys of a transaction; a letter for each.
   *
   * @param read only read, and validated
   * @param guarded only read, and marked instead
   */
  record Work(String changed, String read, String guarded) {
    String marked() {
      return changed + guarded;
    }

    String used() {
      return marked() + read;
    }
  }

  private enum Phase {
    READING,
    MARKING,
    COMMITTING,
    /** The answer to the commit is lost. */
    ASKING,
    /** It replies at any time, before its marks have ended or after. */
    COMMITTED,
    SUCCEEDED,
    DID_NOTHING,
    UNKNOWN
  }

  /** A transaction with its part of the ledger. Sets of keys are bits. */
  private static final class Attempt {
    Phase phase = Phase.READING;
    int reads;

    /** The requests that had ended when it began. */
    int follows;

    long[] seen = new long[KEYS.length()];

    /** All values when it began, if they matter. */
    long[] atStart = {};

    int marksUnderWay;
    int marked;
    int validated;
    int applied;
    boolean isCommitUnderWay;
    boolean isEntered;
    boolean isClosed;

    /** Whether some node sends the ends of its marks, with its effects or without. */
    boolean isApplied;

    boolean isRemoved;

    Attempt copy() {
      Attempt copy = new Attempt();
      copy.phase = phase;
      copy.reads = reads;
      copy.follows = follows;
      copy.seen = seen.clone();
      copy.atStart = atStart;
      copy.marksUnderWay = marksUnderWay;
      copy.marked = marked;
      copy.validated = validated;
      copy.applied = applied;
      copy.isCommitUnderWay = isCommitUnderWay;
      copy.isEntered = isEntered;
      copy.isClosed = isClosed;
      copy.isApplied = isApplied;
      copy.isRemoved = isRemoved;
      return copy;
    }

    long fingerprint() {
      long flags = 0;
      for (boolean flag : List.of(isCommitUnderWay, isEntered, isClosed, isApplied, isRemoved)) {
        flags = 2 * flags + (flag ? 1 : 0);
      }
      long progress =
          hash(phase.name().hashCode(), reads, marksUnderWay, marked, validated, applied);
      return hash(progress, flags, follows, hash(seen), hash(atStart));
    }
  }

  /** A GET with its reply, or a write. */
  private record Plain(int key, boolean writes, long reply, int follows) {}

  /** A value is the hash of all changes that made it, so it is a version, too. */
  static final class State {
    private long[] values = new long[KEYS.length()];
    private int[] marks = {NONE, NONE, NONE, NONE, NONE, NONE};
    private final List<Attempt> attempts = new ArrayList<>();
    private final List<Plain> plain = new ArrayList<>();
    private boolean hasMissedOwnWrite;

    private State copy() {
      State copy = new State();
      copy.values = values.clone();
      copy.marks = marks.clone();
      copy.attempts.addAll(attempts);
      copy.plain.addAll(plain);
      return copy;
    }

    /** The requests that have succeeded; the transactions have the first bits. */
    private int ended() {
      int ended = ((1 << plain.size()) - 1) << attempts.size();
      for (int id = 0; id < attempts.size(); id++) {
        ended |= attempts.get(id).phase == Phase.SUCCEEDED ? 1 << id : 0;
      }
      return ended;
    }
  }

  private static long hash(long... numbers) {
    long hash = 1;
    for (long number : numbers) {
      hash = SplitMix.mix(hash + SplitMix.mix(number));
    }
    return hash;
  }

  private static int[] keys(String letters) {
    int[] keys = new int[letters.length()];
    Arrays.setAll(keys, i -> KEYS.indexOf(letters.charAt(i)));
    return keys;
  }

  private static int bits(String letters) {
    int bits = 0;
    for (int key : keys(letters)) {
      bits |= 1 << key;
    }
    return bits;
  }

  /** The other scope's part of the same row. */
  private static int foreign(int key) {
    return (key + ROWS) % KEYS.length();
  }

  /** Plain requests use the cluster's scope, and the parts of a region that a transaction uses. */
  private boolean hasPlainRequests(int key) {
    return key < ROWS || works.stream().anyMatch(work -> (bits(work.used()) & 1 << key) != 0);
  }

  private boolean has(Cure cure) {
    return cure != without;
  }

  @Override
  public State start() {
    State start = new State();
    works.forEach(work -> start.attempts.add(new Attempt()));
    return start;
  }

  @Override
  public void steps(State state, Search.Steps<State> steps) {
    for (int id = 0; id < works.size(); id++) {
      new Moves(state, id, steps).addAll();
    }
    for (int key = 0; key < KEYS.length() && state.plain.size() < plainRequests; key++) {
      for (boolean writes : List.of(false, true)) {
        if (hasPlainRequests(key)
            && (state.marks[key] == NONE || !has(writes ? Cure.WRITES_WAIT : Cure.READS_WAIT))) {
          State next = state.copy();
          next.plain.add(new Plain(key, writes, writes ? 0 : state.values[key], state.ended()));
          next.values[key] = writes ? hash(state.values[key]) : state.values[key];
          if (writes && !has(Cure.WRITE_KEEPS_FOREIGN_MARK)) {
            next.marks[foreign(key)] = NONE;
          }
          steps.add(next, "a client %s %c", writes ? "writes" : "reads", KEYS.charAt(key));
        }
      }
    }
  }

  /** The steps of one transaction, of its requests and of its resolvers. */
  private final class Moves {
    private final State state;
    private final int id;
    private final Search.Steps<State> steps;
    private final Work work;
    private final Attempt now;

    Moves(State state, int id, Search.Steps<State> steps) {
      this.state = state;
      this.id = id;
      this.steps = steps;
      this.work = works.get(id);
      this.now = state.attempts.get(id);
    }

    /** Returns the next state, whose keys may still be changed. */
    private State next(Consumer<Attempt> change) {
      State next = state.copy();
      next.attempts.set(id, now.copy());
      change.accept(next.attempts.get(id));
      return next;
    }

    private void add(State next, String what, int key) {
      steps.add(next, "T%d: %s %s", id, what, key == NONE ? "" : KEYS.charAt(key));
    }

    private void add(String what, Consumer<Attempt> change) {
      add(next(change), what, NONE);
    }

    void addAll() {
      if (now.phase != Phase.READING && !has(Cure.EFFECTS_FOLLOW_THE_MARKS)) {
        writeAtOnce();
        return;
      }
      switch (now.phase) {
        case READING -> read();
        case MARKING -> validateAndCommit();
        case COMMITTING -> add("the executor stops waiting for its commit", this::loseAnswer);
        case ASKING -> add("the executor asks the ledger", this::findOut);
        case COMMITTED -> add("the executor replies", next -> next.phase = Phase.SUCCEEDED);
        case SUCCEEDED -> scan();
        default -> {}
      }
      if (now.phase == Phase.COMMITTING && !has(Cure.REPLY_FOLLOWS_THE_COMMIT)) {
        add("the executor replies", next -> next.phase = Phase.SUCCEEDED);
      }
      for (int key : keys(work.marked())) {
        mark(key);
        end(key);
      }
      if (now.isCommitUnderWay) {
        add("the commit arrives, and its answer does not", this::enter);
      }
      if (now.isCommitUnderWay && now.phase == Phase.COMMITTING) {
        add("the commit is answered", this::enterAndAnswer);
      }
      if (now.isEntered || Arrays.stream(state.marks).anyMatch(mark -> mark == id)) {
        add("a resolver asks the ledger", this::decide);
      }
      if (now.marked != 0 && !has(Cure.RESOLVER_STAYS_IN_ITS_SCOPE)) {
        add("a resolver of the other scope finds no entry", next -> next.isRemoved = true);
      }
      int needed = bits(work.marked());
      if (now.isEntered
          && (has(Cure.ENTRY_OUTLASTS_ITS_MARKS) ? now.applied == needed : now.applied != 0)) {
        add("the entry leaves the ledger", next -> next.isEntered = false);
      }
    }

    /** Requests wait at a row of the write until all its rows have arrived or are replaced. */
    private void writeAtOnce() {
      boolean isOver = true;
      State completed = state.copy();
      for (int key : keys(work.changed)) {
        completed.marks[key] = state.marks[key] == id ? NONE : state.marks[key];
        if (state.values[key] == now.seen[key]) {
          isOver = false;
          State next = state.copy();
          next.values[key] = changed(key);
          next.marks[key] = id;
          add(next, "a new holder gets the row of", key);
        }
      }
      if (isOver) {
        add(completed, "no other row of the write can take effect", NONE);
      }
    }

    private long changed(int key) {
      return hash(state.values[key], id, hash(now.seen));
    }

    /** A scan does not wait at marks. It changes nothing, so only a stale one is a step. */
    private void scan() {
      if (now.applied != bits(work.marked()) && has(Cure.SCAN_AWAITS_THE_EFFECTS)) {
        return;
      }
      for (int key : keys(work.changed)) {
        if (state.marks[key] == id) {
          State next = state.copy();
          next.hasMissedOwnWrite = true;
          add(next, "its client scans", key);
        }
      }
    }

    private void read() {
      int key = keys(work.used())[now.reads];
      if (state.marks[key] == NONE) {
        Consumer<Attempt> read =
            next -> {
              next.follows = now.reads == 0 ? state.ended() : now.follows;
              next.seen[key] = state.values[key];
              if (now.reads == 0
                  && (work.marked().isEmpty() || !has(Cure.EFFECTS_SPARE_FOREIGN_WRITES))) {
                next.atStart = state.values;
              }
              if (++next.reads == work.used().length()) {
                next.phase = Phase.MARKING;
                next.marksUnderWay = bits(work.marked());
              }
            };
        add(next(read), "reads", key);
      }
    }

    private void mark(int key) {
      if ((now.marksUnderWay & 1 << key) != 0
          && (state.values[key] == now.seen[key] || !has(Cure.MARK_NEEDS_ITS_VERSION))
          && (state.marks[key] == NONE || !has(Cure.MARK_SPARES_OTHER_MARKS))) {
        State next =
            next(
                attempt -> {
                  attempt.marksUnderWay &= ~(1 << key);
                  attempt.marked |= 1 << key;
                });
        next.marks[key] = id;
        if (!has(Cure.SCOPE_HAS_ITS_OWN_MARK)) {
          next.marks[foreign(key)] = NONE;
        }
        add(next, "marks", key);
      }
    }

    /** A mark or a validation that fails is one for which the executor stops waiting. */
    private void validateAndCommit() {
      add("the executor gives up", next -> abort(next, Phase.DID_NOTHING));
      boolean hasMarks = now.marked == bits(work.marked());
      for (int key : keys(work.read)) {
        if ((hasMarks || !has(Cure.VALIDATION_FOLLOWS_MARKS))
            && (state.values[key] == now.seen[key] || !has(Cure.VALIDATION))
            && (state.marks[key] == NONE || !has(Cure.VALIDATION_FAILS_AT_A_MARK))) {
          add(next(attempt -> attempt.validated |= 1 << key), "validates", key);
        }
      }
      boolean isValid = now.validated == bits(work.read);
      if (work.marked().isEmpty()) {
        if (isValid || hasOldRows() || !has(Cure.SNAPSHOT_NEEDS_OLD_ROWS)) {
          add("the reader replies", next -> next.phase = Phase.SUCCEEDED);
        }
      } else if (isValid && (hasMarks || !has(Cure.COMMIT_FOLLOWS_THE_MARKS))) {
        add(
            "the executor sends its commit",
            next -> {
              next.phase = Phase.COMMITTING;
              next.isCommitUnderWay = true;
              next.isApplied = !has(Cure.EFFECTS_FOLLOW_THE_COMMIT);
            });
      }
    }

    private boolean hasOldRows() {
      return Arrays.stream(keys(work.read)).allMatch(key -> now.seen[key] == now.atStart[key]);
    }

    private void abort(Attempt attempt, Phase reply) {
      attempt.phase = reply;
      attempt.isRemoved = true;
    }

    private void enter(Attempt attempt) {
      attempt.isCommitUnderWay = false;
      attempt.isEntered = !attempt.isClosed;
    }

    private void enterAndAnswer(Attempt attempt) {
      enter(attempt);
      if (attempt.isEntered) {
        attempt.phase = Phase.COMMITTED;
        attempt.isApplied = true;
      } else {
        abort(attempt, Phase.DID_NOTHING);
      }
    }

    private void loseAnswer(Attempt attempt) {
      if (has(Cure.EXECUTOR_ASKS_THE_LEDGER)) {
        attempt.phase = Phase.ASKING;
      } else {
        abort(attempt, Phase.UNKNOWN);
      }
    }

    private void findOut(Attempt attempt) {
      decide(attempt);
      Phase missing = has(Cure.MISSING_ENTRY_MAY_BE_FINISHED) ? Phase.UNKNOWN : Phase.DID_NOTHING;
      attempt.phase = attempt.isEntered ? Phase.COMMITTED : missing;
    }

    private void decide(Attempt attempt) {
      attempt.isApplied |= attempt.isEntered;
      attempt.isRemoved |= !attempt.isEntered;
      attempt.isClosed |= !attempt.isEntered && has(Cure.RESOLVER_CLOSES_THE_ID);
    }

    private void end(int key) {
      boolean ends = state.marks[key] == id || !has(Cure.END_NEEDS_ITS_MARK);
      if (now.isApplied) {
        State next = next(attempt -> attempt.applied |= 1 << key);
        if (ends) {
          next.marks[key] = NONE;
        }
        if (ends && (bits(work.changed) & 1 << key) != 0) {
          next.values[key] = changed(key);
          if (!has(Cure.EFFECTS_SPARE_FOREIGN_WRITES)) {
            next.values[foreign(key)] = now.atStart[foreign(key)];
          }
        }
        add(next, "applies", key);
      }
      if (now.isRemoved && ends) {
        State next = state.copy();
        next.marks[key] = NONE;
        add(next, "removes the mark of", key);
      }
    }
  }

  @Override
  public @Nullable String violation(State state) {
    if (state.hasMissedOwnWrite) {
      return "a client does not see its own transaction";
    }
    return hasOrder(state, 0, new long[KEYS.length()])
        ? null
        : "no order explains the replies and the keys";
  }

  /**
   * Whether one server can continue after some requests so that it gives all replies. If no key is
   * marked, it must also end with their values.
   */
  private boolean hasOrder(State state, int done, long[] values) {
    boolean isOpen = Arrays.stream(state.marks).anyMatch(mark -> mark != NONE);
    if ((state.ended() & ~done) == 0 && (isOpen || Arrays.equals(values, state.values))) {
      return true;
    }
    for (int i = 0; i < works.size() + state.plain.size(); i++) {
      long[] after =
          (done & 1 << i) != 0
              ? null
              : i < works.size()
                  ? run(i, state.attempts.get(i), done, values)
                  : run(state.plain.get(i - works.size()), done, values);
      if (after != null && hasOrder(state, done | 1 << i, after)) {
        return true;
      }
    }
    return false;
  }

  /** The values after a transaction; null if it cannot be the next request. */
  private long @Nullable [] run(int id, Attempt attempt, int done, long[] values) {
    long[] seen = new long[KEYS.length()];
    for (int key : keys(works.get(id).used())) {
      seen[key] = values[key];
    }
    if (attempt.phase == Phase.READING
        || attempt.phase == Phase.DID_NOTHING
        || (attempt.follows & ~done) != 0
        || !Arrays.equals(seen, attempt.seen)) {
      return null;
    }
    long[] after = values.clone();
    for (int key : keys(works.get(id).changed)) {
      after[key] = hash(values[key], id, hash(seen));
    }
    return after;
  }

  private static long @Nullable [] run(Plain request, int done, long[] values) {
    long[] after = values.clone();
    after[request.key] = request.writes ? hash(values[request.key]) : request.reply;
    return (request.follows & ~done) == 0 && (request.writes || Arrays.equals(after, values))
        ? after
        : null;
  }

  @Override
  public long fingerprint(State state) {
    long hash = hash(hash(state.values), Arrays.hashCode(state.marks));
    hash = hash(hash, state.hasMissedOwnWrite ? 1 : 0);
    for (Attempt attempt : state.attempts) {
      hash = hash(hash, attempt.fingerprint());
    }
    for (Plain request : state.plain) {
      hash = hash(hash, request.key, request.writes ? 1 : 0, request.reply, request.follows);
    }
    return hash;
  }
}
