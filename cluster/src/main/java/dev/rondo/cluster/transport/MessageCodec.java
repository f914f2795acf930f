package dev.rondo.cluster.transport;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.transport.Message.Clock;
import dev.rondo.cluster.transport.Message.ClockReply;
import dev.rondo.cluster.transport.Message.FetchRows;
import dev.rondo.cluster.transport.Message.FetchRowsReply;
import dev.rondo.cluster.transport.Message.Forward;
import dev.rondo.cluster.transport.Message.ForwardReply;
import dev.rondo.cluster.transport.Message.Gossip;
import dev.rondo.cluster.transport.Message.Hashes;
import dev.rondo.cluster.transport.Message.HashesReply;
import dev.rondo.cluster.transport.Message.HintsDelivered;
import dev.rondo.cluster.transport.Message.LeaseReply;
import dev.rondo.cluster.transport.Message.LeaseRequest;
import dev.rondo.cluster.transport.Message.Promise;
import dev.rondo.cluster.transport.Message.PurgeRow;
import dev.rondo.cluster.transport.Message.RangesReply;
import dev.rondo.cluster.transport.Message.Read;
import dev.rondo.cluster.transport.Message.ReadChanges;
import dev.rondo.cluster.transport.Message.ReadKind;
import dev.rondo.cluster.transport.Message.ReadRanges;
import dev.rondo.cluster.transport.Message.ReadReply;
import dev.rondo.cluster.transport.Message.RepairRow;
import dev.rondo.cluster.transport.Message.Settle;
import dev.rondo.cluster.transport.Message.Status;
import dev.rondo.cluster.transport.Message.TopologyReply;
import dev.rondo.cluster.transport.Message.TopologyUpdate;
import dev.rondo.cluster.transport.Message.Versions;
import dev.rondo.cluster.transport.Message.VersionsReply;
import dev.rondo.cluster.transport.Message.Write;
import dev.rondo.cluster.transport.Message.WriteAll;
import dev.rondo.cluster.transport.Message.WriteReply;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.Varint;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.SlotLeaves;
import dev.rondo.storage.version.HybridClock;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Converts messages to bytes and back, as {@code cluster/PROTOCOL.md} specifies. A message is sent
 * as a head and a tail. The tail is the message's one large array, so it is not copied. The numbers
 * below are part of the protocol; the order of enum constants is not.
 */
public final class MessageCodec {
  /** The version of the encoding, the first byte of every head. */
  public static final int VERSION = 1;

  private static final int GOSSIP = 1;
  private static final int READ = 2;
  private static final int READ_REPLY = 3;
  private static final int WRITE = 4;
  private static final int WRITE_REPLY = 5;
  private static final int FORWARD = 6;
  private static final int FORWARD_REPLY = 7;
  private static final int HINTS_DELIVERED = 8;
  private static final int CLOCK = 9;
  private static final int CLOCK_REPLY = 10;
  private static final int CLIENT_WRITE = 11;
  private static final int LEASE_REQUEST = 12;
  private static final int LEASE_REPLY = 13;
  private static final int WRITE_ALL = 14;
  private static final int READ_CHANGES = 15;

  private static final int TOPOLOGY_UPDATE = 30;
  private static final int TOPOLOGY_REPLY = 31;
  private static final int FETCH_ROWS = 32;
  private static final int FETCH_ROWS_REPLY = 33;
  private static final int HASHES = 20;
  private static final int HASHES_REPLY = 21;
  private static final int VERSIONS = 22;
  private static final int VERSIONS_REPLY = 23;
  private static final int PROMISE = 24;
  private static final int SETTLE = 25;
  private static final int REPAIR_ROW = 26;
  private static final int PURGE_ROW = 27;
  private static final int READ_RANGES = 28;
  private static final int RANGES_REPLY = 29;
  private static final int RELAY = 80;
  private static final int RELAY_REPLY = 81;

  private static final byte[] NO_TAIL = {};

  private MessageCodec() {}

