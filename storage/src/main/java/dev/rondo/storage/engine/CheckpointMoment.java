package dev.rondo.storage.engine;

/**
 * Chooses the point in time that a checkpoint shows, so that the checkpoints of several nodes form
 * one snapshot.
 */
@FunctionalInterface
public interface CheckpointMoment {
  /** As soon as possible. */
  CheckpointMoment NOW = Control::cut;

  /** A store that is ready for its checkpoint. Neither call waits for the disk. */
  interface Control {
    /** Lets all changes wait, until {@link #cut} or the end of {@link #choose}. Reads continue. */
    void pause();

    /** Fixes the contents of the checkpoint, and lets changes continue. */
    void cut();
  }

  /**
   * Calls {@link Control#cut} once, or throws to abandon the checkpoint. Changed rows stay in
   * memory meanwhile, so it must end within seconds.
   */
  void choose(Control store);
}
