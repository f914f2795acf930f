package dev.rondo.cluster.ring;

import static dev.rondo.cluster.ring.ArcRing.NO_OWNER;

import dev.rondo.storage.bytes.SplitMix;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Moves pieces of arcs from nodes that own too many slots to nodes that own too few, and not more
 * than necessary. Joins, leaves and changes of weight differ only in which nodes these are.
 *
 * <p>The choice of pieces decides how replicas are distributed, because a new owner also becomes a
 * replica of the arcs before the piece. Of several candidates, the piece is moved that brings all
 * nodes closest to their targets at this point, on the straight way from what they held at the
 * start to their {@link FairShare}, and that moves the least data. Among equal ones, short runs of
 * slots are preferred: the node after a long run takes most of the owner's load when that fails. At
 * the end a few pieces are moved again as long as that helps a node that holds too much, or reduces
 * the data that move.
 *
 * <p>Candidates come from a random generator with a fixed seed, so equal inputs give equal rings.
 */
final class Rebalance {
  /** The approximate least number of arcs of a node: with more, replicas are easier to balance. */
  private static final int ARCS_PER_NODE = 64;

  /** How many candidates are compared for each move; fewer when there are many moves. */
  private static final int MAX_CANDIDATES = 64;

  private static final int MIN_CANDIDATES = 8;
  private static final int CANDIDATES_IN_ALL = 32_768;

  /** The weight of short runs against balance. */
  private static final double ROUGHNESS_COST = 0.1;

  /** The weight of moving less data against balance. */
  private static final double MOVEMENT_COST = 0.7;

  /** If a node holds more than this share of its target, and a slot, pieces are moved again. */
  private static final double TOLERANCE = 1.015;

  /** If more than this share of the minimum moves, and a slot, pieces are moved again. */
  private static final double MOVEMENT_TOLERANCE = 1.03;

  private static final int MAX_TRIES = 1_000;
  private static final int PIECES_PER_TRY = 3;

  /** The number of visited arcs after which no more candidates are compared for a move. */
  private static final long MAX_STEPS_PER_PIECE = 200_000;

  /** The number of visited arcs after which the ring is accepted as it is. */
  private static final long MAX_STEPS_OF_TRIES = 15_000_000;

  private final ArcRing ring;
  private final int[] surplus;
  private final int unowned;
  private final double[] fair;
  private final int[] heldFirst;
  private final int total;
  private final int candidates;
  private final int gainedFirst;
  private final double gainedAtLeast;
  private int left;
  private List<Move> moves = new ArrayList<>();
  private long random;

  /** Reused by {@link #arcsToTakeFrom}, which runs for each move. */
  private final int[] arcs = new int[Slots.COUNT];

  private Rebalance(List<RingNode> nodes, int replicas, int[] owners, int[][] holders, long seed) {
    unowned = nodes.size();
    int[] owned = new int[nodes.size() + 1];
    for (int owner : owners) {
      owned[owner == NO_OWNER ? unowned : owner]++;
    }
    surplus = owned.clone();
    int[] shares = FairShare.primaries(nodes, owned);
    for (int i = 0; i < shares.length; i++) {
      surplus[i] -= shares[i];
    }
    total = Arrays.stream(surplus).filter(slots -> slots > 0).sum();
    left = total;
    int maxArcSlots = Math.max(1, Slots.COUNT / (ARCS_PER_NODE * nodes.size()));
    ring =
        new ArcRing(owners, holders, nodes.size(), maxArcSlots, new ReplicaWalk(nodes, replicas));
    int pieces = (int) ((long) arcsToTakeFrom().length * total / Math.max(1, ownedByGivers(owned)));
    candidates =
        Math.clamp(CANDIDATES_IN_ALL / Math.max(1, pieces), MIN_CANDIDATES, MAX_CANDIDATES);
    fair = FairShare.replicas(nodes, replicas);
    heldFirst = ring.held().clone();
    gainedFirst = ring.gained();
    gainedAtLeast = missing(fair, holders);
    random = seed;
  }

  /** How many replicas all nodes together miss of their fair share: the fewest that must move. */
  private static double missing(double[] fair, int[][] holders) {
    double[] missing = fair.clone();
    for (int[] holdersOfSlot : holders) {
      for (int holder : holdersOfSlot) {
        missing[holder]--;
      }
    }
    return Arrays.stream(missing).filter(slots -> slots > 0).sum();
  }

  private int ownedByGivers(int[] owned) {
    return IntStream.range(0, owned.length).filter(i -> surplus[i] > 0).map(i -> owned[i]).sum();
  }

  /**
   * Gives every node its share of slots.
   *
   * @param owners the index in {@code nodes} of each slot's owner, or {@link ArcRing#NO_OWNER}
   * @param holders the indexes of the nodes that have each slot's data; equal for neighbouring
   *     slots with one owner
   * @return the new owners; every slot has one
   */
  static int[] run(List<RingNode> nodes, int replicas, int[] owners, int[][] holders, long seed) {
    Rebalance rebalance = new Rebalance(nodes, replicas, owners, holders, seed);
    rebalance.movePieces();
    rebalance.refine();
    return rebalance.ring.owners();
  }

  /** A piece at the start or the end of an arc, and its possible new owner. */
  private record Candidate(int arc, int length, boolean atEnd, int taker) {}

  /** A piece that was moved and is an arc of its new owner. */
  private record Move(int arc, int length, int giver, int taker) {}

