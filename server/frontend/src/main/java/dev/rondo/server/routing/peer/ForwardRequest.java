package dev.rondo.server.routing.peer;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.BatchLocks;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.network.transport.Kind;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.cluster.upgrade.KeptFor;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.acl.ForeignAccounts;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.keyspace.blocking.WaitTarget;
import dev.rondo.server.keyspace.events.KeyNotification;
import dev.rondo.server.routing.peer.ForwardRequest.Caller;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.SubscriptionKind;
import dev.rondo.server.session.WatchedKeys;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.util.BitSet;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A request from one node's command layer to another's. Each record declares its number, and how it
 * is written and read, in a {@link Kind}; {@code server/FORWARD.md} specifies the bytes.
 */
public sealed interface ForwardRequest {
  /** Client names and addresses are truncated to this length; they are only displayed. */
  int MAX_TEXT_CHARACTERS = 255;

  int MAX_CATALOG_BYTES = 256 << 20;

  /** The most events or keys in one request. */
  int MAX_BATCH = 100_000;

  // An index is a wire code, so new kinds must be appended.
  List<SubscriptionKind> SUBSCRIPTION_KINDS =
      List.of(SubscriptionKind.CHANNEL, SubscriptionKind.SHARD_CHANNEL, SubscriptionKind.PATTERN);
  List<SubscriptionKind> CHANNEL_KINDS = SUBSCRIPTION_KINDS.subList(0, 2);

  /**
   * The client for which a command runs.
   *
   * @param respVersion in which its reply is encoded
   * @param clientName what CLIENT SETNAME set, for the slow log
   * @param clientAddress {@code host:port}, for MONITOR and the slow log
   * @param user the permissions of its scripts, see {@link ForeignAccounts#textOf}; empty if
   *     unrestricted
   * @param since a hybrid time before the first attempt of an idempotent write; 0 for none
   * @param isRetry whether an earlier attempt may have run
   */
  record Caller(
      int database,
      RespVersion respVersion,
      Consistency consistency,
      String clientName,
      String clientAddress,
      String user,
      long since,
      boolean isRetry) {
    /** A level's index is its wire code, so new levels must be appended. */
    private static final List<Level.Named> NAMED_LEVELS =
        List.of(
            Level.Named.ONE,
            Level.Named.TWO,
            Level.Named.THREE,
            Level.Named.QUORUM,
            Level.Named.ALL,
            Level.Named.LOCAL_ONE,
            Level.Named.LOCAL_QUORUM,
            Level.Named.EACH_QUORUM,
            Level.Named.SERIAL,
            Level.Named.LOCAL_SERIAL);

    private static final int NUMBERED_LEVEL = 0x80;

    public static Caller of(Session session, Consistency consistency) {
      return new Caller(
          session.database(),
          session.respVersion(),
          consistency,
          cut(session.name()),
          cut(addressOf(session)),
          "",
          0,
          false);
    }

    /** A caller whose scripts are limited to the permissions of the client's user. */
    public static Caller withUser(Session session, Consistency consistency) {
      Caller caller = of(session, consistency);
      return session.access().account().isUnrestricted()
          ? caller
          : new Caller(
              caller.database,
              caller.respVersion,
              caller.consistency,
              caller.clientName,
              caller.clientAddress,
              ForeignAccounts.textOf(session.access().account()),
              0,
              false);
    }

    /**
     * The address that identifies the client's writes on other nodes. All clients of a Unix socket
     * have port 0, so the client's id takes the place of the port.
     */
    private static String addressOf(Session session) {
      String address = session.connection().remoteAddress();
      return session.connection().isUnixSocket()
          ? address.substring(0, address.length() - 1) + session.id()
          : address;
    }

    private static String cut(String text) {
      return text.substring(0, Math.min(text.length(), MAX_TEXT_CHARACTERS));
    }

    /**
     * Writes all fields except the user and the retry fields, which precede the request's number.
     */
    private FieldWriter write(FieldWriter out) {
      out.u8(database).u8(respVersion == RespVersion.RESP3 ? 3 : 2);
      out.u8(code(consistency.read())).u8(code(consistency.write()));
      return out.text(clientName).text(clientAddress);
    }

    private static Caller read(RequestReader in) {
      int database = in.u8();
      int resp = in.u8();
      if (resp != 2 && resp != 3) {
        throw new MalformedMessageException("unknown version of RESP " + resp);
      }
      return new Caller(
          database,
          resp == 3 ? RespVersion.RESP3 : RespVersion.RESP2,
          new Consistency(level(in.u8()), level(in.u8())),
          in.text(),
          in.text(),
          in.user,
          in.since,
          in.isRetry);
    }

    /** Skips an encoded caller, and returns its database. */
    static int readDatabase(FieldReader in) {
      int database = in.u8();
      var _ = in.u8() + in.u16();
      in.skipBytes();
      in.skipBytes();
      return database;
    }

    private static int code(Level level) {
      if (level instanceof Level.Named named) {
        return NAMED_LEVELS.indexOf(named);
      }
      return NUMBERED_LEVEL | ((Level.Count) level).number();
    }

    private static Level level(int code) {
      if (code < NAMED_LEVELS.size()) {
        return NAMED_LEVELS.get(code);
      }
      int number = code & ~NUMBERED_LEVEL;
      if (code < NUMBERED_LEVEL || number < 1 || number > Level.Count.MAX) {
        throw new MalformedMessageException("unknown level " + code);
      }
      return new Level.Count(number);
    }
  }

