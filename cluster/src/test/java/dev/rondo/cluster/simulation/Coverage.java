package dev.rondo.cluster.simulation;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** What the runs of one scenario have played. Thread-safe. */
final class Coverage {
  private final Set<Long> fingerprints = new HashSet<>();
  private final Set<String> variants = new LinkedHashSet<>();
  private final Set<String> playedVariants = new HashSet<>();
  private final BitSet playedPlaces = new BitSet();
  private int places;

  /** Adds a run, and returns whether it had a schedule that no earlier run had. */
  synchronized boolean add(Schedule schedule) {
    schedule
        .variants()
        .forEach((name, variant) -> {
          variant.values().forEach(value -> variants.add(name + "=" + value));
          playedVariants.add(name + "=" + variant.played());
        });
    Schedule.Place place = schedule.place();
    if (place != null) {
      places = place.size();
      playedPlaces.set(place.index());
    }
    return fingerprints.add(schedule.fingerprint()) && schedule.fingerprint() != 0;
  }

  synchronized List<String> missingVariants() {
    return variants.stream().filter(variant -> !playedVariants.contains(variant)).toList();
  }

  synchronized int schedules() {
    return fingerprints.size();
  }

  /** The shares of the enumeration and of the variants; empty if the scenario has neither. */
  @Override
  public synchronized String toString() {
    List<String> shares = new ArrayList<>();
    if (places > 1) {
      int played = playedPlaces.cardinality();
      shares.add(
          String.format(
              Locale.ROOT,
              "%d of %d enumerated (%.2f%%)",
              played,
              places,
              100.0 * played / places));
    }
    if (!variants.isEmpty()) {
      shares.add(playedVariants.size() + " of " + variants.size() + " variants");
    }
    return String.join(", ", shares);
  }
}