  private void movePieces() {
    while (left > 0) {
      Candidate best = bestCandidate();
      int giver = place(ring.owner(best.arc));
      int piece = cutOut(best);
      ring.give(piece, best.taker);
      account(giver, best.taker, best.length);
      moves.add(new Move(piece, best.length, giver, best.taker));
    }
  }

  private void account(int giver, int taker, int slots) {
    surplus[giver] -= slots;
    surplus[taker] += slots;
    left -= slots;
  }

  private void refine() {
    long mostSteps = ring.steps() + MAX_STEPS_OF_TRIES;
    ArcRing.Snapshot ringBefore = ring.snapshot();
    for (int i = 0; i < MAX_TRIES && canBeBetter() && ring.steps() < mostSteps; i++) {
      double before = distance(1);
      int[] surplusBefore = surplus.clone();
      List<Move> movesBefore = List.copyOf(moves);
      takeBackSome();
      movePieces();
      if (distance(1) > before) {
        ring.restore(ringBefore);
        System.arraycopy(surplusBefore, 0, surplus, 0, surplus.length);
        moves = new ArrayList<>(movesBefore);
      } else {
        ringBefore = ring.snapshot();
      }
    }
  }

  private void takeBackSome() {
    for (int i = 0; i < PIECES_PER_TRY && !moves.isEmpty(); i++) {
      Move move = moves.remove(below(moves.size()));
      ring.give(move.arc, move.giver == unowned ? NO_OWNER : move.giver);
      account(move.giver, move.taker, -move.length);
    }
  }

  private boolean canBeBetter() {
    return !moves.isEmpty() && (somebodyHoldsTooMuch() || tooMuchMoves());
  }

  private boolean tooMuchMoves() {
    return ring.gained() > gainedAtLeast * MOVEMENT_TOLERANCE + 1;
  }

  private boolean somebodyHoldsTooMuch() {
    return IntStream.range(0, unowned).anyMatch(i -> ring.held()[i] > fair[i] * TOLERANCE + 1);
  }

  private Candidate bestCandidate() {
    int[] sources = arcsToTakeFrom();
    int[] takers = IntStream.range(0, unowned).filter(i -> surplus[i] < 0).toArray();
    long mostSteps = ring.steps() + MAX_STEPS_PER_PIECE;
    Candidate best = draw(sources, takers);
    double bestCost = costOf(best);
    for (int i = 1; i < candidates && ring.steps() < mostSteps; i++) {
      Candidate next = draw(sources, takers);
      double cost = costOf(next);
      if (cost < bestCost) {
        best = next;
        bestCost = cost;
      }
    }
    return best;
  }

  private Candidate draw(int[] sources, int[] takers) {
    int arc = sources[below(sources.length)];
    int taker = takers[below(takers.length)];
    int most = Math.min(surplus[place(ring.owner(arc))], -surplus[taker]);
    return new Candidate(arc, Math.min(most, ring.length(arc)), below(2) == 0, taker);
  }

  private int[] arcsToTakeFrom() {
    int count = 0;
    int arc = 0;
    do {
      if (surplus[place(ring.owner(arc))] > 0) {
        arcs[count++] = arc;
      }
      arc = ring.next(arc);
    } while (arc != 0);
    return Arrays.copyOf(arcs, count);
  }

  private int place(int owner) {
    return owner == NO_OWNER ? unowned : owner;
  }

  private double costOf(Candidate candidate) {
    int owner = ring.owner(candidate.arc);
    boolean isWhole = ring.length(candidate.arc) == candidate.length;
    int[] held = ring.held().clone();
    int gained = ring.gained();
    int piece = cutOut(candidate);
    double roughness = -ring.roughness(piece);
    ring.give(piece, candidate.taker);
    roughness += ring.roughness(piece);
    double cost = distance((double) (total - left + candidate.length) / total);
    ring.takeBack(piece, owner, held, gained);
    if (!isWhole) {
      ring.undoCut(candidate.atEnd ? piece : ring.next(piece));
    }
    double evenRuns = (double) Slots.COUNT * Slots.COUNT / (unowned * ARCS_PER_NODE);
    return cost + ROUGHNESS_COST * roughness / evenRuns;
  }

  private int cutOut(Candidate candidate) {
    int arc = candidate.arc;
    int rest = ring.length(arc) - candidate.length;
    if (rest == 0) {
      return arc;
    }
    int second = ring.cut(arc, candidate.atEnd ? rest : candidate.length);
    return candidate.atEnd ? second : arc;
  }

  /**
   * How far all nodes are from their targets when this part of the work is done, and how much more
   * data move than necessary by then.
   */
  private double distance(double done) {
    int[] held = ring.held();
    double sum = 0;
    for (int i = 0; i < fair.length; i++) {
      double wanted = heldFirst[i] + (fair[i] - heldFirst[i]) * done;
      double error = (held[i] - wanted) / fair[i];
      sum += error * error;
    }
    double wanted = gainedFirst + (gainedAtLeast - gainedFirst) * done;
    return sum + MOVEMENT_COST * Math.max(0, ring.gained() - wanted) / Slots.COUNT;
  }

  /** The next random number from 0 to below a bound (splitmix64). */
  private int below(int bound) {
    long mixed = SplitMix.mix(random);
    random += SplitMix.GAMMA;
    return (int) Long.remainderUnsigned(mixed, bound);
  }
}
