package dev.rondo.cluster.simulation;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What one run plays, as opposed to the timing of its messages: its variants, its steps and its
 * faults. {@link Seeds} uses it to play every variant, {@link Search} to tell runs apart, and
 * {@link Reduction} to omit steps.
 */
public final class Schedule {
  /** Faults whose times differ by less count as the same. */
  private static final long RESOLUTION_NANOS = 500_000_000;

  /** A prime: its multiples visit all schedules of an enumeration, and neighbours differ much. */
  private static final long STRIDE = 1_000_003;

  /** The choice of one run among some values. */
  record Variant(List<?> values, Object played) {}

  /** The place of one run in an enumeration. */
  record Place(int index, int size) {}

  private final long seed;
  private final @Nullable Set<String> onlySteps;
  private final Map<String, Variant> variants = new LinkedHashMap<>();
  private final Map<String, String> steps = new LinkedHashMap<>();
  private @Nullable Place place;
  private long firstFaultNanos;
  private long fingerprint;

  /**
   * @param onlySteps the ids of the steps to play; null for all
   */
  Schedule(long seed, @Nullable Set<String> onlySteps) {
    this.seed = seed;
    this.onlySteps = onlySteps;
  }

  /**
   * Chooses a case of the scenario, such as the size of its cluster. Consecutive seeds take the
   * values in turn, and every build runs enough seeds to play each.
   */
  public <T> T variant(String name, List<T> values) {
    int index = sweep(values.size());
    variants.put(name, new Variant(values, values.get(index)));
    distinguish(name + values.indexOf(values.get(index)));
    return values.get(index);
  }

  /** A {@link #variant} that is true with even seeds. */
  public boolean variant(String name) {
    return variant(name, List.of(true, false));
  }

  /**
   * A number below {@code count}, which consecutive seeds take in turn. It is for delays and other
   * choices of which a build need not play each.
   */
  public int sweep(int count) {
    return Math.floorMod(seed, count);
  }

  /** Chooses one of many schedules. Any {@code all.size()} consecutive seeds play each once. */
  public <T> T enumerated(List<T> all) {
    place = new Place(Math.floorMod((seed - 1) % all.size() * STRIDE, all.size()), all.size());
    distinguish("schedule " + place.index());
    return all.get(place.index());
  }

  /**
   * Whether to play a step that a {@link Reduction} may omit. The scenario must pass without it.
   *
   * @param id has no comma or space, and should stay the same if other steps are omitted
   */
  public boolean plays(String id, String description) {
    boolean plays = onlySteps == null || onlySteps.contains(id);
    if (plays) {
      steps.put(id, description);
      distinguish(description);
    }
    return plays;
  }

  /** Tells this schedule from those that lack something, such as certain commands of clients. */
  public void distinguish(String feature) {
    fingerprint = 1_000_000_007 * fingerprint + feature.hashCode();
  }

  /** Notes a fault of a machine or the network. */
  void fault(String what, long nowNanos) {
    firstFaultNanos = firstFaultNanos == 0 ? nowNanos : firstFaultNanos;
    distinguish(what + (nowNanos - firstFaultNanos) / RESOLUTION_NANOS);
  }

  /** Equal for equal schedules; 0 for one without variants, steps and faults. */
  long fingerprint() {
    return fingerprint;
  }

  Map<String, Variant> variants() {
    return variants;
  }

  /** The descriptions of the steps that were played, by their ids. */
  Map<String, String> steps() {
    return steps;
  }

  @Nullable Place place() {
    return place;
  }
}
