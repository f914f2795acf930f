package dev.rondo.cluster.ring;

import dev.rondo.cluster.ClusterVersion;
import dev.rondo.cluster.NodeId;
import dev.rondo.storage.key.Slots;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes a ring, formats 3 to 7; {@code cluster/RING.md} specifies them. Three equal nodes take
 * some 500 bytes, two hundred some 21 KiB.
 */
public final class RingCodec {
  /** More than any ring needs. */
  public static final int MAX_BYTES = 1 << 20;

  // The format follows from the cluster version. Format 2 is a topology with a plan.
  private static final byte WITHOUT_FOUNDER = 1;
  private static final byte OLDEST = 3;
  private static final byte OLDEST_TOGETHER = 4;
  private static final byte NAMED = 5;
  private static final byte NAMED_TOGETHER = 6;
  private static final byte WITH_IDENTITY = 7;

  /** The cluster version of formats 5 and 6. */
  private static final int NAMED_VERSION = 9;

  // The flags of format 7.
  private static final int TOGETHER = 1;
  private static final int PROVISIONAL = 2;
  private static final int SUBSTITUTED = 4;

  private RingCodec() {}

  /** Encodes a ring; equal rings have equal bytes. */
  public static byte[] encode(Ring ring) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      byte format = format(ring);
      ClusterIdentity identity = ring.identity();
      out.writeByte(format);
      out.writeLong(ring.epoch());
      out.writeLong(ring.proposer().actor());
      out.writeLong(identity.founder().actor());
      if (format == WITH_IDENTITY) {
        out.writeByte(identity.version());
        out.writeLong(identity.bootstrapMillis());
        out.writeByte(
            (ring.keepsTogether() ? TOGETHER : 0)
                | (identity.isProvisional() ? PROVISIONAL : 0)
                | (identity.substitutions().isEmpty() ? 0 : SUBSTITUTED));
        write(identity.substitutions(), out);
      } else if (format >= NAMED) {
        out.writeInt(identity.leaseName());
      }
      out.writeByte(ring.replicas());
      Map<String, Integer> names = names(ring);
      out.writeShort(names.size());
      for (String name : names.keySet()) {
        byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
        out.writeByte(utf8.length);
        out.write(utf8);
      }
      out.writeShort(ring.nodes().size());
      for (RingNode node : ring.nodes()) {
        out.writeLong(node.id().actor());
        out.writeShort(node.weight());
        out.writeShort(names.getOrDefault(node.rack(), 0));
        out.writeShort(names.getOrDefault(node.dataCentre(), 0));
      }
      out.write(runs(ring));
    } catch (IOException e) {
      throw new UncheckedIOException(e); // writing to memory does not fail
    }
    return bytes.toByteArray();
  }

  private static void write(List<Substitution> substitutions, DataOutputStream out)
      throws IOException {
    if (!substitutions.isEmpty()) {
      out.writeByte(substitutions.size());
    }
    for (Substitution each : substitutions) {
      out.writeLong(each.epoch());
      out.writeLong(each.lost().actor());
      out.writeLong(each.fresh().actor());
    }
  }

  private static List<Substitution> substitutions(ByteBuffer in) {
    List<Substitution> all = new ArrayList<>();
    for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
      all.add(new Substitution(in.getLong(), new NodeId(in.getLong()), new NodeId(in.getLong())));
    }
    return all;
  }

  private static byte format(Ring ring) {
    int version = ring.identity().version();
    if (version >= ClusterIdentity.COMPLETE_SINCE) {
      return WITH_IDENTITY;
    }
    if (version == NAMED_VERSION) {
      return ring.keepsTogether() ? NAMED_TOGETHER : NAMED;
    }
    return ring.keepsTogether() ? OLDEST_TOGETHER : OLDEST;
  }

  private static Map<String, Integer> names(Ring ring) {
    Map<String, Integer> names = new LinkedHashMap<>();
    for (RingNode node : ring.nodes()) {
      names.putIfAbsent(node.rack(), names.size());
      names.putIfAbsent(node.dataCentre(), names.size());
    }
    return names;
  }

  private static byte[] runs(Ring ring) {
    BitWriter bits = new BitWriter();
    int ownerBits = ownerBits(ring.nodes().size());
    int last = 0;
    for (int first = 0; first < Slots.COUNT; first = last) {
      last = first + 1;
      while (last < Slots.COUNT && ring.owner(last) == ring.owner(first)) {
        last++;
      }
      bits.write(ring.owner(first), ownerBits);
      bits.writeGamma(last - first);
    }
    return bits.toByteArray();
  }

  private static int ownerBits(int nodes) {
    return Integer.SIZE - Integer.numberOfLeadingZeros(nodes - 1);
  }

  /**
   * Decodes a ring.
   *
   * @throws IllegalArgumentException when the bytes are malformed
   */
  public static Ring decode(byte[] bytes) {
    require(bytes.length <= MAX_BYTES, "ring is larger than " + MAX_BYTES + " bytes");
    try {
      return decode(ByteBuffer.wrap(bytes));
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("ring is cut short", e);
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("ring has a malformed name", e);
    }
  }

  private static Ring decode(ByteBuffer in) throws CharacterCodingException {
    byte format = in.get();
    require(
        format == WITHOUT_FOUNDER || (format >= OLDEST && format <= WITH_IDENTITY),
        "ring has unknown version " + format);
    long epoch = in.getLong();
    NodeId proposer = new NodeId(in.getLong());
    NodeId founder = format == WITHOUT_FOUNDER ? proposer : new NodeId(in.getLong());
    ClusterIdentity identity = ClusterIdentity.of(founder, ClusterVersion.OLDEST);
    boolean keepsTogether = format == OLDEST_TOGETHER || format == NAMED_TOGETHER;
    if (format == WITH_IDENTITY) {
      int version = Byte.toUnsignedInt(in.get());
      long bootstrapMillis = in.getLong();
      int flags = Byte.toUnsignedInt(in.get());
      require(version >= ClusterIdentity.COMPLETE_SINCE, "ring's cluster version is too low");
      require(flags <= (TOGETHER | PROVISIONAL | SUBSTITUTED), "ring has unknown flags");
      identity =
          new ClusterIdentity(
              founder,
              version,
              bootstrapMillis,
              (flags & PROVISIONAL) != 0,
              (flags & SUBSTITUTED) == 0 ? List.of() : substitutions(in));
      keepsTogether = (flags & TOGETHER) != 0;
    } else if (format >= NAMED) {
      require(in.getInt() == identity.leaseName(), "ring's lease name is not its founder's");
      identity = identity.upgradedTo(NAMED_VERSION);
    }
    int replicas = Byte.toUnsignedInt(in.get());
    List<String> names = new ArrayList<>();
    int nameCount = Short.toUnsignedInt(in.getShort());
    require(nameCount <= 2 * Ring.MAX_NODES, "ring has too many names");
    for (int i = 0; i < nameCount; i++) {
      byte length = in.get();
      ByteBuffer name = slice(in, Byte.toUnsignedInt(length));
      names.add(StandardCharsets.UTF_8.newDecoder().decode(name).toString());
    }
    int nodeCount = Short.toUnsignedInt(in.getShort());
    require(nodeCount >= 1 && nodeCount <= Ring.MAX_NODES, "ring has too many nodes, or none");
    List<RingNode> nodes = new ArrayList<>();
    for (int i = 0; i < nodeCount; i++) {
      NodeId id = new NodeId(in.getLong());
      require(i == 0 || nodes.get(i - 1).id().compareTo(id) < 0, "ring's nodes are not in order");
      int weight = Short.toUnsignedInt(in.getShort());
      nodes.add(new RingNode(id, weight, name(in, names), name(in, names)));
    }
    int[] owners = owners(in, nodeCount);
    return new Ring(epoch, proposer, identity, replicas, keepsTogether, nodes, owners);
  }

  private static ByteBuffer slice(ByteBuffer in, int length) {
    if (length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    ByteBuffer slice = in.slice(in.position(), length);
    in.position(in.position() + length);
    return slice;
  }

  private static String name(ByteBuffer in, List<String> names) {
    int place = Short.toUnsignedInt(in.getShort());
    require(place < names.size(), "ring is missing a name");
    return names.get(place);
  }

  private static int[] owners(ByteBuffer in, int nodeCount) {
    BitReader bits = new BitReader(in);
    int ownerBits = ownerBits(nodeCount);
    int[] owners = new int[Slots.COUNT];
    int slot = 0;
    while (slot < owners.length) {
      int owner = bits.read(ownerBits);
      require(owner < nodeCount, "ring is missing an owner");
      require(slot == 0 || owners[slot - 1] != owner, "ring has adjacent runs of one owner");
      int length = bits.readGamma(Slots.COUNT);
      require(length <= owners.length - slot, "ring has too many slots");
      for (int end = slot + length; slot < end; slot++) {
        owners[slot] = owner;
      }
    }
    require(bits.atEnd(), "ring has trailing bytes");
    return owners;
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
