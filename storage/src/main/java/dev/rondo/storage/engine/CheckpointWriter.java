package dev.rondo.storage.engine;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes the checkpoints of a store. */
final class CheckpointWriter {
  private final StoreParts parts;

  CheckpointWriter(StoreParts parts) {
    this.parts = parts;
  }

  /** Creates the directory, and leaves none after a failure. */
  void write(Path target, CheckpointMoment moment) {
    try {
      Files.createDirectory(target);
      try {
        parts.writer.writeThen(
            endGeneration -> choose(moment, endGeneration),
            () -> {
              parts.table.checkpoint(target.resolve("db"));
              parts.bodies.checkpoint(target);
            });
      } catch (RuntimeException e) {
        Directories.delete(target);
        throw e;
      }
    } catch (IOException e) {
      throw StoreException.cannot("create " + target, e);
    }
  }

  private void choose(CheckpointMoment moment, Runnable endGeneration) {
    try {
      moment.choose(
          new CheckpointMoment.Control() {
            @Override
            public void pause() {
              parts.backpressure.pause();
            }

            @Override
            public void cut() {
              endGeneration.run();
              parts.backpressure.resume();
            }
          });
    } finally {
      parts.backpressure.resume();
    }
  }
}
