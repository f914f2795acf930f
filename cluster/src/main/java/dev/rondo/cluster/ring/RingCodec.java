package dev.rondo.cluster.ring;

import static dev.rondo.cluster.ring.Ring.require;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.cluster.upgrade.ClusterVersion;
import dev.rondo.storage.key.Slots;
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

  // The format follows from the cluster version. Formats 2 and 8 belong to TopologyCodec.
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
    FieldWriter out = new FieldWriter();
    byte format = format(ring);
    ClusterIdentity identity = ring.identity();
    out.u8(format);
    out.i64(ring.epoch());
    out.i64(ring.proposer().actor());
    out.i64(identity.founder().actor());
    if (format == WITH_IDENTITY) {
      out.u8(identity.version());
      out.i64(identity.bootstrapMillis());
      out.u8(
          (ring.keepsTogether() ? TOGETHER : 0)
              | (identity.isProvisional() ? PROVISIONAL : 0)
              | (identity.substitutions().isEmpty() ? 0 : SUBSTITUTED));
      write(identity.substitutions(), out);
    } else if (format >= NAMED) {
      out.i32(identity.leaseName());
    }
    out.u8(ring.replicas());
    Map<String, Integer> names = names(ring);
    out.u16(names.size());
    for (String name : names.keySet()) {
      byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
      out.u8(utf8.length).raw(utf8);
    }
    out.u16(ring.nodes().size());
    for (RingNode node : ring.nodes()) {
      out.i64(node.id().actor());
      out.u16(node.weight());
      out.u16(names.getOrDefault(node.rack(), 0));
      out.u16(names.getOrDefault(node.dataCentre(), 0));
    }
    return out.raw(runs(ring)).done();
  }

  private static void write(List<Substitution> substitutions, FieldWriter out) {
    if (!substitutions.isEmpty()) {
      out.u8(substitutions.size());
    }
    for (Substitution each : substitutions) {
      out.i64(each.epoch()).i64(each.lost().actor()).i64(each.fresh().actor());
    }
  }

  private static List<Substitution> substitutions(FieldReader in) {
    List<Substitution> all = new ArrayList<>();
    for (int left = in.u8(); left > 0; left--) {
      all.add(new Substitution(in.i64(), new NodeId(in.i64()), new NodeId(in.i64())));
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
      return decode(new FieldReader(bytes));
    } catch (MalformedMessageException e) {
      throw new IllegalArgumentException("ring is cut short", e);
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("ring has a malformed name", e);
    }
  }

  private static Ring decode(FieldReader in) throws CharacterCodingException {
    int format = in.u8();
    require(
        format == WITHOUT_FOUNDER || (format >= OLDEST && format <= WITH_IDENTITY),
        "ring has unknown version " + format);
    long epoch = in.i64();
    NodeId proposer = new NodeId(in.i64());
    NodeId founder = format == WITHOUT_FOUNDER ? proposer : new NodeId(in.i64());
    ClusterIdentity identity = ClusterIdentity.of(founder, ClusterVersion.OLDEST);
    boolean keepsTogether = format == OLDEST_TOGETHER || format == NAMED_TOGETHER;
    if (format == WITH_IDENTITY) {
      int version = in.u8();
      long bootstrapMillis = in.i64();
      int flags = in.u8();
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
      require(in.i32() == identity.leaseName(), "ring's lease name is not its founder's");
      identity = identity.upgradedTo(NAMED_VERSION);
    }
    int replicas = in.u8();
    List<String> names = new ArrayList<>();
    int nameCount = in.u16();
    require(nameCount <= 2 * Ring.MAX_NODES, "ring has too many names");
    for (int i = 0; i < nameCount; i++) {
      ByteBuffer name = ByteBuffer.wrap(in.raw(in.u8()));
      names.add(StandardCharsets.UTF_8.newDecoder().decode(name).toString());
    }
    int nodeCount = in.u16();
    require(nodeCount >= 1 && nodeCount <= Ring.MAX_NODES, "ring has too many nodes, or none");
    List<RingNode> nodes = new ArrayList<>();
    for (int i = 0; i < nodeCount; i++) {
      NodeId id = new NodeId(in.i64());
      require(i == 0 || nodes.get(i - 1).id().compareTo(id) < 0, "ring's nodes are not in order");
      int weight = in.u16();
      nodes.add(new RingNode(id, weight, name(in, names), name(in, names)));
    }
    int[] owners = owners(in, nodeCount);
    return new Ring(epoch, proposer, identity, replicas, keepsTogether, nodes, owners);
  }

  private static String name(FieldReader in, List<String> names) {
    int place = in.u16();
    require(place < names.size(), "ring is missing a name");
    return names.get(place);
  }

  private static int[] owners(FieldReader in, int nodeCount) {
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
}
