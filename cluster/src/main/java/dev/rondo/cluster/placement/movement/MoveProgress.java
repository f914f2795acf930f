package dev.rondo.cluster.placement.movement;

/**
 * How far a node has fetched the slots of the plan in progress.
 *
 * @param slotsDone slots that it has fetched
 * @param slotsInAll slots that it has to fetch; 0 when there are none
 * @param bytesTaken bytes of keys and rows received since the start of the node
 * @param rowsTaken rows received since then
 * @param millis since it began to fetch, or was started
 */
public record MoveProgress(
    int slotsDone, int slotsInAll, long bytesTaken, long rowsTaken, long millis) {
  /** Nothing is to be fetched. */
  public static final MoveProgress NONE = new MoveProgress(0, 0, 0, 0, 0);
}
