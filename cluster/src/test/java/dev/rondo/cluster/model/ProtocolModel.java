package dev.rondo.cluster.model;

import static dev.rondo.cluster.model.KeyState.AGREES;
import static dev.rondo.cluster.model.KeyState.BALLOTS_PER_TERM;
import static dev.rondo.cluster.model.KeyState.FETCHED;
import static dev.rondo.cluster.model.KeyState.HAS_FOREIGN;
import static dev.rondo.cluster.model.KeyState.HEARD;
import static dev.rondo.cluster.model.KeyState.IMPORTED;
import static dev.rondo.cluster.model.KeyState.IMPORTS;
import static dev.rondo.cluster.model.KeyState.LEASEHOLDER;
import static dev.rondo.cluster.model.KeyState.NEW_RING;
import static dev.rondo.cluster.model.KeyState.OLD_RING;
import static dev.rondo.cluster.model.KeyState.READ;
import static dev.rondo.cluster.model.KeyState.RECOVERING;

import dev.rondo.cluster.model.KeyState.Node;
import dev.rondo.cluster.model.KeyState.Phase;
import dev.rondo.cluster.model.KeyState.Read;
import dev.rondo.cluster.model.KeyState.Version;
import dev.rondo.cluster.model.Search.Steps;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The leased writes of one key, by the rules of {@code cluster/WRITES.md}.
 *
 * <p>The network keeps every version, and may merge it into any replica at any time. That stands
 * for late messages, hints, read repair, anti-entropy and former replicas. A step that is never
 * taken is a lost message, and a write that is never acknowledged has failed. Leases have no times:
 * a term ends before the next one begins.
 *
 * <p>The replicas are those of one scope. All that they see of another scope is its writes, which
 * have another actor. So a row has such a write beside its ballot: see {@link Feature#REGION}.
 *
 * @param replicas in each ring
 * @param writes at most 7; write-backs count
 * @param without the rule that is removed; null for none
 */
record ProtocolModel(
    int replicas, int terms, int writes, Set<Feature> features, @Nullable Rule without)
    implements Search.Model<KeyState> {
  /** What may happen besides terms, writes, restarts and the leaseholder's reads. */
  enum Feature {
    /** Nodes without the lease read; if the slot moves, only while it is copied. */
    READERS,
    READERS_IN_SWITCH,
    /** The first value expires, unless a write renews it before. */
    EXPIRY,
    /** One node loses its row, once. Not together with a move. */
    POWER,
    /** The leaseholder may find the slot clean. Its replies about rows must also be final. */
    CLEAN,
    /**
     * The scope is a region. A write of the cluster's scope reaches any replica at any time, and
     * causes no write-back. Once it is acknowledged at EACH_QUORUM, all requests must see it. Not
     * together with a move.
     */
    REGION,
    /** A further node replaces node 0. */
    MOVE
  }

  private boolean obeys(Rule rule) {
    return rule != without;
  }

  private boolean has(Feature feature) {
    return features.contains(feature);
  }

  private boolean isMajority(int count) {
    return count > replicas / 2;
  }

  private static boolean counts(KeyState state, Node node) {
    return node.is(state.ring()) && !node.is(RECOVERING);
  }

  private static boolean receives(KeyState state, Node node) {
    return node.is(state.ring()) || state.hasBothRings();
  }

  @Override
  public KeyState start() {
    KeyState state = new KeyState(replicas + (has(Feature.MOVE) ? 1 : 0));
    for (int i = 0; i < state.nodes.length; i++) {
      state.nodes[i] = new Node();
      state.nodes[i].flags =
          (i < replicas ? OLD_RING : 0) | (has(Feature.MOVE) && i > 0 ? NEW_RING : 0);
    }
    return state;
  }

  @Override
  public @Nullable String violation(KeyState state) {
    return state.hasWrongReply ? "this reply is not linearizable, or not final" : null;
  }

  @Override
  public long fingerprint(KeyState state) {
    return state.fingerprint();
  }

  @Override
  public void steps(KeyState state, Steps<KeyState> steps) {
    for (int i = 0; i < state.nodes.length; i++) {
      if (state.nodes[i].is(LEASEHOLDER)) {
        leaseholderSteps(state, i, steps);
      } else if (!obeys(Rule.WRITES_WAIT_FOR_LEASE) && state.versions.size() < writes) {
        steps.add(write(state, i, true), "node %d writes without the lease", i);
      }
      leaseSteps(state, i, steps);
      replicaSteps(state, i, steps);
      faultSteps(state, i, steps);
      if (has(Feature.REGION)) {
        foreignSteps(state, i, steps);
      }
      if (hasReaders(state) && mayAnswerReader(state, state.nodes[i])) {
        steps.add(answerReader(state, i), "node %d gives a reader %s", i, state.nodes[i].row);
      }
    }
    if (has(Feature.EXPIRY) && !state.isPastExpiry && !state.versions.isEmpty()) {
      KeyState next = state.copy();
      next.isPastExpiry = true;
      steps.add(next, "the expiry of v1 passes");
    }
    if (has(Feature.REGION) && mayAcknowledgeForeign(state)) {
      KeyState next = state.copy();
      next.isForeignAcknowledged = true;
      endImport(next);
      steps.add(next, "the write of another scope is acknowledged");
    }
    if (has(Feature.MOVE) && mayChangePhase(state)) {
      KeyState next = nextPhase(state);
      steps.add(next, "the phase %s begins", next.phase);
    }
  }

  // Terms

  private void leaseSteps(KeyState state, int i, Steps<KeyState> steps) {
    if (!counts(state, state.nodes[i])) {
      return;
    }
    for (int term = state.nodes[i].promise + 1; term <= state.term; term++) {
      KeyState next = state.copy();
      grant(next, next.nodes[i], term);
      steps.add(next, "node %d grants term %d late", i, term);
    }
    if (state.term == terms || state.phase == Phase.SWITCH) {
      return;
    }
    int able = 0;
    for (int j = 0; j < state.nodes.length; j++) {
      able |= counts(state, state.nodes[j]) ? 1 << j : 0;
    }
    for (int granters = able; granters > 0; granters = (granters - 1) & able) {
      if ((granters >> i & 1) != 0 && Integer.bitCount(granters) == replicas / 2 + 1) {
        steps.add(beginTerm(state, i, granters), "node %d begins term %d", i, state.term + 1);
      }
    }
  }

  private KeyState beginTerm(KeyState state, int leaseholder, int granters) {
    KeyState next = state.copy();
    endTerm(next);
    next.term++;
    for (int i = 0; i < next.nodes.length; i++) {
      if ((granters >> i & 1) != 0) {
        grant(next, next.nodes[i], next.term);
      }
    }
    next.nodes[leaseholder].flags |= LEASEHOLDER | HEARD;
    if (!obeys(Rule.READ_FIRST)) {
      next.setAll(HEARD);
    }
    return next;
  }

  private static void endTerm(KeyState state) {
    state.clearAll(LEASEHOLDER | HEARD | AGREES);
    state.isClean = false;
  }

  /** A node that grants a later term no longer counts its own copy of its open write. */
  private void grant(KeyState state, Node granter, int term) {
    granter.promise = term;
    granter.confirmed &= ~granter.open.bit();
    if (obeys(Rule.PROMISE) && obeys(Rule.RESTART_KEEPS_PROMISE)) {
      closeHopelessWrites(state);
    }
  }

  /** This only saves states. */
  private void closeHopelessWrites(KeyState state) {
    for (Node writer : state.nodes) {
      int possible = fallbackNodes();
      for (Node node : state.nodes) {
        possible += hasConfirmed(node, writer.open) || node.promise <= writer.open.term() ? 1 : 0;
      }
      if (!isMajority(possible)) {
        close(state, writer);
      }
    }
  }

  // The leaseholder

  private void leaseholderSteps(KeyState state, int h, Steps<KeyState> steps) {
    Node leaseholder = state.nodes[h];
    boolean isOfTerm = leaseholder.row.term() >= state.term || state.isClean;
    boolean hasRead = isOfTerm || isMajority(state.count(HEARD | state.ring()));
    for (int i = 0; i < state.nodes.length; i++) {
      Node node = state.nodes[i];
      boolean hasGranted = node.promise == state.term || !obeys(Rule.READ_ONLY_GRANTERS);
      if (i != h && counts(state, node) && hasGranted && (!hasRead || !obeys(Rule.WRITE_BACK))) {
        steps.add(learn(state, h, i), "node %d gives the holder %s", i, node.row);
      }
      if (has(Feature.CLEAN)
          && !isOfTerm
          && !state.hasBothRings()
          && counts(state, node)
          && hasGranted
          && node.row.equals(leaseholder.row)
          && node.is(HAS_FOREIGN) == leaseholder.is(HAS_FOREIGN)) {
        steps.add(reportEqual(state, i), "node %d has the holder's root", i);
      }
    }
    if (hasRead && mayShow(state, leaseholder, isOfTerm)) {
      KeyState next = state.copy();
      next.reply(state.present(leaseholder.value), state.shown);
      next.hasWrongReply |= state.missesForeign(leaseholder);
      next.hasWrongReply |= state.isClean && mayBeReplaced(state, leaseholder.row);
      steps.add(next, "node %d replies from its own copy, %s", h, leaseholder.row);
    }
    if (hasRead && state.versions.size() < writes) {
      int number = state.versions.size() + 1;
      steps.add(write(state, h, true), "node %d changes %s to v%d", h, leaseholder.row, number);
      if (!isOfTerm && leaseholder.row.number() > 0 && obeys(Rule.WRITE_BACK)) {
        steps.add(
            write(state, h, false), "node %d writes %s back as v%d", h, leaseholder.row, number);
      }
    }
  }

  /**
   * The first report follows the members' answers that they have no hints of this key. Those of
   * other keys do not matter, and the leaseholder need not have read a majority.
   */
  private KeyState reportEqual(KeyState state, int i) {
    KeyState next = state.copy();
    if (state.count(AGREES) == 0 && obeys(Rule.CLEAN_NEEDS_NO_HINTS)) {
      loseVersionsThatNoReplicaCovers(next);
      for (Node node : next.nodes) {
        if (!node.is(next.ring()) && !obeys(Rule.CLEAN_ASKS_DECOMMISSIONED_NODES)) {
          next.gone &= ~node.row.bit(); // it may have a hint of its row
        }
      }
    }
    next.nodes[i].flags |= AGREES;
    int equal = next.count(AGREES);
    next.isClean = obeys(Rule.CLEAN_NEEDS_ALL_REPLICAS) ? equal == replicas : isMajority(equal);
    return next;
  }

  private static boolean mayBeReplaced(KeyState state, Version shown) {
    return state.versions.stream()
        .anyMatch(other -> other.ballot() > shown.ballot() && (state.gone & other.bit()) == 0);
  }

  private boolean mayShow(KeyState state, Node leaseholder, boolean isOfTerm) {
    if (leaseholder.row.number() == 0
        || (state.isExpired(leaseholder.value) && !obeys(Rule.WRITE_BACK_EXPIRED))) {
      return true;
    } else if (!obeys(Rule.WRITE_BACK)) {
      return isMajority(state.count(AGREES | state.ring()));
    }
    return isOfTerm
        && (!leaseholder.open.equals(leaseholder.row) || !obeys(Rule.SHOW_ONLY_CONFIRMED));
  }

  /** An up-to-date slot is the case in which these merges change nothing. */
  private KeyState learn(KeyState state, int h, int i) {
    KeyState next = state.copy();
    Node leaseholder = next.nodes[h];
    Node node = next.nodes[i];
    mergeRow(next, leaseholder, node);
    node.flags |= HEARD;
    if (isMajority(next.count(HEARD | next.ring()))) {
      next.setAll(HEARD);
    }
    if (!obeys(Rule.WRITE_BACK) && leaseholder.row.equals(node.row)) {
      leaseholder.flags |= AGREES;
      node.flags |= AGREES;
    }
    return next;
  }

  /** The writer stores its version first. */
  private KeyState write(KeyState state, int w, boolean changes) {
    KeyState next = state.copy();
    Node writer = next.nodes[w];
    int number = state.versions.size() + 1;
    int ballot = state.term * BALLOTS_PER_TERM + number;
    int change = !changes ? 0 : number == 1 ? KeyState.FIRST : 1 << number;
    int base = obeys(Rule.DELTA_NEEDS_ITS_BALLOT) ? 0 : writer.row.ballot();
    boolean hasForeign = !obeys(Rule.SCOPE_HAS_ITS_OWN_ACTOR) && writer.is(HAS_FOREIGN);
    Version version =
        new Version(number, ballot, state.present(writer.value) | change, base, hasForeign);
    next.add(version);
    next.hasWrongReply |= state.missesForeign(writer);
    close(next, writer);
    merge(next, writer, version, version.value());
    writer.open = version;
    writer.shownBeforeOpen = changes ? 0 : state.shown;
    writer.confirmed |= version.bit();
    return next;
  }

  private static void close(KeyState state, Node writer) {
    for (Node node : state.nodes) {
      node.confirmed &= ~writer.open.bit();
    }
    writer.open = Version.NONE;
    writer.shownBeforeOpen = 0;
  }

  // Replicas

  private void replicaSteps(KeyState state, int i, Steps<KeyState> steps) {
    Node node = state.nodes[i];
    if (!receives(state, node)) {
      return;
    }
    for (Version version : state.versions) {
      boolean isNew = version.ballot() > node.row.ballot() || !obeys(Rule.ONE_NAME);
      if (isNew && (state.gone & version.bit()) == 0) {
        KeyState next = state.copy();
        merge(next, next.nodes[i], version, version.value());
        steps.add(next, "node %d gets %s by a hint or a repair", i, version);
      }
    }
    for (int w = 0; w < state.nodes.length; w++) {
      Version open = state.nodes[w].open;
      boolean isAllowed = node.promise <= open.term() || !obeys(Rule.PROMISE);
      if (open.number() > 0
          && isAllowed
          && !node.is(RECOVERING)
          && (w != i || fallbackNodes() > 0)) {
        steps.add(confirm(state, w, i), "node %d confirms %s", i, open);
      }
    }
    if (node.is(RECOVERING) || (state.phase == Phase.MOVING && !node.is(OLD_RING))) {
      for (int from = 0; from < state.nodes.length; from++) {
        if (state.nodes[from].is(OLD_RING) && !state.nodes[from].is(FETCHED)) {
          steps.add(fetch(state, i, from), "node %d fetches the row of node %d", i, from);
        }
      }
    }
  }

  private void mergeRow(KeyState state, Node node, Node from) {
    merge(state, node, from.row, from.value);
    node.flags |= from.flags & HAS_FOREIGN;
  }

  private void merge(KeyState state, Node node, Version version, int value) {
    int both = node.value | value;
    if (version.ballot() > node.row.ballot()) {
      node.row = version;
      node.value = value;
      if (!obeys(Rule.SCOPE_HAS_ITS_OWN_ACTOR)) {
        node.flags = (node.flags & ~HAS_FOREIGN) | (version.hasForeign() ? HAS_FOREIGN : 0);
      }
      if (node.is(LEASEHOLDER)) {
        state.clearAll(AGREES);
      }
    }
    if (!obeys(Rule.ONE_NAME)) {
      node.value = both;
    }
  }

  private KeyState confirm(KeyState state, int w, int i) {
    KeyState next = state.copy();
    Node writer = next.nodes[w];
    Node node = next.nodes[i];
    Version version = writer.open;
    boolean isLooseDelta = version.baseBallot() > 0 && node.row.ballot() > version.baseBallot();
    int value = isLooseDelta ? node.value | (version.value() & version.bit()) : version.value();
    merge(next, node, version, value);
    node.confirmed |= version.bit();
    boolean needsNewRing = next.hasBothRings() && obeys(Rule.WRITES_NEED_BOTH_RINGS);
    if (isConfirmed(next, version, next.ring())
        && (!needsNewRing || isConfirmed(next, version, NEW_RING))) {
      next.reply(version.value(), writer.shownBeforeOpen);
      close(next, writer);
      if (!obeys(Rule.WRITE_BACK) && writer.is(LEASEHOLDER) && writer.row.equals(version)) {
        next.setAll(AGREES);
      }
    }
    return next;
  }

  private boolean isConfirmed(KeyState state, Version version, int ring) {
    int count = fallbackNodes();
    for (Node node : state.nodes) {
      count += node.is(ring) && hasConfirmed(node, version) ? 1 : 0;
    }
    return isMajority(count);
  }

  private static boolean hasConfirmed(Node node, Version version) {
    return (node.confirmed & version.bit()) != 0;
  }

  private int fallbackNodes() {
    return obeys(Rule.FALLBACK_NODES_DO_NOT_COUNT) ? 0 : 1;
  }

  /** A recovering node, or a new replica, merges the rows of all others, one at a time. */
  private KeyState fetch(KeyState state, int i, int from) {
    KeyState next = state.copy();
    mergeRow(next, next.nodes[i], next.nodes[from]);
    next.nodes[from].flags |= FETCHED;
    int needed = obeys(Rule.RECOVERY_MERGES_ALL_REGIONS) ? replicas : replicas - 1;
    if (next.nodes[i].is(RECOVERING) && next.count(FETCHED) == needed) {
      next.clearAll(FETCHED | RECOVERING);
    }
    return next;
  }

  // The write of another scope

  private void foreignSteps(KeyState state, int i, Steps<KeyState> steps) {
    Node node = state.nodes[i];
    if (!node.is(HAS_FOREIGN)) {
      KeyState next = state.copy();
      next.nodes[i].flags |= HAS_FOREIGN;
      steps.add(next, "node %d merges the write of another scope", i);
    } else if (node.is(LEASEHOLDER)
        && state.importTerm < state.term
        && !state.isForeignAcknowledged) {
      // it is based on no row, so the leaseholder does not read first
      KeyState next = state.copy();
      endImport(next);
      next.importTerm = state.term;
      next.nodes[i].flags |= IMPORTS | IMPORTED;
      steps.add(next, "node %d imports it", i);
    } else if (state.importTerm > 0
        && counts(state, node)
        && (node.promise <= state.importTerm || !obeys(Rule.IMPORT_NEEDS_THE_LEASE))) {
      KeyState next = state.copy();
      next.nodes[i].flags |= IMPORTED;
      steps.add(next, "node %d confirms the import", i);
    }
  }

  private boolean mayAcknowledgeForeign(KeyState state) {
    int confirmed = state.count(IMPORTED);
    boolean isImported =
        obeys(Rule.IMPORT_NEEDS_A_MAJORITY) ? isMajority(confirmed) : confirmed > 0;
    return obeys(Rule.EACH_QUORUM_IS_IMPORTED) ? isImported : isMajority(state.count(HAS_FOREIGN));
  }

  private static void endImport(KeyState state) {
    state.importTerm = 0;
    state.clearAll(IMPORTS | IMPORTED);
  }

  // Other readers

  private boolean hasReaders(KeyState state) {
    return state.phase == Phase.SWITCH
        ? has(Feature.READERS_IN_SWITCH)
        : has(Feature.READERS) && (!has(Feature.MOVE) || state.phase == Phase.MOVING);
  }

  private boolean mayAnswerReader(KeyState state, Node node) {
    if (node.is(READ)
        || (state.read != null && !state.read.row().equals(node.row))
        || (state.read != null && state.read.missesForeign() && node.is(HAS_FOREIGN))
        || !(counts(state, node) || state.phase == Phase.SWITCH)) {
      return false;
    } else if (node.row.number() == 0 || state.phase == Phase.SWITCH) {
      return true;
    }
    return (state.phase != Phase.MOVING || !obeys(Rule.NO_TERM_WHILE_MOVING))
        && (node.row.term() >= node.promise || !obeys(Rule.READERS_CHECK_TERM));
  }

  private KeyState answerReader(KeyState state, int i) {
    KeyState next = state.copy();
    Node node = next.nodes[i];
    Read read =
        state.read != null
            ? state.read
            : new Read(node.row, node.value, state.shown, state.missesForeign(node));
    next.read = read;
    node.flags |= READ;
    if (hasEnoughAnswers(next)) {
      boolean needsLive = obeys(Rule.READERS_NEED_LIVE_VERSION) && next.phase != Phase.SWITCH;
      if (!needsLive || !next.isExpired(read.value())) {
        next.reply(next.present(read.value()), read.shownBefore());
        next.hasWrongReply |= read.missesForeign();
      }
      endRead(next);
    }
    return next;
  }

  private boolean hasEnoughAnswers(KeyState state) {
    if (state.phase != Phase.SWITCH) {
      return isMajority(state.count(READ | state.ring()));
    }
    return obeys(Rule.ALL_REPLICAS_IN_SWITCH)
        ? state.count(READ) == state.nodes.length
        : isMajority(state.count(READ | OLD_RING)) && isMajority(state.count(READ | NEW_RING));
  }

  private static void endRead(KeyState state) {
    state.clearAll(READ);
    state.read = null;
  }

  // Faults and moves

  private void faultSteps(KeyState state, int i, Steps<KeyState> steps) {
    Node node = state.nodes[i];
    if (node.is(LEASEHOLDER) || node.open.number() > 0 || !obeys(Rule.RESTART_KEEPS_PROMISE)) {
      steps.add(restart(state, i), "node %d restarts", i);
    }
    if (has(Feature.POWER) && !state.hasLostPower) {
      steps.add(losePower(state, i), "node %d loses power, and %s", i, node.row);
    }
  }

  /** A restart outlasts a lease: a term that has no majority without this node's grant ends. */
  private KeyState restart(KeyState state, int i) {
    KeyState next = state.copy();
    Node node = next.nodes[i];
    if (!obeys(Rule.RESTART_KEEPS_PROMISE)) {
      node.promise = 0;
    }
    int grants = 0;
    for (Node each : next.nodes) {
      grants += each.promise == next.term ? 1 : 0;
    }
    if (node.is(LEASEHOLDER) || !isMajority(grants)) {
      endTerm(next);
    }
    if (node.is(IMPORTS)) {
      endImport(next);
    }
    close(next, node);
    return next;
  }

  /** Losing the whole row is the worst case, because any version may arrive again. */
  private KeyState losePower(KeyState state, int i) {
    KeyState next = restart(state, i);
    Node node = next.nodes[i];
    next.hasLostPower = true;
    node.row = Version.NONE;
    node.value = 0;
    node.flags &= ~HAS_FOREIGN;
    node.flags |= obeys(Rule.RECOVERY) ? RECOVERING | FETCHED : 0;
    if (obeys(Rule.RECOVERY_OUTLASTS_MESSAGES)) {
      loseVersionsThatNoReplicaCovers(next);
    }
    return next;
  }

  private static void loseVersionsThatNoReplicaCovers(KeyState state) {
    int highest = 0;
    for (Node each : state.nodes) {
      highest = Math.max(highest, each.is(state.ring()) ? each.row.ballot() : 0);
    }
    for (Version version : state.versions) {
      if (version.ballot() > highest) {
        state.gone |= version.bit();
      }
    }
  }

  private boolean mayChangePhase(KeyState state) {
    return state.phase == Phase.MOVING
        ? state.count(FETCHED) == replicas
        : state.phase != Phase.MOVED;
  }

  /**
   * A new phase voids a read. SWITCH has no leaseholder, and lasts until open writes have ended.
   */
  private static KeyState nextPhase(KeyState state) {
    KeyState next = state.copy();
    next.phase = state.phase.next();
    next.clearAll(FETCHED);
    endRead(next);
    if (next.phase == Phase.SWITCH) {
      endTerm(next);
    } else if (next.phase == Phase.MOVED) {
      for (Node node : next.nodes) {
        close(next, node);
        node.promise = next.term;
      }
    }
    return next;
  }
}