  /**
   * Encodes a message without copying arrays.
   *
   * @throws IllegalArgumentException when the message cannot be encoded: a negative timeout
   */
  public static Frame frame(Message message) {
    if (message instanceof Write m) {
      long hintFor = m.hintFor() == null ? 0 : m.hintFor().actor();
      return m.lease() == Write.NO_CLIENT
          ? frame(WRITE, m.key(), m.row(), m.id(), m.epoch(), hintFor)
          : frame(CLIENT_WRITE, m.key(), m.row(), m.id(), m.epoch(), hintFor, m.lease());
    } else if (message instanceof WriteAll m) {
      return frame(WRITE_ALL, null, m.changes(), m.id(), m.epoch(), m.lease());
    } else if (message instanceof WriteReply m) {
      return frame(WRITE_REPLY, null, NO_TAIL, m.id(), number(m.status()));
    } else if (message instanceof Read m) {
      return frame(READ, m.key(), NO_TAIL, m.id(), m.epoch(), number(m.kind()));
    } else if (message instanceof ReadChanges m) {
      return frame(READ_CHANGES, m.key(), m.version(), m.id(), m.epoch());
    } else if (message instanceof ReadReply m) {
      byte[] row = m.row();
      boolean found = row != null;
      return frame(
          READ_REPLY, null, row == null ? NO_TAIL : row, m.id(), number(m.status()), found ? 1 : 0);
    } else if (message instanceof Forward m) {
      if (m.timeoutMillis() < 0) {
        throw new IllegalArgumentException("negative timeout: " + m.timeoutMillis());
      }
      return frame(
          FORWARD, null, m.command(), m.id(), m.epoch(), m.sentMillis(), m.timeoutMillis());
    } else if (message instanceof ForwardReply m) {
      return frame(FORWARD_REPLY, null, m.reply(), m.id(), number(m.status()));
    } else if (message instanceof Gossip m) {
      return frame(GOSSIP, null, m.packet());
    } else if (message instanceof HintsDelivered m) {
      return frame(HINTS_DELIVERED, null, NO_TAIL, m.incarnation());
    } else if (message instanceof LeaseRequest m) {
      return frame(LEASE_REQUEST, null, m.slots(), m.id(), m.incarnation(), m.number(), m.heard());
    } else if (message instanceof LeaseReply m) {
      return frame(LEASE_REPLY, null, m.slots(), m.id(), m.after(), m.changed());
    } else if (message instanceof Clock m) {
      return frame(CLOCK, null, NO_TAIL, m.id());
    } else if (message instanceof ClockReply m) {
      return frame(
          CLOCK_REPLY,
          null,
          NO_TAIL,
          m.id(),
          m.machineMillis(),
          m.clockMillis(),
          m.agreed() ? 1 : 0,
          m.hybridTime());
    } else if (message instanceof TopologyUpdate m) {
      return frame(TOPOLOGY_UPDATE, null, m.topology(), m.id());
    } else if (message instanceof TopologyReply m) {
      return frame(TOPOLOGY_REPLY, null, NO_TAIL, m.id(), m.epoch(), m.ready() ? 1 : 0);
    } else if (message instanceof FetchRows m) {
      return frame(
          FETCH_ROWS,
          null,
          NO_TAIL,
          m.id(),
          m.epoch(),
          number(m.kind()),
          m.firstSlot(),
          m.lastSlot(),
          m.cursor(),
          m.maxBytes());
    } else if (message instanceof FetchRowsReply m) {
      return frame(FETCH_ROWS_REPLY, null, m.rows(), m.id(), number(m.status()), m.nextCursor());
    } else if (message instanceof Message.Relay m) {
      return frame(m.message())
          .within(
              RELAY,
              m.id(),
              m.from().actor(),
              m.to().actor(),
              number(m.connectionClass()),
              m.sentMillis(),
              m.timeoutMillis());
    } else if (message instanceof Message.RelayReply m) {
      long[] numbers = {m.id(), m.from().actor(), number(m.status())};
      return m.reply() == null
          ? frame(RELAY_REPLY, null, NO_TAIL, numbers)
          : frame(m.reply()).within(RELAY_REPLY, numbers);
    }
    return frameOfRepair(message);
  }

