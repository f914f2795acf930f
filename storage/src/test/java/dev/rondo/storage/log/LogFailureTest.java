package dev.rondo.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.files.Inventory;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log on a disk that fails, and on a thread that is interrupted. */
class LogFailureTest {
  @TempDir Path directory;
  private boolean failsToForce;
  private boolean failsToAppend;

  private CommitLog open() {
    return CommitLog.open(
        directory, new Inventory(directory), this::create, new DiskReserve(directory, 0), 0);
  }

  private LogFile create(Path path) throws IOException {
    LogFile file = LogFile.onDisk(path);
    return new LogFile() {
      @Override
      public void append(byte[] bytes, int from, int length) throws IOException {
        if (failsToAppend) {
          throw new IOException("bad sector");
        }
        file.append(bytes, from, length);
      }

      @Override
      public void truncate(long length) throws IOException {
        file.truncate(length);
      }

      @Override
      public void force() throws IOException {
        if (failsToForce) {
          throw new IOException("bad sector");
        }
        file.force();
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }

  @Test
  void logThatWasNotForcedOnceIsNeverReportedAsForced() {
    try (CommitLog log = open()) {
      failsToForce = true;
      assertThatThrownBy(() -> log.force(log.end())).hasMessageContaining("bad sector");
      failsToForce = false;
      assertThatThrownBy(() -> log.force(log.end())).hasMessageContaining("bad sector");
      assertThat(log.forcedUpTo()).isZero();
    }
  }

  @Test
  void probeWritesAndLeavesNothing() {
    try (CommitLog log = open()) {
      failsToAppend = true;
      assertThatThrownBy(log::probe).hasMessageContaining("bad sector");
      failsToAppend = false;
      log.probe();
      assertThat(CommitLog.file(directory, 0))
          .hasSize(log.end())
          .hasSize(CommitLog.FILE_HEADER_BYTES);
    }
  }

  @Test
  void interruptedThreadSavesTheDirectory() {
    Thread.currentThread().interrupt();
    try (CommitLog log = open()) {
      log.force(log.end());
      log.removeBefore(0);
      assertThat(log.forcedUpTo()).isEqualTo(log.end());
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }
}
