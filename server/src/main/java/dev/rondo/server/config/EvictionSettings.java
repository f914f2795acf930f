package dev.rondo.server.config;

import static dev.rondo.server.config.Setting.changeable;
import static dev.rondo.server.config.ValueTypes.choice;
import static dev.rondo.server.config.ValueTypes.integer;
import static dev.rondo.server.config.ValueTypes.memory;
import static dev.rondo.server.config.ValueTypes.number;

import java.util.List;

/** The limits of the stored data, and the policies of eviction. */
public final class EvictionSettings {
  public static final Setting<Long> MAXMEMORY =
      changeable(
          "maxmemory",
          memory(0, Long.MAX_VALUE),
          0L,
          "How much data the node may store, keys and values, on disk or in memory; 0 for no"
              + " limit.");

  public static final Setting<EvictionPolicy> MAXMEMORY_POLICY =
      changeable(
          "maxmemory-policy",
          choice(List.of(EvictionPolicy.values())),
          EvictionPolicy.NOEVICTION,
          "Which keys are evicted above the limit; with noeviction, commands that add data are"
              + " refused.");

  public static final Setting<List<EvictionRule>> MAXMEMORY_DATABASE =
      changeable(
          "maxmemory-database",
          new EvictionRules(true),
          List.of(),
          "Limits and policies of single databases, by number.");

  public static final Setting<List<EvictionRule>> MAXMEMORY_PATTERN =
      changeable(
          "maxmemory-pattern",
          new EvictionRules(false),
          List.of(),
          "Policies of keys that match a glob pattern; the first match decides.");

  public static final Setting<Integer> MAXMEMORY_SAMPLES =
      changeable(
          "maxmemory-samples",
          integer(1, 64),
          5,
          "How many keys are compared to choose the one that is evicted.");

  public static final Setting<Long> LFU_LOG_FACTOR =
      changeable(
          "lfu-log-factor",
          number(0, Long.MAX_VALUE),
          10L,
          "How slowly a key's counter grows with its uses, for LFU policies.");

  public static final Setting<Long> LFU_DECAY_TIME =
      changeable(
          "lfu-decay-time",
          number(0, Long.MAX_VALUE),
          1L,
          "After how many minutes without use that counter is decreased by one; 0 for never.");

  static final List<Setting<?>> ALL =
      List.of(
          MAXMEMORY,
          MAXMEMORY_POLICY,
          MAXMEMORY_DATABASE,
          MAXMEMORY_PATTERN,
          MAXMEMORY_SAMPLES,
          LFU_LOG_FACTOR,
          LFU_DECAY_TIME);

  private EvictionSettings() {}
}
