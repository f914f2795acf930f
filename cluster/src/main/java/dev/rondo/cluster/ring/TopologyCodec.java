package dev.rondo.cluster.ring;

import static dev.rondo.cluster.ring.Ring.require;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import java.util.List;

/**
 * Encodes a topology: a ring alone as {@link RingCodec} does, a ring with a plan in format 2, and
 * either with {@link Donors} in format 8; {@code cluster/RING.md} specifies them.
 */
public final class TopologyCodec {
  private static final byte WITH_PLAN = 2;
  private static final byte WITH_DONORS = 8;
  private static final int DONOR_BYTES = 8 + 4;

  private TopologyCodec() {}

  /** Encodes a topology; equal ones have equal bytes. */
  public static byte[] encode(Topology topology) {
    byte[] ring = RingCodec.encode(topology.ring());
    Plan plan = topology.plan();
    if (plan == null) {
      return ring;
    }
    FieldWriter out = new FieldWriter().u8(WITH_PLAN);
    out.u8(number(plan.kind())).u8(number(plan.phase())).u16(plan.gone().size());
    plan.gone().forEach(node -> out.i64(node.actor()));
    return out.i32(ring.length).raw(ring).raw(RingCodec.encode(plan.other())).done();
  }

  /** Encodes a topology with the donors of its cluster. */
  public static byte[] encode(Topology topology, Donors donors) {
    if (donors.equals(Donors.NONE)) {
      return encode(topology);
    }
    FieldWriter out = new FieldWriter().u8(WITH_DONORS).u16(donors.entries().size());
    donors.entries().forEach(entry -> out.i64(entry.node().actor()).i32(entry.step()));
    return out.raw(encode(topology)).done();
  }

  /**
   * Decodes the donors that precede a topology.
   *
   * @throws IllegalArgumentException when the bytes are malformed
   */
  public static Donors decodeDonors(byte[] bytes) {
    return hasDonors(bytes) ? readDonors(new FieldReader(bytes)) : Donors.NONE;
  }

  private static boolean hasDonors(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == WITH_DONORS;
  }

  private static Donors readDonors(FieldReader in) {
    try {
      in.expectVersion(WITH_DONORS);
      return new Donors(
          in.shortList(DONOR_BYTES, () -> new Donors.Entry(new NodeId(in.i64()), in.i32())));
    } catch (MalformedMessageException e) {
      throw new IllegalArgumentException("donors are cut short", e);
    }
  }

  /**
   * Decodes a topology.
   *
   * @throws IllegalArgumentException when the bytes are malformed
   */
  public static Topology decode(byte[] bytes) {
    FieldReader in = new FieldReader(bytes);
    if (hasDonors(bytes)) {
      var _ = readDonors(in);
    }
    return decodeWithoutDonors(in.rest());
  }

  private static Topology decodeWithoutDonors(byte[] bytes) {
    if (bytes.length == 0 || bytes[0] != WITH_PLAN) {
      return Topology.of(RingCodec.decode(bytes));
    }
    require(bytes.length <= 2 * RingCodec.MAX_BYTES, "topology is too large");
    try {
      return decodePlanned(new FieldReader(bytes));
    } catch (MalformedMessageException e) {
      throw new IllegalArgumentException("topology is cut short", e);
    }
  }

  private static Topology decodePlanned(FieldReader in) {
    in.expectVersion(WITH_PLAN);
    Plan.Kind kind = kind(in.u8());
    Plan.Phase phase = phase(in.u8());
    List<NodeId> gone = in.shortList(Long.BYTES, () -> new NodeId(in.i64()));
    Ring ring = RingCodec.decode(in.raw(in.i32()));
    Ring other = RingCodec.decode(in.rest());
    require(
        ring.epoch() == other.epoch() && ring.proposer().equals(other.proposer()),
        "rings of a topology differ in their epoch");
    require(
        ring.identity().equals(other.identity()), "rings of a topology differ in their identity");
    return new Topology(ring, new Plan(kind, phase, other, gone));
  }

  private static int number(Plan.Kind kind) {
    return switch (kind) {
      case JOIN -> 1;
      case LEAVE -> 2;
      case REPLACE -> 3;
      case REWEIGH -> 4;
      case REARRANGE -> 5;
    };
  }

  private static Plan.Kind kind(int number) {
    for (Plan.Kind kind : Plan.Kind.values()) {
      if (number(kind) == number) {
        return kind;
      }
    }
    throw new IllegalArgumentException("no such kind of plan: " + number);
  }

  private static int number(Plan.Phase phase) {
    return switch (phase) {
      case PREPARE -> 1;
      case MOVE -> 2;
      case SWITCH -> 3;
    };
  }

  private static Plan.Phase phase(int number) {
    for (Plan.Phase phase : Plan.Phase.values()) {
      if (number(phase) == number) {
        return phase;
      }
    }
    throw new IllegalArgumentException("no such phase of a plan: " + number);
  }
}
