package dev.rondo.server.tools.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What several regions add to a capacity plan. Each region is planned for the whole load, because
 * it stores all writes, and serves all users when the others are lost.
 */
record RegionPlan(int regions, long writesPerSecond, long sessionBytes) {
  /** The key, the version, and a share of the batch, its reply and the packet headers. */
  private static final int RECORD_BYTES = 250;

  /** From a region that has all users, to each other region. */
  long wanBytesPerSecond() {
    return regions == 1 ? 0 : Math.round((double) writesPerSecond * (sessionBytes + RECORD_BYTES));
  }

  /** The fields of one region's plan with these. */
  Map<String, Object> with(Map<String, Object> fields) {
    Map<String, Object> all = new LinkedHashMap<>(fields);
    if (regions > 1) {
      all.put("regions", regions);
      all.put("wan-bytes-per-second", wanBytesPerSecond());
    }
    return all;
  }

  List<String> lines() {
    double megabits = wanBytesPerSecond() * 8 / 1e6;
    return regions == 1
        ? List.of()
        : List.of(
            "",
            "Each of the %d regions needs these nodes, so that it can serve all users."
                .formatted(regions),
            String.format(
                Locale.ROOT,
                "WAN between two regions: %,.1f Mbit/s each way with the users spread evenly, and %,.1f Mbit/s from a region that has all users.",
                megabits / regions,
                megabits));
  }
}
