package dev.rondo.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.files.Inventory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommitLogTest {
  @TempDir Path directory;

  private final List<String> read = new ArrayList<>();
  @TempDir Path listed;
  private DiskReserve reserve = new DiskReserve(Path.of("nowhere"), 0);

  private CommitLog open() {
    return open(LogFile::onDisk);
  }

  /** Reads what is there, and continues it. */
  private CommitLog open(LogFile.Factory files) {
    read.clear();
    long end =
        LogReader.read(
            directory,
            new Inventory(listed),
            frame ->
                read.add(new String(frame.getBytes(frame.remaining()), StandardCharsets.US_ASCII)),
            damage -> {
              throw StoreException.corrupt(damage);
            });
    return CommitLog.open(directory, new Inventory(listed), files, reserve, end);
  }

  private static void append(CommitLog log, String text) {
    LogFrame frame = new LogFrame();
    frame.clear();
    frame.room(text.length()).put(text.getBytes(StandardCharsets.US_ASCII));
    log.append(frame);
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.sorted().toList();
    }
  }

  private void overwrite(Path file, long at, byte... bytes) throws IOException {
    try (var channel = Files.newByteChannel(file, StandardOpenOption.WRITE)) {
      channel.position(at).write(ByteBuffer.wrap(bytes));
    }
  }

  @Test
  void bytesOfAFile() throws IOException {
    try (CommitLog log = open()) {
      append(log, "ab");
      log.force(log.end());
      append(log, "");
    }
    byte[] file = Files.readAllBytes(directory.resolve("0000000000000000.log"));
    assertThat(HexFormat.of().formatHex(file))
        .isEqualTo(
            "524c4f47"
                + "01"
                + "0000000000000000"
                + "0000000000000000"
                + "5ab65760"
                + "524c4652"
                + "00000002"
                + "0000000000000000"
                + "6162"
                + "be2f9c11"
                + "524c4652"
                + "00000000"
                + "000000000000002f"
                + "73a8d2dc");
  }

  @Test
  void aFrameInPartsHasTheSameBytes() throws IOException {
    String text = "0123456789".repeat(1000);
    StringBuilder all = new StringBuilder();
    try (CommitLog log = open()) {
      append(log, "before");
      log.append(frame -> {
        all.setLength(0);
        for (int i = 0; i < 500; i++) {
          String part = i + text;
          frame.room(part.length()).put(part.getBytes(StandardCharsets.US_ASCII));
          all.append(part);
        }
      });
      append(log, "behind");
    }
    open().close();
    assertThat(read).isEqualTo(List.of("before", all.toString(), "behind"));
    byte[] parted = Files.readAllBytes(directory.resolve("0000000000000000.log"));
    Path whole = directory.resolve("whole");
    try (CommitLog log =
        CommitLog.open(whole, new Inventory(listed), LogFile::onDisk, reserve, 0)) {
      append(log, "before");
      append(log, all.toString());
      append(log, "behind");
    }
    assertThat(parted).isEqualTo(Files.readAllBytes(whole.resolve("0000000000000000.log")));
  }

  @Test
  void framesComeBackInOrder() throws IOException {
    for (int life = 0; life < 3; life++) {
      try (CommitLog log = open()) {
        append(log, "a" + life);
        append(log, "x".repeat(100_000));
        log.roll();
        append(log, "b" + life);
      }
    }
    open().close();
    assertThat(read).hasSize(9).startsWith("a0").endsWith("b2");
    assertThat(files()).hasSize(7);
  }

  @Test
  void oldFilesAreDeleted() throws IOException {
    try (CommitLog log = open()) {
      append(log, "old");
      long next = log.roll();
      assertThat(log.roll()).as("an empty file need not end").isEqualTo(next);
      append(log, "new");
      log.removeBefore(next);
    }
    open().close();
    assertThat(read).containsExactly("new");
  }

  /** A killed process leaves a part of what it wrote last. */
  @Test
  void anIncompleteEndIsLeftOut() throws IOException {
    try (CommitLog log = open()) {
      append(log, "first");
      append(log, "second");
      log.roll();
      append(log, "third");
    }
    List<Path> files = files();
    byte[] first = Files.readAllBytes(files.get(0));
    byte[] second = Files.readAllBytes(files.get(1));
    for (int cut = 0; cut <= first.length + second.length; cut++) {
      for (Path file : files()) {
        Files.delete(file);
      }
      Files.write(files.get(0), Arrays.copyOf(first, Math.min(cut, first.length)));
      if (cut > first.length) {
        Files.write(files.get(1), Arrays.copyOf(second, cut - first.length));
      }
      int whole = (int) IntStream.of(50, 76, 126).filter(endsBefore(cut)).count();
      try (CommitLog log = open()) {
        assertThat(read).as("cut at %s", cut).hasSize(whole);
        append(log, "after");
      }
      open().close();
      assertThat(read).hasSize(whole + 1).endsWith("after");
    }
  }

  private static IntPredicate endsBefore(int cut) {
    return end -> end <= cut;
  }

  /** A crash of the machine keeps any part of what was not forced. */
  @Test
  void unforcedLogMayHaveHoles() throws IOException {
    try (CommitLog log = open()) {
      append(log, "forced");
      log.force(log.end());
      append(log, "lost");
      append(log, "there, but nobody was promised it");
      log.roll();
      append(log, "there, too");
    }
    overwrite(files().getFirst(), 25 + 26 + 18, (byte) 0, (byte) 0);
    open().close();
    assertThat(read).containsExactly("forced");
    open().close();
    assertThat(read).containsExactly("forced");
  }

  @Test
  void unforcedFileMayEndEarlyBetweenTwoFrames() throws IOException {
    try (CommitLog log = open()) {
      append(log, "forced");
      log.force(log.end());
      append(log, "lost");
      log.roll();
      append(log, "later");
    }
    Path first = files().getFirst();
    Files.write(first, Arrays.copyOf(Files.readAllBytes(first), 25 + 26));
    open().close();
    assertThat(read).containsExactly("forced");
  }

  @Test
  void backgroundForceLeavesTheFileOfLaterAppendsAlone() throws IOException {
    FullDisk disk = new FullDisk();
    try (CommitLog log = open(disk::create)) {
      append(log, "x".repeat(CommitLog.MIN_ROLLED_BYTES));
      long end = log.end();
      CompletableFuture.runAsync(() -> log.force(log.end())).join();
      append(log, "later");
      assertThat(log.forcedUpTo()).isEqualTo(end);
      assertThat(files()).hasSize(2);
      assertThat(disk.forced).containsExactly(files().getFirst());
    }
    open().close();
    assertThat(read).hasSize(2).endsWith("later");
  }

  @Test
  void logIsForcedWhenTheDiskHasNoRoomForAnotherFile() {
    FullDisk disk = new FullDisk();
    try (CommitLog log = open(disk::create)) {
      append(log, "x".repeat(CommitLog.MIN_ROLLED_BYTES));
      disk.room = 0;
      CompletableFuture.runAsync(() -> log.force(log.end())).join();
      assertThat(log.forcedUpTo()).isEqualTo(log.end());
      disk.room = Integer.MAX_VALUE;
      append(log, "later");
    }
    open().close();
    assertThat(read).hasSize(2).endsWith("later");
  }

  @Test
  void damageIsReported() throws IOException {
    try (CommitLog log = open()) {
      append(log, "first");
      append(log, "second");
      log.force(log.end());
      append(log, "third");
    }
    byte[] good = Files.readAllBytes(files().getFirst());
    for (int at = 25; at < 25 + 25 + 26; at++) {
      Files.write(files().getFirst(), good);
      overwrite(files().getFirst(), at, (byte) (good[at] ^ 0x55));
      assertThatThrownBy(this::open)
          .as("at %s", at)
          .isInstanceOfSatisfying(
              StoreException.class,
              e -> assertThat(e.kind()).isEqualTo(StoreException.Kind.CORRUPT))
          .hasMessageContaining("damaged");
      assertThat(Files.size(files().getFirst())).as("nothing is cut").isEqualTo(good.length);
    }
  }

  @Test
  void aMissingFileIsReported() throws IOException {
    try (CommitLog log = open()) {
      append(log, "first");
      log.roll();
      append(log, "second");
      log.roll();
      log.force(log.end());
      append(log, "third");
    }
    Files.delete(files().get(1));
    assertThatThrownBy(this::open)
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("missing");
  }

  /** A disk that has room for some more bytes, then for none, and then again. */
  private static final class FullDisk {
    int room = Integer.MAX_VALUE;
    boolean isStuck;
    final List<Path> forced = new ArrayList<>();
    Runnable whenFull = () -> {};

    LogFile create(Path path) throws IOException {
      LogFile file = LogFile.onDisk(path);
      return new LogFile() {
        @Override
        public void append(byte[] bytes, int from, int length) throws IOException {
          if (room < length) {
            whenFull.run();
          }
          int written = Math.min(length, room);
          room -= written;
          file.append(bytes, from, written);
          if (written < length) {
            throw new IOException("No space left on device");
          }
        }

        @Override
        public void truncate(long length) throws IOException {
          if (isStuck) {
            throw new IOException("not even this");
          }
          file.truncate(length);
        }

        @Override
        public void force() throws IOException {
          file.force();
          forced.add(path);
        }

        @Override
        public void close() throws IOException {
          file.close();
        }
      };
    }
  }

  @Test
  void failedAppendLeavesNoBytes() {
    FullDisk disk = new FullDisk();
    try (CommitLog log = open(disk::create)) {
      append(log, "before");
      disk.room = 10;
      disk.isStuck = true;
      assertThatThrownBy(() -> append(log, "too much"))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("No space left");
      assertThatThrownBy(() -> append(log, "x")).isInstanceOf(StoreException.class);
      disk.room = Integer.MAX_VALUE;
      disk.isStuck = false;
      append(log, "after");
    }
    open().close();
    assertThat(read).containsExactly("before", "after");
  }

  @Test
  void aFullDiskTakesSomeMoreFromTheReserve() {
    FullDisk disk = new FullDisk();
    reserve = new DiskReserve(directory, 100);
    reserve.take();
    assertThat(directory.resolve("RESERVE")).hasSize(100);
    try (CommitLog log = open(disk::create)) {
      disk.room = 10;
      disk.whenFull = () -> disk.room = reserve.isMissing() ? 100 : 0;
      append(log, "a deletion");
      assertThat(directory.resolve("RESERVE")).doesNotExist();
      disk.whenFull = () -> {};
      disk.room = 0;
      assertThatThrownBy(() -> append(log, "one more")).isInstanceOf(StoreException.class);
    }
    open().close();
    assertThat(read).containsExactly("a deletion");
  }

  @Test
  void aNewFileOnAFullDiskUsesTheReserveToo() {
    FullDisk disk = new FullDisk();
    reserve = new DiskReserve(directory, 100);
    reserve.take();
    try (CommitLog log = open(disk::create)) {
      append(log, "before");
      disk.room = 0;
      disk.whenFull = () -> disk.room = reserve.isMissing() ? 100 : 0;
      assertThat(log.roll()).isEqualTo(log.end() - CommitLog.FILE_HEADER_BYTES);
      append(log, "after");
    }
    open().close();
    assertThat(read).containsExactly("before", "after");
  }
}