  private static Frame frameOfRepair(Message message) {
    if (message instanceof Hashes m) {
      int level = m.leaves() ? 1 : 0;
      return frame(HASHES, null, NO_TAIL, m.id(), m.epoch(), level, m.firstSlot(), m.lastSlot());
    } else if (message instanceof HashesReply m) {
      return frame(HASHES_REPLY, null, m.hashes(), m.id(), number(m.status()));
    } else if (message instanceof Versions m) {
      return frame(VERSIONS, null, NO_TAIL, m.id(), m.epoch(), m.slot(), m.leaf(), m.cursor());
    } else if (message instanceof VersionsReply m) {
      return frame(
          VERSIONS_REPLY,
          null,
          m.rows(),
          m.id(),
          number(m.status()),
          m.nextCursor(),
          m.settledUpTo());
    } else if (message instanceof Promise m) {
      return frame(PROMISE, null, NO_TAIL, m.id(), m.upTo());
    } else if (message instanceof Settle m) {
      return frame(SETTLE, null, m.slots(), m.id(), m.epoch(), m.upTo());
    } else if (message instanceof RepairRow m) {
      return frame(REPAIR_ROW, m.key(), m.row(), m.id(), m.epoch(), m.settledUpTo());
    } else if (message instanceof ReadRanges m) {
      return frame(READ_RANGES, m.key(), m.ranges(), m.id(), m.snapshot());
    } else if (message instanceof RangesReply m) {
      return frame(RANGES_REPLY, null, m.contents(), m.id(), number(m.status()), m.snapshot());
    } else if (message instanceof PurgeRow m) {
      return frame(PURGE_ROW, m.key(), NO_TAIL, m.id(), m.epoch(), m.upTo());
    }
    throw new AssertionError("a message without an encoding: " + message.getClass());
  }

  /** Whether messages of a type need a reply; their first number is their id. */
  static boolean isRequest(int type) {
    return switch (type) {
      case WRITE, CLIENT_WRITE, WRITE_ALL, READ, READ_CHANGES -> true;
      case FORWARD, CLOCK, LEASE_REQUEST, RELAY -> true;
      case TOPOLOGY_UPDATE, FETCH_ROWS -> true;
      case HASHES, VERSIONS, PROMISE, SETTLE, REPAIR_ROW, PURGE_ROW, READ_RANGES -> true;
      default -> false;
    };
  }

  private static Frame frame(int type, @Nullable Key key, byte[] tail, long... numbers) {
    return new Frame(type, numbers, key, tail);
  }

  /**
   * Decodes a message.
   *
   * @param head the complete head; read to its end
   * @param tail becomes part of the message
   * @throws IllegalArgumentException if the bytes cannot be decoded
   */
  public static Message read(ByteBuffer head, byte[] tail) {
    Message message;
    try {
      int version = head.get();
      if (version != VERSION) {
        throw new IllegalArgumentException("a message of unknown version " + version);
      }
      message = readBody(head, tail);
    } catch (BufferUnderflowException | StoreException e) {
      throw new IllegalArgumentException("a message's head is malformed", e);
    }
    if (head.hasRemaining()) {
      throw new IllegalArgumentException("a message's head is too long");
    }
    return message;
  }

  private static Message readBody(ByteBuffer head, byte[] tail) {
    int type = head.get();
    return switch (type) {
      case GOSSIP -> new Gossip(tail);
      case READ -> withoutTail(tail, readRead(head));
      case READ_REPLY -> readReadReply(head, tail);
      case READ_CHANGES -> {
        long id = Varint.read(head);
        long epoch = Varint.read(head);
        yield new ReadChanges(id, epoch, readKey(head), tail);
      }
      case WRITE -> readWrite(head, tail, false);
      case CLIENT_WRITE -> readWrite(head, tail, true);
      case WRITE_ALL -> new WriteAll(Varint.read(head), Varint.read(head), Varint.read(head), tail);
      case LEASE_REQUEST ->
          new LeaseRequest(
              Varint.read(head), Varint.read(head), Varint.read(head), Varint.read(head), tail);
      case LEASE_REPLY ->
          new LeaseReply(Varint.read(head), Varint.read(head), Varint.read(head), tail);
      case WRITE_REPLY -> withoutTail(tail, new WriteReply(Varint.read(head), readStatus(head)));
      case FORWARD ->
          new Forward(
              Varint.read(head),
              Varint.read(head),
              Varint.read(head),
              readTimeoutMillis(head),
              tail);
      case FORWARD_REPLY -> new ForwardReply(Varint.read(head), readStatus(head), tail);
      case HINTS_DELIVERED -> withoutTail(tail, new HintsDelivered(Varint.read(head)));
      case CLOCK -> withoutTail(tail, new Clock(Varint.read(head)));
      case CLOCK_REPLY -> withoutTail(tail, readClockReply(head));
      case TOPOLOGY_UPDATE -> new TopologyUpdate(Varint.read(head), tail);
      case TOPOLOGY_REPLY ->
          withoutTail(
              tail, new TopologyReply(Varint.read(head), Varint.read(head), readFlag(head)));
      case FETCH_ROWS -> withoutTail(tail, readFetchRows(head));
      case FETCH_ROWS_REPLY ->
          new FetchRowsReply(Varint.read(head), readStatus(head), Varint.read(head), tail);
      case RELAY -> readRelay(head, tail);
      case RELAY_REPLY -> readRelayReply(head, tail);
      default -> readBodyOfRepair(type, head, tail);
    };
  }