  /** A request that runs a client's commands. */
  sealed interface OfClient extends ForwardRequest {
    Caller caller();

    /** Returns a copy of this request in which the function has replaced each command. */
    OfClient map(UnaryOperator<byte[][]> command);
  }

  /** One command; answered with its reply in RESP. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Command(Caller caller, byte[][] arguments) implements OfClient {
    static final Kind<Command, RequestReader> KIND =
        new Kind<>(
            1,
            (m, out) -> m.caller.write(out).arguments(m.arguments),
            in -> new Command(Caller.read(in), in.arguments()));

    @Override
    public OfClient map(UnaryOperator<byte[][]> command) {
      return new Command(caller, command.apply(arguments));
    }
  }

  /** A read whose reply is too long for one message; answered with the first {@link ReplyPart}. */
  record LongRead(Command command) implements ForwardRequest {
    static final Kind<LongRead, RequestReader> KIND =
        new Kind<>(
            20,
            (m, out) -> Command.KIND.writer().accept(m.command, out),
            in -> new LongRead(Command.KIND.reader().apply(in)));
  }

  /**
   * An encoded command or transaction of a client with NOLOOP; answered with the changes that it
   * made, and its own answer.
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record NoLoop(byte[] request) implements ForwardRequest {
    static final Kind<NoLoop, RequestReader> KIND =
        new Kind<>(
            70, (m, out) -> out.bytes(m.request), in -> new NoLoop(in.bytes(Integer.MAX_VALUE)));
  }

  /**
   * An encoded command or transaction whose EVALSHA commands rely on the receiver's script cache.
   * If that lacks a script, nothing runs, and the answer is empty.
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record ByHash(byte[] request) implements ForwardRequest {
    static final Kind<ByHash, RequestReader> KIND =
        new Kind<>(
            83, (m, out) -> out.bytes(m.request), in -> new ByHash(in.bytes(Integer.MAX_VALUE)));
  }

  /**
   * An encoded command or batch on one key that the sender has locked; answered as that request.
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record UnderLock(BatchLocks.Id lock, byte[] request) implements ForwardRequest {
    static final Kind<UnderLock, RequestReader> KIND =
        new Kind<>(
            84,
            (m, out) -> out.i64(m.lock.executor()).i64(m.lock.attempt()).bytes(m.request),
            in ->
                new UnderLock(new BatchLocks.Id(in.i64(), in.i64()), in.bytes(Integer.MAX_VALUE)));
  }

  /** Continues a {@link LongRead}; answered with a {@link ReplyPart}. */
  record NextPart(long number) implements ForwardRequest {
    static final Kind<NextPart, RequestReader> KIND =
        new Kind<>(21, (m, out) -> out.i64(m.number), in -> new NextPart(in.i64()));
  }

  /** Queued commands, to be run as one; answered with a {@link TransactionReply}. */
  record Transaction(Caller caller, List<byte[][]> queue, WatchedKeys watched) implements OfClient {
    static final Kind<Transaction, RequestReader> KIND =
        new Kind<>(
            2,
            (m, out) -> m.writeWatched(m.caller.write(out).commands(m.queue)),
            in ->
                new Transaction(
                    Caller.read(in), in.list(2, Integer.MAX_VALUE, in::arguments), in.watched()));

    @Override
    public OfClient map(UnaryOperator<byte[][]> command) {
      return new Transaction(caller, Lists.map(queue, command), watched);
    }

