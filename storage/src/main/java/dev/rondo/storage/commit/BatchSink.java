package dev.rondo.storage.commit;

/** Writes the batches of the commit queue, one at a time. */
public interface BatchSink {
  /**
   * Writes a batch to the operating system's memory, completely or not at all.
   *
   * @throws dev.rondo.storage.StoreException when it cannot be written
   */
  void write(OpenBatch.Taken batch);

  /** Tests whether a batch could be written: fails as {@link #write} would, but leaves no data. */
  void probe();

  /** Fsyncs everything written before; may be called by any thread, while others write. */
  void sync();
}
