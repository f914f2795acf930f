package dev.rondo.storage.entry;

/**
 * The sizes by which replicas exchange collections in ranges.
 *
 * @param largeBytes lighter collections are sent whole
 * @param fanout into how many parts a range that differs is divided; at least 2
 * @param stepElements about the most elements or digests that one step compares
 * @param stepBytes about the most bytes in one step
 * @param memoryBytes a larger difference is collected on the disk
 */
public record RangeLimits(
    long largeBytes, int fanout, int stepElements, int stepBytes, long memoryBytes) {
  /** The limits in service. */
  public static final RangeLimits DEFAULT =
      new RangeLimits(
          256 << 10,
          16,
          2048,
          480 << 10, // G1 gives an array of 512 KB a region of its own
          Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 32));

  /** Whether a loaded entry is exchanged in ranges. */
  public boolean isLarge(Entry entry) {
    return entry.elements() instanceof TreeElements tree && tree.weightBytes() >= largeBytes;
  }
}
