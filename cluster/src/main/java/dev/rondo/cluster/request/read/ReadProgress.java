package dev.rondo.cluster.request.read;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.StateMachine;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.transport.Message.ReadKind;
import dev.rondo.cluster.request.quorum.Quorum;
import dev.rondo.cluster.request.quorum.Requirement;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.version.RowVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides the steps of a {@link ReadOperation}. One replica is asked for the contents, the others
 * for versions. If they agree, that is the result. Otherwise the newer contents are fetched and
 * merged, and the replicas that are stale receive the merged entry before the client gets the
 * reply. So the next quorum read never returns an older value (Dynamo paper, section 4.5; read
 * repair). The {@link TermCheck} must allow each result.
 *
 * <p>A large collection of this node is not held in memory while others are asked. Its version is
 * compared, and if all agree it is read again, and returned if it has not changed. While it is
 * being written, versions differ for the moment in which a delta is in flight. Then a {@link
 * LargeRead} finishes the operation. If the collection is too small for ranges, the operation is
 * retried a little later, before whole entries are fetched.
 *
 * <p>If a reply takes longer than usual for its node, or does not come, one more replica is asked,
 * within the budgets for that.
 */
final class ReadProgress extends StateMachine<ReadProgress.Actions> {
  enum Phase {
    /** Too few replicas have answered. */
    ASKING,
    FETCHING,
    REPAIRING,
    READING_HERE,
    READING_LARGE,
    /** The client has a result with which late answers can be compared. */
    COMPARING,
    ENDED
  }

  interface Facts {
    /** Whether the version may be the result; see {@link TermCheck#allows}. */
    boolean allows(@Nullable Entry version);

    /** Whether a loaded entry is exchanged in ranges. */
    boolean isLarge(Entry stored);

    boolean mayRetry();
  }

  /**
   * What the driver does. The four steps (fetch, repair, readHere and readLarge) call {@link
   * #stepFailed} if they fail.
   */
  interface Actions {
    /**
     * Asks a replica. The outcome arrives at {@link #answered} or {@link #failed}, and a slow reply
     * first causes {@link #askAnother}.
     */
    void ask(NodeId node, ReadKind kind);

    /** Fetches contents. Calls {@link #fetched} for each node, and then {@link #resolve}. */
    void fetch(List<NodeId> nodes, ReadKind kind);

    /**
     * Repairs stale replicas. Calls {@link #succeed} once the term check has confirmed the entry.
     */
    void repair(List<NodeId> stale, Entry merged);

    /** Reads this node's copy again, and passes it to {@link #foundHere}. */
    void readHere();

    /** Runs a {@link LargeRead}, and passes its result to {@link #succeed}. */
    void readLarge(Map<NodeId, RowVersion> others);

    /** See {@link LateAnswers}. */
    void compare(NodeId late, @Nullable Entry stored, List<NodeId> heard, @Nullable Entry result);

    // Exactly one of the following ends the operation.

    void reply(@Nullable Entry result);

    void retry();

    void askLeaseholder();

    void fail(int missingAnswers);
  }

  /**
   * The answer of a replica.
   *
   * @param isHere whether the contents are on this node, and too large to be held in memory
   */
  private record Answer(@Nullable Entry stored, boolean isHere) {
    static Answer of(@Nullable Entry stored) {
      return stored != null && stored.isTemporary()
          ? new Answer(stored.unloaded(), true)
          : new Answer(stored, false);
    }

    boolean isLoaded() {
      return stored == null || stored.isLoaded();
    }

    RowVersion version() {
      return Entry.versionOf(stored);
    }
  }

  private final ClusterState state;
  private final Facts facts;
  private final boolean wantsElements;
  private final ReadKind contents;

  /** Whether the result for a large collection is its version, because this node has no copy. */
  private final boolean takesOffer;

  private final Quorum quorum;

  /** The replicas that are asked if others fail or are slow, the best one first. */
  private final List<NodeId> spares = new ArrayList<>();