    private void writeWatched(FieldWriter out) {
      out.varint(watched.size());
      for (Key key : watched.keys()) {
        out.key(key);
        switch (watched.state(key)) {
          case WatchedKeys.Absence absence when absence.equals(WatchedKeys.Absence.UNDATED) ->
              out.u8(0);
          case WatchedKeys.Version(VectorClock clock, long elementsTime, long expiryTime) ->
              out.u8(1).clock(clock).i64(elementsTime).i64(expiryTime);
          case WatchedKeys.Absence(VectorClock changes, long since) ->
              out.u8(2).clock(changes).i64(since);
        }
      }
    }
  }

  /**
   * Consecutive commands of a client, to be run as one; answered with a {@link TransactionReply}.
   * It may end after any of its members, and the reply then covers only those that ran.
   *
   * @param members each is one command, or the commands of a MULTI
   */
  record DivisibleBatch(Caller caller, List<List<byte[][]>> members) implements OfClient {
    static final Kind<DivisibleBatch, RequestReader> KIND =
        new Kind<>(
            82,
            (m, out) -> m.caller.write(out).list(m.members, out::commands),
            in ->
                new DivisibleBatch(
                    Caller.read(in),
                    in.list(
                        1, Integer.MAX_VALUE, () -> in.list(2, Integer.MAX_VALUE, in::arguments))));

    @Override
    public OfClient map(UnaryOperator<byte[][]> command) {
      return new DivisibleBatch(caller, Lists.map(members, member -> Lists.map(member, command)));
    }
  }

  /**
   * Asks for some of the live keys that the node holds; answered with a {@link
   * dev.rondo.storage.store.ScanChunk}.
   *
   * @param cursor where to begin
   * @param maxKeys the approximate limit on the number of keys
   * @param lastSlot the last slot to scan
   */
  record Scan(int database, long cursor, int maxKeys, int lastSlot) implements ForwardRequest {
    @KeptFor(version = 12)
    static final Kind<Scan, RequestReader> KIND =
        new Kind<>(
            3,
            (m, out) -> out.u8(m.database).i64(m.cursor).varint(m.maxKeys).u16(m.lastSlot),
            in -> new Scan(in.u8(), in.i64(), in.varint(10_000), in.slot()));
  }

  /**
   * Asks for the node's next live keys and write intents; answered with a {@link ReplicaChunk}.
   *
   * @param epoch of the sender's ring
   * @param maxKeys the approximate limit on the number of keys
   */
  record ScanReplica(long epoch, Level level, int database, long cursor, int maxKeys)
      implements ForwardRequest {
    static final Kind<ScanReplica, RequestReader> KIND =
        new Kind<>(
            100,
            (m, out) ->
                out.i64(m.epoch)
                    .u8(Caller.code(m.level))
                    .u8(m.database)
                    .i64(m.cursor)
                    .varint(m.maxKeys),
            in ->
                new ScanReplica(
                    in.i64(),
                    Caller.level(in.u8()),
                    in.u8(),
                    RequestReader.cursor(in),
                    in.varint(10_000)));
  }

  /**
   * Asks for the numbers of keys in those of some slots for which the node's copy alone satisfies a
   * level; answered with {@link SlotSizes}.
   *
   * @param epoch of the sender's ring
   */
  record CountSlots(long epoch, Level level, int database, BitSet slots) implements ForwardRequest {
    static final Kind<CountSlots, RequestReader> KIND =
        new Kind<>(
            101,
            (m, out) ->
                out.i64(m.epoch)
                    .u8(Caller.code(m.level))
                    .u8(m.database)
                    .bytes(m.slots.toByteArray()),
            in ->
                new CountSlots(in.i64(), Caller.level(in.u8()), in.u8(), RequestReader.slots(in)));
  }

  /**
   * A message for the clients of the node; answered with nothing.
   *
   * @param kind CHANNEL or SHARD_CHANNEL
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Publish(SubscriptionKind kind, byte[] channel, byte[] message) implements ForwardRequest {
    @KeptFor(version = 12)
    static final Kind<Publish, RequestReader> KIND =
        new Kind<>(
            5,
            (m, out) ->
                out.u8(SUBSCRIPTION_KINDS.indexOf(m.kind)).bytes(m.channel).bytes(m.message),
            in -> new Publish(in.oneOf(CHANNEL_KINDS), in.bulk(), in.bulk()));
  }

  /** What a stream of {@link Messages} carries. */
  sealed interface Message {
    /** The message of a PUBLISH. */
    record Published(Publish publish) implements Message {}

    /** A keyspace event. */
    record Event(KeyNotification notification) implements Message {}

    default List<byte[]> channels() {
      return switch (this) {
        case Published(Publish publish) -> List.of(publish.channel());
        case Event(KeyNotification event) -> event.channels();
      };
    }

