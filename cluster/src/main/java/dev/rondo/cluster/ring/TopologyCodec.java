package dev.rondo.cluster.ring;

import dev.rondo.cluster.NodeId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a topology: a ring alone as {@link RingCodec} does, a ring with a plan in format 2;
 * {@code cluster/RING.md} specifies both.
 */
public final class TopologyCodec {
  private static final byte WITH_PLAN = 2;

  private TopologyCodec() {}

  /** Encodes a topology; equal ones have equal bytes. */
  public static byte[] encode(Topology topology) {
    byte[] ring = RingCodec.encode(topology.ring());
    Plan plan = topology.plan();
    if (plan == null) {
      return ring;
    }
    byte[] other = RingCodec.encode(plan.other());
    int gone = plan.gone().size();
    ByteBuffer bytes = ByteBuffer.allocate(5 + 8 * gone + 4 + ring.length + other.length);
    bytes.put(WITH_PLAN).put((byte) number(plan.kind())).put((byte) number(plan.phase()));
    bytes.putShort((short) gone);
    plan.gone().forEach(node -> bytes.putLong(node.actor()));
    bytes.putInt(ring.length).put(ring).put(other);
    return bytes.array();
  }

  /**
   * Decodes a topology.
   *
   * @throws IllegalArgumentException when the bytes are malformed
   */
  public static Topology decode(byte[] bytes) {
    if (bytes.length == 0 || bytes[0] != WITH_PLAN) {
      return Topology.of(RingCodec.decode(bytes));
    }
    require(bytes.length <= 2 * RingCodec.MAX_BYTES, "topology is too large");
    try {
      return decodePlanned(ByteBuffer.wrap(bytes, 1, bytes.length - 1));
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("topology is cut short", e);
    }
  }

  private static Topology decodePlanned(ByteBuffer in) {
    Plan.Kind kind = kind(in.get());
    Plan.Phase phase = phase(in.get());
    List<NodeId> gone = new ArrayList<>();
    for (int left = Short.toUnsignedInt(in.getShort()); left > 0; left--) {
      gone.add(new NodeId(in.getLong()));
    }
    Ring ring = RingCodec.decode(slice(in, in.getInt()));
    Ring other = RingCodec.decode(slice(in, in.remaining()));
    require(
        ring.epoch() == other.epoch() && ring.proposer().equals(other.proposer()),
        "rings of a topology differ in their epoch");
    require(
        ring.identity().equals(other.identity()), "rings of a topology differ in their identity");
    return new Topology(ring, new Plan(kind, phase, other, gone));
  }

  private static byte[] slice(ByteBuffer in, int length) {
    require(length >= 0 && length <= in.remaining(), "topology is missing a ring");
    byte[] slice = new byte[length];
    in.get(slice);
    return slice;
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

  private static Plan.Kind kind(byte number) {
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

  private static Plan.Phase phase(byte number) {
    for (Plan.Phase phase : Plan.Phase.values()) {
      if (number(phase) == number) {
        return phase;
      }
    }
    throw new IllegalArgumentException("no such phase of a plan: " + number);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
