package dev.rondo.cluster.model;

import dev.rondo.storage.bytes.SplitMix;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The commit of {@code cluster/TRANSACTIONS.md} over linearizable keys and transaction tables,
 * without locks.
 *
 * <p>A request that was sent may run at any later time or never, and its sender may stop waiting.
 * That includes lost answers, and failed writes that take effect later. An executor that takes no
 * more steps has crashed. A resolver may begin at any time, and act on its answer at any later one.
 *
 * <p>A row has a part for each scope, with that scope's changes and its write intent. The keys x, y
 * and r are the parts of the cluster's scope, and X, Y and R those of a region in the same rows.
 * One order must explain what each scope sees of its own writes.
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
    INTENT_NEEDS_ITS_VERSION,
    INTENT_SPARES_OTHER_INTENTS,
    VALIDATION,
    VALIDATION_FOLLOWS_INTENTS,
    VALIDATION_FAILS_AT_AN_INTENT,
    READS_WAIT,
    WRITES_WAIT,
    RESOLVER_CLOSES_THE_ID,
    /** Without it, an executor removes its intents when the answer to its commit is lost. */
    EXECUTOR_ASKS_THE_TABLE,
    /** Without it, an executor that finds no record says that nothing was done. */
    MISSING_ENTRY_MAY_BE_FINISHED,
    END_NEEDS_ITS_INTENT,
    RECORD_OUTLASTS_ITS_INTENTS,
    /** Without it, an executor replies as soon as it has sent its commit. */
    REPLY_FOLLOWS_THE_COMMIT,
    /** Without it, a client may scan before the executor has seen all its intents end. */
    SCAN_AWAITS_THE_EFFECTS,
    /**
     * Without it, keys of one slot commit in one write. Each row names the others, and a new
     * leaseholder completes the write where it can. As with any failed write, the rows may return
     * one by one.
     */
    EFFECTS_FOLLOW_THE_INTENTS,
    /** Without it, one write has the intents and the record. */
    COMMIT_FOLLOWS_THE_INTENTS,
    /** Without it, one write has the record and the effects. */
    EFFECTS_FOLLOW_THE_COMMIT,
    /** Without it, a reader skips its validation even if a row has changed since it began. */
    SNAPSHOT_NEEDS_OLD_ROWS,
    /**
     * Without it, an intent replaces that of the other scope, which its leaseholder need not have
     * seen.
     */
    SCOPE_HAS_ITS_OWN_INTENT,
    WRITE_KEEPS_FOREIGN_INTENT,
    /**
     * Without it, a leaseholder resolves an intent of the other scope, whose record it need not
     * have.
     */
    RESOLVER_STAYS_IN_ITS_SCOPE,
    /** Without it, the effects replace what the other scope has written since the read. */
    EFFECTS_SPARE_FOREIGN_WRITES
  }

  /**
   * The keys of a transaction; a letter for each.
   *
   * @param read only read, and validated
   * @param guarded only read, with an intent in place of validation
   */
  record Work(String changed, String read, String guarded) {
    String intentKeys() {
      return changed + guarded;
    }

    String used() {
      return intentKeys() + read;
    }
  }

  private enum Phase {
    READING,
    SETTING_INTENTS,
    COMMITTING,
    /** The answer to the commit is lost. */
    ASKING,
    /** It replies at any time, before its intents have ended or after. */
    COMMITTED,
    SUCCEEDED,
    DID_NOTHING,
    UNKNOWN
  }

  /** A transaction with its part of the transaction table. Sets of keys are bits. */
  private static final class Attempt {
    Phase phase = Phase.READING;
    int reads;

    /** The requests that had ended when it began. */
    int follows;

    long[] seen = new long[KEYS.length()];

    /** All values when it began, if they matter. */
    long[] atStart = {};

    int intentsInFlight;
    int intentKeys;
    int validated;
    int applied;
    boolean isCommitInFlight;
    boolean isEntered;
    boolean isClosed;

    /** Whether some node sends the ends of its intents, with its effects or without. */
    boolean isApplied;

    boolean isRemoved;

    Attempt copy() {
      Attempt copy = new Attempt();
      copy.phase = phase;
      copy.reads = reads;
      copy.follows = follows;
      copy.seen = seen.clone();
      copy.atStart = atStart;
      copy.intentsInFlight = intentsInFlight;
      copy.intentKeys = intentKeys;
      copy.validated = validated;
      copy.applied = applied;
      copy.isCommitInFlight = isCommitInFlight;
      copy.isEntered = isEntered;
      copy.isClosed = isClosed;
      copy.isApplied = isApplied;
      copy.isRemoved = isRemoved;
      return copy;
    }

    long fingerprint() {
      long flags = 0;
      for (boolean flag : List.of(isCommitInFlight, isEntered, isClosed, isApplied, isRemoved)) {
        flags = 2 * flags + (flag ? 1 : 0);
      }
      long progress =
          hash(phase.name().hashCode(), reads, intentsInFlight, intentKeys, validated, applied);
      return hash(progress, flags, follows, hash(seen), hash(atStart));
    }
  }

  /** A GET with its reply, or a write. */
  private record Plain(int key, boolean writes, long reply, int follows) {}

  /** A value is the hash of all changes that made it, so it is a version, too. */
  static final class State {
    private long[] values = new long[KEYS.length()];
    private int[] intents = {NONE, NONE, NONE, NONE, NONE, NONE};
    private final List<Attempt> attempts = new ArrayList<>();
    private final List<Plain> plain = new ArrayList<>();
    private boolean hasMissedOwnWrite;

    private State copy() {
      State copy = new State();
      copy.values = values.clone();
      copy.intents = intents.clone();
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
    works.forEach(_ -> start.attempts.add(new Attempt()));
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
            && (state.intents[key] == NONE || !has(writes ? Cure.WRITES_WAIT : Cure.READS_WAIT))) {
          State next = state.copy();
          next.plain.add(new Plain(key, writes, writes ? 0 : state.values[key], state.ended()));
          next.values[key] = writes ? hash(state.values[key]) : state.values[key];
          if (writes && !has(Cure.WRITE_KEEPS_FOREIGN_INTENT)) {
            next.intents[foreign(key)] = NONE;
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
      if (now.phase != Phase.READING && !has(Cure.EFFECTS_FOLLOW_THE_INTENTS)) {
        writeAtOnce();
        return;
      }
      switch (now.phase) {
        case READING -> read();
        case SETTING_INTENTS -> validateAndCommit();
        case COMMITTING -> add("the executor stops waiting for its commit", this::loseAnswer);
        case ASKING -> add("the executor asks for the record", this::findOut);
        case COMMITTED -> add("the executor replies", next -> next.phase = Phase.SUCCEEDED);
        case SUCCEEDED -> scan();
        default -> {}
      }
      if (now.phase == Phase.COMMITTING && !has(Cure.REPLY_FOLLOWS_THE_COMMIT)) {
        add("the executor replies", next -> next.phase = Phase.SUCCEEDED);
      }
      for (int key : keys(work.intentKeys())) {
        setIntent(key);
        end(key);
      }
      if (now.isCommitInFlight) {
        add("the commit arrives, and its answer does not", this::enter);
      }
      if (now.isCommitInFlight && now.phase == Phase.COMMITTING) {
        add("the commit is answered", this::enterAndAnswer);
      }
      if (now.isEntered || Arrays.stream(state.intents).anyMatch(intent -> intent == id)) {
        add("a resolver asks for the record", this::decide);
      }
      if (now.intentKeys != 0 && !has(Cure.RESOLVER_STAYS_IN_ITS_SCOPE)) {
        add("a resolver of the other scope finds no entry", next -> next.isRemoved = true);
      }
      int needed = bits(work.intentKeys());
      if (now.isEntered
          && (has(Cure.RECORD_OUTLASTS_ITS_INTENTS) ? now.applied == needed : now.applied != 0)) {
        add("the record is removed", next -> next.isEntered = false);
      }
    }

    /** Requests wait at a row of the write until all its rows have arrived or are replaced. */
    private void writeAtOnce() {
      boolean isOver = true;
      State completed = state.copy();
      for (int key : keys(work.changed)) {
        completed.intents[key] = state.intents[key] == id ? NONE : state.intents[key];
        if (state.values[key] == now.seen[key]) {
          isOver = false;
          State next = state.copy();
          next.values[key] = changed(key);
          next.intents[key] = id;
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

    /** A scan does not wait at intents. It changes nothing, so only a stale one is a step. */
    private void scan() {
      if (now.applied != bits(work.intentKeys()) && has(Cure.SCAN_AWAITS_THE_EFFECTS)) {
        return;
      }
      for (int key : keys(work.changed)) {
        if (state.intents[key] == id) {
          State next = state.copy();
          next.hasMissedOwnWrite = true;
          add(next, "its client scans", key);
        }
      }
    }

    private void read() {
      int key = keys(work.used())[now.reads];
      if (state.intents[key] == NONE) {
        Consumer<Attempt> read =
            next -> {
              next.follows = now.reads == 0 ? state.ended() : now.follows;
              next.seen[key] = state.values[key];
              if (now.reads == 0
                  && (work.intentKeys().isEmpty() || !has(Cure.EFFECTS_SPARE_FOREIGN_WRITES))) {
                next.atStart = state.values;
              }
              if (++next.reads == work.used().length()) {
                next.phase = Phase.SETTING_INTENTS;
                next.intentsInFlight = bits(work.intentKeys());
              }
            };
        add(next(read), "reads", key);
      }
    }

    private void setIntent(int key) {
      if ((now.intentsInFlight & 1 << key) != 0
          && (state.values[key] == now.seen[key] || !has(Cure.INTENT_NEEDS_ITS_VERSION))
          && (state.intents[key] == NONE || !has(Cure.INTENT_SPARES_OTHER_INTENTS))) {
        State next =
            next(attempt -> {
              attempt.intentsInFlight &= ~(1 << key);
              attempt.intentKeys |= 1 << key;
            });
        next.intents[key] = id;
        if (!has(Cure.SCOPE_HAS_ITS_OWN_INTENT)) {
          next.intents[foreign(key)] = NONE;
        }
        add(next, "sets the intent of", key);
      }
    }

    /** An intent or a validation that fails is one for which the executor stops waiting. */
    private void validateAndCommit() {
      add("the executor gives up", next -> abort(next, Phase.DID_NOTHING));
      boolean hasIntents = now.intentKeys == bits(work.intentKeys());
      for (int key : keys(work.read)) {
        if ((hasIntents || !has(Cure.VALIDATION_FOLLOWS_INTENTS))
            && (state.values[key] == now.seen[key] || !has(Cure.VALIDATION))
            && (state.intents[key] == NONE || !has(Cure.VALIDATION_FAILS_AT_AN_INTENT))) {
          add(next(attempt -> attempt.validated |= 1 << key), "validates", key);
        }
      }
      boolean isValid = now.validated == bits(work.read);
      if (work.intentKeys().isEmpty()) {
        if (isValid || hasOldRows() || !has(Cure.SNAPSHOT_NEEDS_OLD_ROWS)) {
          add("the reader replies", next -> next.phase = Phase.SUCCEEDED);
        }
      } else if (isValid && (hasIntents || !has(Cure.COMMIT_FOLLOWS_THE_INTENTS))) {
        add(
            "the executor sends its commit",
            next -> {
              next.phase = Phase.COMMITTING;
              next.isCommitInFlight = true;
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
      attempt.isCommitInFlight = false;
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
      if (has(Cure.EXECUTOR_ASKS_THE_TABLE)) {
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
      boolean ends = state.intents[key] == id || !has(Cure.END_NEEDS_ITS_INTENT);
      if (now.isApplied) {
        State next = next(attempt -> attempt.applied |= 1 << key);
        if (ends) {
          next.intents[key] = NONE;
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
        next.intents[key] = NONE;
        add(next, "removes the intent of", key);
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
   * Whether one server can continue after some requests so that it gives all replies. If no key has
   * an intent, it must also end with their values.
   */
  private boolean hasOrder(State state, int done, long[] values) {
    boolean isOpen = Arrays.stream(state.intents).anyMatch(intent -> intent != NONE);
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
    long hash = hash(hash(state.values), Arrays.hashCode(state.intents));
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