    default long bytes() {
      return switch (this) {
        case Published(Publish publish) ->
            (long) publish.channel().length + publish.message().length;
        case Event(KeyNotification event) -> event.key().bytes().length;
      };
    }

    private void write(FieldWriter out) {
      switch (this) {
        case Published(Publish publish) -> Publish.KIND.writer().accept(publish, out.flag(false));
        case Event(KeyNotification event) -> Events.write(event, out.flag(true));
      }
    }

    private static Message read(RequestReader in) {
      return in.flag()
          ? new Event(Events.read(in))
          : new Published(Publish.KIND.reader().apply(in));
    }
  }

  /**
   * Messages that a stream has dropped.
   *
   * @param ageMillis how long ago the last of them was published
   * @param channels empty if there are too many to list
   */
  record Gap(long ageMillis, List<String> channels) {}

  /**
   * A batch of a stream of messages; answered with the number of receivers of each.
   *
   * @param stream the id of the stream
   * @param first the number of the first message
   * @param gap the messages that were dropped before it; null for none
   * @param messages empty if the stream rests
   */
  record Messages(NodeId sender, long stream, long first, @Nullable Gap gap, List<Message> messages)
      implements ForwardRequest {
    static final Kind<Messages, RequestReader> KIND =
        new Kind<>(
            102,
            Messages::write,
            in ->
                new Messages(
                    new NodeId(in.i64()),
                    in.i64(),
                    in.varint(),
                    in.flag() ? new Gap(in.varint(), in.names()) : null,
                    in.list(4, MAX_BATCH, () -> Message.read(in))));

    private void write(FieldWriter out) {
      out.i64(sender.actor()).i64(stream).varint(first).flag(gap != null);
      if (gap != null) {
        out.varint(gap.ageMillis()).list(gap.channels(), name -> out.bytes(Bytes.of(name)));
      }
      out.list(messages, message -> message.write(out));
    }
  }

  /**
   * Asks how many clients of the node a message would reach; answered with a number.
   *
   * @param kind CHANNEL or SHARD_CHANNEL
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Receivers(SubscriptionKind kind, byte[] channel) implements ForwardRequest {
    static final Kind<Receivers, RequestReader> KIND =
        new Kind<>(
            103,
            (m, out) -> out.u8(SUBSCRIPTION_KINDS.indexOf(m.kind)).bytes(m.channel),
            in -> new Receivers(in.oneOf(CHANNEL_KINDS), in.bulk()));
  }

  /** Asks for a hybrid time later than all that the node has seen; answered with a number. */
  record Time() implements ForwardRequest {
    static final Kind<Time, RequestReader> KIND = new Kind<>(6, (_, _) -> {}, _ -> new Time());
  }

  /** Answered with nothing, as soon as CLIENT PAUSE does not hold back writes. */
  record AwaitUnpaused() implements ForwardRequest {
    static final Kind<AwaitUnpaused, RequestReader> KIND =
        new Kind<>(30, (_, _) -> {}, _ -> new AwaitUnpaused());
  }

  /** Asks how many keys the node holds; answered with a number. */
  record Count(int database) implements ForwardRequest {
    @KeptFor(version = 12)
    static final Kind<Count, RequestReader> KIND =
        new Kind<>(4, (m, out) -> out.u8(m.database), in -> new Count(in.u8()));
  }

  /**
   * Asks whether a key of which the node is a replica has data; answered with a number, see {@link
   * dev.rondo.server.keyspace.blocking.AwaitedKeys}.
   *
   * @param seen the answer to the previous poll; 0 when there was none
   */
  record Await(WaitTarget waitTarget, long seen, int timeoutMillis) implements ForwardRequest {
    static final Kind<Await, RequestReader> KIND = new Kind<>(8, Await::write, Await::read);

    private void write(FieldWriter out) {
      Key key = waitTarget.key();
      out.u8(key.database()).u8(waitTarget.type().code()).bytes(key.bytes());
      out.i64(seen).varint(timeoutMillis);
    }

    private static Await read(RequestReader in) {
      int database = in.u8();
      DataType type = DataType.ofCode(in.u8());
      return new Await(
          new WaitTarget(new Key(database, in.bulk()), type), in.i64(), in.varint(1000));
    }
  }

  /** Asks for a lease on the node's {@link ChannelFilter}; answered with the filter. */
  record LeaseFilter(NodeId holder) implements ForwardRequest {
    static final Kind<LeaseFilter, RequestReader> KIND =
        new Kind<>(
            80, (m, out) -> out.i64(m.holder.actor()), in -> new LeaseFilter(new NodeId(in.i64())));
  }

