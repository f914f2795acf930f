package dev.rondo.cluster.ring;

import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;

/** Computes how many slots each node of a ring should have. */
public final class FairShare {
  private static final int BISECTIONS = 80;

  private FairShare() {}

  /**
   * How many slots each node should own: its share by weight, rounded, and at least one. If
   * rounding leaves a choice, nodes keep the slots they have.
   *
   * @param owned how many slots each node owns now
   */
  static int[] primaries(List<RingNode> nodes, int[] owned) {
    double[] exact = exactPrimaries(nodes);
    int[] shares = new int[exact.length];
    List<Integer> byClaim = new ArrayList<>();
    int rest = Slots.COUNT;
    for (int i = 0; i < shares.length; i++) {
      shares[i] = (int) (exact[i] + 1e-9);
      rest -= shares[i];
      if (exact[i] - shares[i] > 1e-9) {
        byClaim.add(i);
      }
    }
    byClaim.sort(
        Comparator.<Integer, Boolean>comparing(i -> owned[i] <= shares[i])
            .thenComparingDouble(i -> shares[i] - exact[i])
            .thenComparing(i -> nodes.get(i).id()));
    for (int i = 0; i < rest; i++) {
      shares[byClaim.get(i)]++;
    }
    return shares;
  }

  private static double[] exactPrimaries(List<RingNode> nodes) {
    double[] exact = new double[nodes.size()];
    double perWeight =
        solve(
            scale -> nodes.stream().mapToDouble(n -> Math.max(1, scale * n.weight())).sum(),
            Slots.COUNT,
            Slots.COUNT);
    for (int i = 0; i < exact.length; i++) {
      exact[i] = Math.max(1, perWeight * nodes.get(i).weight());
    }
    return exact;
  }

  /**
   * How many slots each node should hold as a replica, with its own: as close to its weight as the
   * rule for racks allows. Without racks, or with racks of equal weight, that is exactly its
   * weight. Otherwise a rack cannot hold a slot more often than the rule allows (once if there are
   * N racks or more), however many nodes it has, and must hold each slot once if there are at most
   * N racks, however few nodes it has.
   *
   * @return for each node, in the given order
   */
  public static double[] replicas(List<RingNode> nodes, int replicas) {
    Map<String, Map<String, List<Integer>>> centres = new LinkedHashMap<>();
    for (int i = 0; i < nodes.size(); i++) {
      RingNode node = nodes.get(i);
      centres
          .computeIfAbsent(node.dataCentre(), _ -> new LinkedHashMap<>())
          .computeIfAbsent(node.rack(), _ -> new ArrayList<>())
          .add(i);
    }
    double[] shares = new double[nodes.size()];
    for (Map<String, List<Integer>> racks : centres.values()) {
      shareCentre(nodes, List.copyOf(racks.values()), replicas, shares);
    }
    return shares;
  }

  private static void shareCentre(
      List<RingNode> nodes, List<List<Integer>> racks, int replicas, double[] shares) {
    int size = racks.stream().mapToInt(List::size).sum();
    int wanted = Math.min(replicas, size);
    int least = racks.size() <= wanted ? 1 : 0;
    int most = racks.size() < wanted ? wanted - racks.size() + 1 : 1;
    double scale =
        solve(
            trial ->
                racks.stream()
                    .mapToDouble(r -> Math.clamp(hold(nodes, r, trial), least, most))
                    .sum(),
            wanted,
            1);
    for (List<Integer> rack : racks) {
      double inRack = Math.clamp(hold(nodes, rack, scale), least, most);
      double rackScale = solve(trial -> hold(nodes, rack, trial), inRack, 1);
      for (int i : rack) {
        shares[i] = Slots.COUNT * Math.min(1, rackScale * nodes.get(i).weight());
      }
    }
  }

  /** How often nodes hold each slot on average if they hold slots by weight, but no slot twice. */
  private static double hold(List<RingNode> nodes, List<Integer> rack, double scale) {
    return rack.stream().mapToDouble(i -> Math.min(1, scale * nodes.get(i).weight())).sum();
  }

  /** Finds where a rising function reaches a value, between 0 and a bound. */
  private static double solve(DoubleUnaryOperator rising, double value, double bound) {
    double low = 0;
    double high = bound;
    for (int i = 0; i < BISECTIONS; i++) {
      double middle = (low + high) / 2;
      if (rising.applyAsDouble(middle) < value) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return high;
  }
}
