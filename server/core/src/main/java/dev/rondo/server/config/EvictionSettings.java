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
          "Maximum size of the keys and values that the node stores, on disk or in"
              + " memory; 0 for no limit.");

  public static final Setting<EvictionPolicy> MAXMEMORY_POLICY =
      changeable(
          "maxmemory-policy",
          choice(List.of(EvictionPolicy.values())),
          EvictionPolicy.NOEVICTION,
          "Eviction policy that applies above maxmemory. With noeviction, commands that"
              + " add data are rejected.");

  public static final Setting<List<EvictionRule>> MAXMEMORY_DATABASE =
      changeable(
          "maxmemory-database",
          new EvictionRules(true),
          List.of(),
          "Size limits and eviction policies of individual databases, by number.");

  public static final Setting<List<EvictionRule>> MAXMEMORY_PATTERN =
      changeable(
          "maxmemory-pattern",
          new EvictionRules(false),
          List.of(),
          "Eviction policies for keys that match a glob pattern; the first matching"
              + " pattern applies.");

  public static final Setting<Integer> MAXMEMORY_SAMPLES =
      changeable(
          "maxmemory-samples",
          integer(1, 64),
          5,
          "Number of keys that are sampled to choose one for eviction.");

  public static final Setting<Long> LFU_LOG_FACTOR =
      changeable(
          "lfu-log-factor",
          number(0, Long.MAX_VALUE),
          10L,
          "How slowly a key's LFU counter grows with its accesses.");

  public static final Setting<Long> LFU_DECAY_TIME =
      changeable(
          "lfu-decay-time",
          number(0, Long.MAX_VALUE),
          1L,
          "Idle time in minutes after which a key's LFU counter is decremented; 0"
              + " disables the decay.");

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
