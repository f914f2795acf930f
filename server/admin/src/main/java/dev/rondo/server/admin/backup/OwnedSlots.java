package dev.rondo.server.admin.backup;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.storage.key.Slots;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The file of a part that names the slots of its node; see {@code server/BACKUP.md}. Rows of other
 * slots are stale: they may have been deleted since, and the tombstones purged.
 */
public final class OwnedSlots {
  public static final String FILE = "SLOTS";

  private static final byte VERSION = 1;

  private OwnedSlots() {}

  /** All slots. */
  public static BitSet all() {
    BitSet slots = new BitSet();
    slots.set(0, Slots.COUNT);
    return slots;
  }

  /**
   * The slots of a member. Outside the ring, its rows are leftovers.
   *
   * @param isDonor whether it has rows that no replica has yet, as may a node without a ring
   */
  public static BitSet of(NodeId node, @Nullable Topology topology, boolean isDonor) {
    return topology == null || isDonor ? all() : topology.slotsOf(node);
  }

  /**
   * Makes a checkpoint add the file, unless the node owns all slots.
   *
   * @param owned returns a new set each time
   */
  public static Consumer<Path> addedTo(Consumer<Path> checkpoint, Supplier<BitSet> owned) {
    return directory -> {
      BitSet slots = owned.get();
      checkpoint.accept(directory);
      slots.or(owned.get()); // a plan may have advanced meanwhile
      if (slots.cardinality() < Slots.COUNT) {
        write(directory.resolve(FILE), slots.toByteArray());
      }
    };
  }

  private static void write(Path file, byte[] bits) {
    byte[] bytes = new byte[1 + bits.length];
    bytes[0] = VERSION;
    System.arraycopy(bits, 0, bytes, 1, bits.length);
    try {
      Files.write(file, bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The slots to restore from a directory; all if it has no such file. */
  public static BitSet of(Path directory) {
    Path file = directory.resolve(FILE);
    if (!Files.exists(file)) {
      return all();
    }
    try {
      byte[] bytes = Files.readAllBytes(file);
      if (bytes.length == 0 || bytes[0] != VERSION) {
        throw new BackupException(file + " has a version that this program does not know");
      }
      return BitSet.valueOf(ByteBuffer.wrap(bytes, 1, bytes.length - 1));
    } catch (IOException e) {
      throw new BackupException("cannot read " + file + ": " + e.getMessage(), e);
    }
  }
}