  private static Message readRelay(ByteBuffer head, byte[] tail) {
    long id = Varint.read(head);
    NodeId from = new NodeId(Varint.read(head));
    NodeId to = new NodeId(Varint.read(head));
    ConnectionClass connectionClass = readConnectionClass(head);
    long sentMillis = Varint.read(head);
    int timeoutMillis = readTimeoutMillis(head);
    Message message = readRelayed(head, tail);
    if (message instanceof Message.Reply) {
      throw new IllegalArgumentException("a reply is relayed as a request");
    }
    return new Message.Relay(id, from, to, connectionClass, sentMillis, timeoutMillis, message);
  }

  private static Message readRelayReply(ByteBuffer head, byte[] tail) {
    long id = Varint.read(head);
    NodeId from = new NodeId(Varint.read(head));
    Status status = readStatus(head);
    if (!head.hasRemaining()) {
      return withoutTail(tail, new Message.RelayReply(id, from, status, null));
    }
    if (readRelayed(head, tail) instanceof Message.Reply reply) {
      return new Message.RelayReply(id, from, status, reply);
    }
    throw new IllegalArgumentException("a request is relayed as a reply");
  }

  private static Message readRelayed(ByteBuffer head, byte[] tail) {
    int type = head.duplicate().get();
    if (type == RELAY || type == RELAY_REPLY) {
      throw new IllegalArgumentException("a message is relayed twice");
    }
    return readBody(head, tail);
  }

  private static int number(ConnectionClass connectionClass) {
    return switch (connectionClass) {
      case DATA -> 0;
      case GOSSIP -> 1;
      case BULK -> 2;
    };
  }

  private static ConnectionClass readConnectionClass(ByteBuffer head) {
    long number = Varint.read(head);
    for (ConnectionClass connectionClass : ConnectionClass.values()) {
      if (number(connectionClass) == number) {
        return connectionClass;
      }
    }
    throw new IllegalArgumentException("unknown class of connections " + number);
  }

  private static Message readBodyOfRepair(int type, ByteBuffer head, byte[] tail) {
    long id = Varint.read(head);
    return switch (type) {
      case HASHES -> withoutTail(tail, readHashes(id, head));
      case HASHES_REPLY -> new HashesReply(id, readStatus(head), tail);
      case VERSIONS ->
          withoutTail(
              tail,
              new Versions(
                  id,
                  Varint.read(head),
                  readInt(head, Slots.COUNT),
                  readInt(head, SlotLeaves.COUNT),
                  Varint.read(head)));
      case VERSIONS_REPLY ->
          new VersionsReply(id, readStatus(head), Varint.read(head), Varint.read(head), tail);
      case PROMISE -> withoutTail(tail, new Promise(id, Varint.read(head)));
      case SETTLE -> new Settle(id, Varint.read(head), Varint.read(head), tail);
      case REPAIR_ROW -> {
        long epoch = Varint.read(head);
        long settledUpTo = Varint.read(head);
        yield new RepairRow(id, epoch, settledUpTo, readKey(head), tail);
      }
      case READ_RANGES -> new ReadRanges(id, Varint.read(head), readKey(head), tail);
      case RANGES_REPLY -> new RangesReply(id, readStatus(head), Varint.read(head), tail);
      case PURGE_ROW -> {
        long epoch = Varint.read(head);
        long upTo = Varint.read(head);
        yield withoutTail(tail, new PurgeRow(id, epoch, upTo, readKey(head)));
      }
      default -> throw new IllegalArgumentException("a message of unknown type " + type);
    };
  }

  private static Hashes readHashes(long id, ByteBuffer head) {
    long epoch = Varint.read(head);
    boolean leaves = readInt(head, 2) == 1;
    int firstSlot = readInt(head, Slots.COUNT);
    int lastSlot = readInt(head, Slots.COUNT);
    if (firstSlot > lastSlot || (leaves && firstSlot < lastSlot)) {
      throw new IllegalArgumentException("no slots " + firstSlot + " to " + lastSlot);
    }
    return new Hashes(id, epoch, leaves, firstSlot, lastSlot);
  }

  /** A number below a bound. */
  private static int readInt(ByteBuffer head, int bound) {
    long number = Varint.read(head);
    if (number < 0 || number >= bound) {
      throw new IllegalArgumentException("a number out of range: " + number);
    }
    return (int) number;
  }