  /** The last answer of each replica. */
  private final Map<NodeId, Answer> answers = new TreeMap<>();

  private Phase phase = Phase.ASKING;
  private int outstanding;

  /** Whether a copy is exchanged in ranges. */
  private boolean isLarge;

  private @Nullable Entry result;

  ReadProgress(ClusterState state, Reads.Request request, Requirement requirement, Facts facts) {
    this.state = state;
    this.facts = facts;
    this.wantsElements = request.needsElements();
    boolean isReplica = state.replicas(request.slot()).contains(state.self());
    this.contents = request.contents(isReplica);
    this.takesOffer = !request.needsLarge() && !isReplica;
    this.quorum = new Quorum(requirement);
  }

  Phase phase() {
    return phase;
  }

  /**
   * @param candidates live replicas, the best one first
   */
  void started(List<NodeId> candidates) {
    Quorum planned = quorum.copy();
    for (NodeId node : candidates) {
      if (!planned.isReached() && planned.answered(node, state)) {
        ask(node, wantsElements && outstanding == 0 ? contents : ReadKind.VERSION);
      } else {
        spares.add(node);
      }
    }
    decide();
  }

  /**
   * Asks a spare replica because another is slow or has failed.
   *
   * @param budget takes one request from the budget, and returns false if the budget is used up
   */
  void askAnother(ReadKind kind, BooleanSupplier budget) {
    if (phase == Phase.ASKING && !spares.isEmpty() && budget.getAsBoolean()) {
      ask(spares.removeFirst(), kind);
    }
  }

  private void ask(NodeId node, ReadKind kind) {
    outstanding++;
    act(driver -> driver.ask(node, kind));
  }

  void failed(ReadKind kind, BooleanSupplier budget) {
    outstanding--;
    askAnother(kind, budget);
    decide();
  }

  void answered(NodeId node, ReadKind kind, @Nullable Entry stored) {
    outstanding--;
    isLarge = isLargeWith(stored, kind);
    if (phase == Phase.ASKING) {
      answers.put(node, Answer.of(stored));
      quorum.answered(node, state);
      decide();
    } else if (phase == Phase.COMPARING) {
      List<NodeId> heard = List.copyOf(answers.keySet());
      Entry known = result;
      act(driver -> driver.compare(node, stored, heard, known));
    }
  }

  /** Whether this answer, or an earlier one, shows that a copy is exchanged in ranges. */
  boolean isLargeWith(@Nullable Entry stored, ReadKind asked) {
    return isLarge
        || (stored != null
            && contents == ReadKind.FULL_OR_OFFER
            && (stored.isLoaded() ? facts.isLarge(stored) : asked == contents));
  }

  private void decide() {
    if (phase == Phase.ASKING && quorum.isReached()) {
      resolve();
    } else if (phase == Phase.ASKING && outstanding == 0) {
      fail(quorum.missing());
    }
  }

  void fetched(NodeId node, @Nullable Entry stored) {
    isLarge = isLargeWith(stored, contents);
    answers.put(node, Answer.of(stored));
  }

  /** Enough replicas have answered: chooses the result, or the step towards it. */
  void resolve() {
    if (isLarge && takesOffer) {
      takeOffer();
    } else if (allAgree()) {
      takeAgreed();
    } else if (isLarge) {
      readLarge();
    } else if (isHere() && facts.mayRetry()) {
      retry();
    } else {
      reconcile();
    }
  }

  /** Chooses the version that covers all others as the result, and retries if there is none. */
  private void takeOffer() {
    Entry offer =
        answers.values().stream()
            .filter(one -> those(other -> !one.version().covers(other.version())).isEmpty())
            .findFirst()
            .map(Answer::stored)
            .orElse(null);
    if (offer == null) {
      retry();
    } else if (facts.allows(offer)) {
      succeed(offer);
    } else {
      askLeaseholder();
    }
  }

