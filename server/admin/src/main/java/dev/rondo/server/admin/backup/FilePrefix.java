package dev.rondo.server.admin.backup;

import dev.rondo.storage.background.JobSteps;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The first bytes of a file. The last file of the body log grows while it is backed up.
 *
 * @param steps of the thread that reads it
 */
public record FilePrefix(Path file, long bytes, JobSteps steps) {
  /** A stream that fails if the file is shorter. */
  InputStream open() throws IOException {
    return new FilterInputStream(new ExactInput(Files.newInputStream(file), bytes)) {
      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        steps.pause();
        return super.read(into, offset, length);
      }
    };
  }
}