  /** Ends the leases on the sender's filter; answered with nothing. */
  record RevokeFilter(NodeId grantor) implements ForwardRequest {
    static final Kind<RevokeFilter, RequestReader> KIND =
        new Kind<>(
            81,
            (m, out) -> out.i64(m.grantor.actor()),
            in -> new RevokeFilter(new NodeId(in.i64())));
  }

  /** Keyspace notifications for the node's subscribers; no answer. */
  record Events(List<KeyNotification> notifications) implements ForwardRequest {
    @KeptFor(version = 12)
    static final Kind<Events, RequestReader> KIND =
        new Kind<>(
            9,
            (m, out) -> out.list(m.notifications, each -> write(each, out)),
            in -> new Events(in.list(4, MAX_BATCH, () -> read(in))));

    private static final int ON_KEY_CHANNEL = 1;
    private static final int ON_EVENT_CHANNEL = 2;

    public Events {
      notifications = List.copyOf(notifications);
    }

    private static void write(KeyNotification one, FieldWriter out) {
      int channels =
          (one.onKeyChannel() ? ON_KEY_CHANNEL : 0) | (one.onEventChannel() ? ON_EVENT_CHANNEL : 0);
      out.u8(one.key().database()).u8(channels).text(one.event()).bytes(one.key().bytes());
    }

    private static KeyNotification read(RequestReader in) {
      int database = in.u8();
      int channels = in.u8();
      String event = in.text();
      Key key = new Key(database, in.bulk());
      return new KeyNotification(
          key, event, (channels & ON_KEY_CHANNEL) != 0, (channels & ON_EVENT_CHANNEL) != 0);
    }
  }

  /**
   * Subscribes a node with caching clients, for some seconds, to changes of keys that it has no
   * copy of. Answered with 1 if it was notified of all changes since its last request, otherwise 0.
   */
  record Watch(NodeId watcher) implements ForwardRequest {
    static final Kind<Watch, RequestReader> KIND =
        new Kind<>(
            11, (m, out) -> out.i64(m.watcher.actor()), in -> new Watch(new NodeId(in.i64())));
  }

  /** Keys that clients have read without this node, their leaseholder; answered with nothing. */
  record Used(List<Key> keys) implements ForwardRequest {
    static final Kind<Used, RequestReader> KIND =
        new Kind<>(
            40,
            (m, out) -> out.list(m.keys, key -> out.u8(key.database()).bytes(key.bytes())),
            in -> new Used(in.list(2, MAX_BATCH, () -> new Key(in.u8(), in.bulk()))));
  }

  /** Keys that have changed, whatever their database; no answer. */
  record Changed(List<byte[]> keys) implements ForwardRequest {
    static final Kind<Changed, RequestReader> KIND =
        new Kind<>(
            12,
            (m, out) -> out.list(m.keys, out::bytes),
            in -> new Changed(in.list(1, MAX_BATCH, in::bulk)));

    public Changed {
      keys = List.copyOf(keys);
    }
  }

  /** Namespaces of the cluster metadata, to be merged; answered with nothing. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record PushMetadata(byte[] items) implements ForwardRequest {
    static final Kind<PushMetadata, RequestReader> KIND =
        new Kind<>(
            50,
            (m, out) -> out.bytes(m.items),
            in -> new PushMetadata(in.bytes(MAX_CATALOG_BYTES)));
  }

  /** Asks for the namespaces of the cluster metadata that differ from a digest. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record PullMetadata(byte[] digest) implements ForwardRequest {
    static final Kind<PullMetadata, RequestReader> KIND =
        new Kind<>(
            51,
            (m, out) -> out.bytes(m.digest),
            in -> new PullMetadata(in.bytes(256 * Long.BYTES)));
  }

  /**
   * How many clients of the node are subscribed to names of a kind; answered with numbers by name.
   *
   * @param names empty for all that have subscribers
   */
  record Subscribers(SubscriptionKind kind, List<String> names) implements ForwardRequest {
    static final Kind<Subscribers, RequestReader> KIND =
        new Kind<>(
            15,
            (m, out) ->
                out.u8(SUBSCRIPTION_KINDS.indexOf(m.kind))
                    .list(m.names, name -> out.bytes(Bytes.of(name))),
            in -> new Subscribers(in.oneOf(SUBSCRIPTION_KINDS), in.names()));

    public Subscribers {
      names = List.copyOf(names);
    }
  }
}
