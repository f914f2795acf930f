package dev.rondo.storage.engine;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bodies.BodyDirectory;
import dev.rondo.storage.bodies.BodyFiles;
import dev.rondo.storage.commit.DiskGuard;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.log.CommitLog;
import dev.rondo.storage.log.DiskReserve;
import dev.rondo.storage.log.Log;
import dev.rondo.storage.log.LogFile;
import dev.rondo.storage.log.LogReader;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.table.QuarantineFile;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.threads.PlatformThreads;
import dev.rondo.storage.threads.StoreThreads;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/**
 * What a {@link DiskStore} runs on. The store closes it.
 *
 * @param actor this node's id in vector clocks
 * @param seed a random number that clients do not know, for hash tables
 * @param quarantine keeps the bytes of an unreadable row for people to examine
 */
public record StoreResources(
    long actor,
    long seed,
    InstantSource clock,
    Table table,
    FormatFile format,
    Log.Source log,
    BodyFiles bodies,
    DiskGuard guard,
    BiConsumer<Key, byte[]> quarantine,
    StoreThreads threads,
    StoreLimits limits,
    Machine machine) {
  /** Room on the disk for deletions when it is full: some hundred thousand of them. */
  private static final long RESERVE_BYTES = 32 << 20;

  /**
   * The least room, for a store that uses the disk to its last byte: without any, the first write
   * that does not fit would end its connection instead of being refused.
   */
  private static final long LEAST_RESERVE_BYTES = 4 << 20;

  /** Opens the data directory, or creates it. */
  static StoreResources onDisk(
      StoreSettings settings, InstantSource clock, RandomGenerator random, LostFiles lost) {
    DataDirectory directory = DataDirectory.open(settings.directory(), () -> nonZero(random));
    Path path = directory.path();
    Table table = lost.openTable(directory, settings.blockCacheBytes());
    BodyDirectory bodies = new BodyDirectory(path);
    try {

      bodies.takeInventory();
    } catch (IOException e) {
      table.close();
      throw StoreException.io("cannot list the files of the body log: " + e.getMessage(), e);
    }
    DiskReserve reserve =
        new DiskReserve(
            path, Math.clamp(settings.minFreeDiskBytes(), LEAST_RESERVE_BYTES, RESERVE_BYTES));
    return new StoreResources(
        directory.actor(),
        random.nextLong(),
        clock,
        table,
        directory,
        replay -> {
          long end = LogReader.read(directory.log(), lost.inventory(), replay, lost::accept);
          return CommitLog.open(directory.log(), lost.inventory(), LogFile::onDisk, reserve, end);
        },
        bodies,
        new DiskGuard(settings.minFreeDiskBytes(), () -> freeBytes(path), reserve),
        new QuarantineFile(path, clock)::keep,
        new PlatformThreads(settings.readThreads()),
        StoreLimits.of(settings),
        lost.onLoss().keepsWitness()
            ? LinuxMachine.withWitness(directory)
            : LinuxMachine.withoutWitness());
  }

  private static long nonZero(RandomGenerator random) {
    long number = random.nextLong();
    while (number == 0) {
      number = random.nextLong();
    }
    return number;
  }

  /** Asks by path: a {@code FileStore} needs a list of mounts, which a chroot does not have. */
  private static long freeBytes(Path directory) {
    File disk = directory.toFile();
    if (disk.getTotalSpace() == 0) {
      throw StoreException.io(
          "cannot determine the free disk space",
          new IOException("no disk space is known for " + directory));
    }
    return disk.getUsableSpace();
  }
}