  private static Read readRead(ByteBuffer head) {
    long id = Varint.read(head);
    long epoch = Varint.read(head);
    ReadKind kind = readKind(head);
    return new Read(id, epoch, readKey(head), kind);
  }

  private static Message readReadReply(ByteBuffer head, byte[] tail) {
    long id = Varint.read(head);
    Status status = readStatus(head);
    return readFlag(head)
        ? new ReadReply(id, status, tail)
        : withoutTail(tail, new ReadReply(id, status, null));
  }

  private static boolean readFlag(ByteBuffer head) {
    long flag = Varint.read(head);
    if (flag != 0 && flag != 1) {
      throw new IllegalArgumentException("neither 0 nor 1: " + flag);
    }
    return flag == 1;
  }

  private static ClockReply readClockReply(ByteBuffer head) {
    long id = Varint.read(head);
    long machineMillis = readMillis(Varint.read(head));
    long clockMillis = readMillis(Varint.read(head));
    boolean agreed = readFlag(head);
    long hybridTime = Varint.read(head);
    readMillis(HybridClock.millisOf(hybridTime));
    return new ClockReply(id, machineMillis, clockMillis, agreed, hybridTime);
  }

  private static long readMillis(long millis) {
    if (millis != ClockReply.bounded(millis)) {
      throw new IllegalArgumentException("no time: " + millis);
    }
    return millis;
  }

  private static FetchRows readFetchRows(ByteBuffer head) {
    long id = Varint.read(head);
    long epoch = Varint.read(head);
    ReadKind kind = readKind(head);
    int first = readBelow(head, Slots.COUNT);
    int last = readBelow(head, Slots.COUNT);
    if (last < first) {
      throw new IllegalArgumentException("slots in the wrong order");
    }
    long cursor = Varint.read(head);
    return new FetchRows(id, epoch, kind, first, last, cursor, readBelow(head, Integer.MAX_VALUE));
  }

  private static int readBelow(ByteBuffer head, int bound) {
    long number = Varint.read(head);
    if (number < 0 || number >= bound) {
      throw new IllegalArgumentException("number out of range: " + number);
    }
    return (int) number;
  }

  private static Write readWrite(ByteBuffer head, byte[] tail, boolean isOfClient) {
    long id = Varint.read(head);
    long epoch = Varint.read(head);
    long hintFor = Varint.read(head);
    long lease = isOfClient ? Varint.read(head) : Write.NO_CLIENT;
    return new Write(
        id, epoch, readKey(head), tail, hintFor == 0 ? null : new NodeId(hintFor), lease);
  }

  private static int readTimeoutMillis(ByteBuffer head) {
    long millis = Varint.read(head);
    if (millis < 0 || millis > Integer.MAX_VALUE) {
      throw new IllegalArgumentException("timeout out of range: " + millis);
    }
    return (int) millis;
  }

  /** A key is the rest of the head. */
  private static Key readKey(ByteBuffer head) {
    int database = head.get() & 0xFF;
    byte[] bytes = new byte[head.remaining()];
    head.get(bytes);
    return new Key(database, bytes);
  }

  private static Message withoutTail(byte[] tail, Message message) {
    if (tail.length > 0) {
      throw new IllegalArgumentException("an unexpected tail");
    }
    return message;
  }

  private static int number(Status status) {
    return switch (status) {
      case OK -> 0;
      case NOT_MINE -> 1;
      case OVERLOADED -> 2;
      case NOT_READY -> 3;
      case FAILED -> 4;
      case NEEDS_ENTRY -> 5;
      case UNREADABLE -> 6;
      case SUPERSEDED -> 7;
      case OK_LEASED -> 8;
      case OK_HOLDER -> 9;
    };
  }

  private static Status readStatus(ByteBuffer head) {
    long number = Varint.read(head);
    for (Status status : Status.values()) {
      if (number(status) == number) {
        return status;
      }
    }
    throw new IllegalArgumentException("unknown status " + number);
  }

  private static int number(ReadKind kind) {
    return switch (kind) {
      case FULL -> 0;
      case VERSION -> 1;
      case FULL_OR_OFFER -> 2;
    };
  }

  private static ReadKind readKind(ByteBuffer head) {
    long number = Varint.read(head);
    for (ReadKind kind : ReadKind.values()) {
      if (number(kind) == number) {
        return kind;
      }
    }
    throw new IllegalArgumentException("unknown kind of read " + number);
  }
}
