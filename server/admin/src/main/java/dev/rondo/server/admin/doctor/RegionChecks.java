package dev.rondo.server.admin.doctor;

import dev.rondo.cluster.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The findings of a cluster with several regions. */
record RegionChecks(Survey survey, Consumer<Finding> findings) {
  private static final long MAX_LAG_MILLIS = 10_000;

  /** On disk, with a key of typical length. */
  private static final int TOMBSTONE_BYTES = 128;

  private static final long YEAR_MILLIS = Duration.ofDays(365).toMillis();

  /** What a node reports of the other regions. */
  static Optional<Facts.Regions> of(Facts facts) {
    return Optional.ofNullable(facts.leases()).map(Facts.Leases::regions);
  }

  void run() {
    Set<String> lost = survey.layout().lostDataCentres();
    lost.forEach(this::unreachable);
    Set<String> reported = new HashSet<>();
    survey
        .answers()
        .forEach((node, facts) -> {
          if (reported.add(node.dataCentre())) { // all nodes of a region report the same lag
            othersOf(facts)
                .filter(other ->
                    !lost.contains(other.name()) && behindMillis(facts, other) > MAX_LAG_MILLIS)
                .forEach(other -> lags(node.dataCentre(), other));
          }
        });
    List<String> needed = survey.layout().neededDataCentres();
    if (needed.isEmpty()) {
      Optional.ofNullable(survey.facts().get(survey.layout().self()))
          .filter(own -> of(own).isPresent())
          .ifPresent(this::settings);
    } else {
      needed(needed);
    }
    doubleClaims();
  }

  private void needed(List<String> regions) {
    findings.accept(
        Check.REGION_NEEDED.found(
            "Requests at the default levels fail everywhere if the region %s is lost."
                .formatted(regions.stream().collect(Collectors.joining("' or '", "'", "'"))),
            "Set consistency-read and consistency-write to local_quorum on all nodes, and keep locks and queues at quorum with consistency-pattern. Or use quorum with three regions.",
            ""));
  }

  private void doubleClaims() {
    survey.facts().values().stream()
        .flatMap(facts -> of(facts).map(Facts.Regions::doubleClaims).stream())
        .flatMap(List::stream)
        .collect(
            Collectors.groupingBy(Facts.DoubleClaim::prefix, TreeMap::new, Collectors.toList()))
        .forEach(this::claimedTwice);
  }

  /** Both regions may report the same claim, so the finding has no numbers. */
  private void claimedTwice(String prefix, List<Facts.DoubleClaim> claims) {
    List<String> what = new ArrayList<>();
    if (claims.stream().anyMatch(claim -> claim.locks() > 0)) {
      what.add("granted the same lock");
    }
    if (claims.stream().anyMatch(claim -> claim.elements() > 0)) {
      what.add("served the same element");
    }
    findings.accept(
        Check.CLAIMED_TWICE.found(
            "Two regions have %s at a LOCAL level, on keys %s."
                .formatted(
                    String.join(" and ", what),
                    prefix.isEmpty()
                        ? "whose prefix may be an id"
                        : "with the prefix '" + prefix + "'"),
            "Add the rule '%s* read=quorum write=quorum' to consistency-pattern on all nodes. These keys then wait for the WAN, and need a majority of all replicas."
                .formatted(prefix.isEmpty() ? "PREFIX" : prefix),
            ""));
  }

  private static Stream<Facts.Region> othersOf(Facts facts) {
    return of(facts).stream().flatMap(regions -> regions.others().stream());
  }

  /** For how long a node has been behind a region, at least. */
  private static long behindMillis(Facts facts, Facts.Region other) {
    return other.isKnown() ? other.lagMillis() : facts.uptimeMillis();
  }

  private void unreachable(String region) {
    Stream<String> details =
        Stream.concat(
            survey.facts().values().stream()
                .flatMap(RegionChecks::othersOf)
                .filter(other -> other.name().equals(region) && other.isKnown())
                .map(Facts.Region::lagMillis)
                .max(Long::compare)
                .map(millis ->
                    "Its writes of the last %d s may be missing.".formatted(millis / 1000))
                .stream(),
            survey.facts().values().stream()
                .flatMap(facts -> diskMillis(facts, region))
                .min(Long::compare)
                .map(millis ->
                    "With the growth of hints and tombstones, the disks last for %s."
                        .formatted(
                            millis > YEAR_MILLIS ? "more than a year" : Words.duration(millis)))
                .stream());
    findings.accept(
        Check.REGION_UNREACHABLE.found(
            Stream.concat(Stream.of("The region '%s' is unreachable.".formatted(region)), details)
                .collect(Collectors.joining(" ")),
            "Repair the link, or start its nodes. Forget them only if the region is permanently lost.",
            ""));
  }

  /** Assumes that all tombstones are from the outage, so the real time is longer. */
  private static Stream<Long> diskMillis(Facts facts, String region) {
    double room = Math.max(0.0, (double) facts.disk().freeBytes() - facts.disk().reservedBytes());
    long tombstoneBytes = TOMBSTONE_BYTES * of(facts).map(Facts.Regions::tombstones).orElse(0L);
    return othersOf(facts)
        .filter(other -> other.name().equals(region))
        .map(other ->
            (long)
                (room
                    * behindMillis(facts, other)
                    / Math.max(1, other.hintBytes() + tombstoneBytes)));
  }

  private void lags(String region, Facts.Region other) {
    findings.accept(
        Check.REGION_LAGS.found(
            other.isKnown()
                ? "The region '%s' is %d s behind '%s'."
                    .formatted(region, other.lagMillis() / 1000, other.name())
                : "The region '%s' does not know how far it is behind '%s'."
                    .formatted(region, other.name()),
            "It catches up by itself after an outage. If the lag grows, compare the WAN's bandwidth with:",
            "rondo plan --help"));
  }

  private void settings(Facts own) {
    String patterns = own.settings().getOrDefault("consistency-pattern", "");
    if (survey.layout().levels().stream().noneMatch(Level::isLocal)
        && !(patterns + own.settings().get("consistency-user")).contains("=local_")) {
      findings.accept(
          Check.LEVELS_CROSS_REGIONS.found(
              "No LOCAL level is configured, so requests wait for other regions.",
              "For sessions, set consistency-read and consistency-write to local_quorum on all nodes.",
              ""));
    }
  }
}