  private void takeAgreed() {
    Entry loaded = mergeOfLoaded();
    Entry agreed = loaded != null ? loaded : anyAnswer();
    if (!facts.allows(agreed)) {
      askLeaseholder();
    } else if (isHere()) {
      phase = Phase.READING_HERE;
      act(Actions::readHere);
    } else {
      succeed(wantsElements ? loaded : agreed);
    }
  }

  /**
   * Fetches the contents of newer versions. Once it has them all, it repairs the stale replicas.
   */
  private void reconcile() {
    Entry merged = mergeOfLoaded();
    List<NodeId> unread =
        those(
            one -> !one.isLoaded() && (merged == null || !merged.version().covers(one.version())));
    if (merged == null || !unread.isEmpty()) {
      phase = Phase.FETCHING;
      act(driver -> driver.fetch(unread, contents));
    } else {
      phase = Phase.REPAIRING;
      List<NodeId> stale = those(one -> !one.version().equals(merged.version()));
      act(driver -> driver.repair(stale, merged));
    }
  }

  private void readLarge() {
    Map<NodeId, RowVersion> others = new TreeMap<>();
    answers.forEach((node, answer) -> others.put(node, answer.version()));
    others.remove(state.self());
    phase = Phase.READING_LARGE;
    act(driver -> driver.readLarge(others));
  }

  /** This node's entry is the result if it still has the version on which all agreed. */
  void foundHere(@Nullable Entry stored) {
    Entry agreed = anyAnswer();
    if (stored != null && agreed != null && stored.version().equals(agreed.version())) {
      end(driver -> driver.reply(stored));
    } else if (isLarge) {
      readLarge();
    } else {
      retry();
    }
  }

  /**
   * @param isUncertain whether the term check has refused the step's result
   */
  void stepFailed(boolean isUncertain) {
    if (isUncertain) {
      askLeaseholder();
    } else if (phase == Phase.READING_LARGE) {
      retry();
    } else {
      fail(1);
    }
  }

  void succeed(@Nullable Entry stored) {
    boolean isFirst = end(driver -> driver.reply(stored));
    if (isFirst && outstanding > 0 && !isLarge && (stored == null || stored.isLoaded())) {
      phase = Phase.COMPARING;
      result = stored;
    }
  }

  private void retry() {
    if (facts.mayRetry()) {
      end(Actions::retry);
    } else {
      fail(1);
    }
  }

  private void askLeaseholder() {
    end(Actions::askLeaseholder);
  }

  private void fail(int missingAnswers) {
    end(driver -> driver.fail(missingAnswers));
  }

  /** Returns false, and does nothing, if the operation has ended before. */
  private boolean end(Consumer<Actions> last) {
    if (phase == Phase.COMPARING || phase == Phase.ENDED) {
      return false;
    }
    phase = Phase.ENDED;
    act(last);
    return true;
  }

  /** Whether all versions are equal, and the contents are at hand if they are needed. */
  private boolean allAgree() {
    RowVersion version = null;
    boolean isSufficient = !wantsElements;
    for (Answer answer : answers.values()) {
      if (version != null && !version.equals(answer.version())) {
        return false;
      }
      version = answer.version();
      isSufficient |= answer.isLoaded() || answer.isHere();
    }
    return isSufficient;
  }

  private @Nullable Entry mergeOfLoaded() {
    Entry merged = null;
    for (Answer answer : answers.values()) {
      Entry stored = answer.stored();
      if (stored != null && stored.isLoaded()) {
        merged = merged == null ? stored : merged.merge(stored);
      }
    }
    return merged;
  }

  private boolean isHere() {
    return answers.values().stream().anyMatch(Answer::isHere);
  }

  private @Nullable Entry anyAnswer() {
    return answers.values().iterator().next().stored();
  }

  private List<NodeId> those(Predicate<Answer> condition) {
    return answers.entrySet().stream()
        .filter(each -> condition.test(each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }
}
