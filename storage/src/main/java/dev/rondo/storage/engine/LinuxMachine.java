package dev.rondo.storage.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kernel's boot id, and a <i>witness</i>: a file in shared memory with the end of the log. The
 * witness outlives the process and does not depend on the disk. So it exposes a disk that went back
 * in time while the machine kept running.
 */
final class LinuxMachine implements Machine {
  private static final Logger LOG = LoggerFactory.getLogger(LinuxMachine.class);
  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
  private static final Path SHARED_MEMORY = Path.of("/dev/shm");

  private final ByteBuffer witness;

  private final boolean needsWitness;

  private LinuxMachine(ByteBuffer witness, boolean needsWitness) {
    this.needsWitness = needsWitness;
    this.witness = witness;
  }

  static Machine withoutWitness() {
    return new LinuxMachine(ByteBuffer.allocate(Long.BYTES), false);
  }

  /** The name has the path, too, because a copy of a directory has the same actor. */
  static Machine withWitness(DataDirectory directory) {
    int path = directory.path().toAbsolutePath().normalize().toString().hashCode();
    return withWitness(
        SHARED_MEMORY.resolve("rondo-%016x-%08x".formatted(directory.actor(), path)));
  }

  static Machine withWitness(Path file) {
    try {
      return new LinuxMachine(map(file), true);
    } catch (IOException | UnsupportedOperationException e) {
      LOG.info("this node has no witness, so it recovers after each crash: {}", e.toString());
      return new LinuxMachine(ByteBuffer.allocate(Long.BYTES), true);
    }
  }

  private static ByteBuffer map(Path file) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            file,
            Set.of(
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
      // every user can create files there, and the owner could truncate this one under the mapping
      if (!Files.getOwner(file, LinkOption.NOFOLLOW_LINKS)
          .equals(Files.getOwner(Path.of("/proc/self")))) {
        throw new IOException(file + " belongs to another user");
      }
      if (channel.size() < Long.BYTES) {
        // a full file system fails here, and not with a signal at the first commit
        channel.write(ByteBuffer.allocate(Long.BYTES), 0);
      }
      return channel.map(FileChannel.MapMode.READ_WRITE, 0, Long.BYTES);
    }
  }

  @Override
  public String bootId() {
    try {
      return Files.readString(BOOT_ID).strip();
    } catch (IOException notLinux) {
      return "";
    }
  }

  @Override
  public boolean needsWitness() {
    return needsWitness;
  }

  @Override
  public long witnessed() {
    return witness.getLong(0);
  }

  @Override
  public void witness(long logEnd) {
    witness.putLong(0, logEnd);
  }
}
