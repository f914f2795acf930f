package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.resp.RequestLimits;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.blocking.WaitTarget;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.events.KeyNotification;
import dev.rondo.server.routing.ForwardRequest.Caller;
import dev.rondo.server.session.SubscriptionKind;
import dev.rondo.server.session.WatchedKeys;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.version.VectorClock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Turns a {@link ForwardRequest} into bytes and back: {@code server/FORWARD.md}. Pure. */
final class ForwardCodec {
  static final int VERSION = 1;

  private static final int COMMAND = 1;
  private static final int TRANSACTION = 2;
  private static final int PAGE = 3;
  private static final int COUNT = 4;
  private static final int PUBLISH = 5;
  private static final int TIME = 6;
  private static final int FLUSH = 7;
  private static final int AWAIT = 8;
  private static final int EVENTS = 9;
  private static final int EVENT_SETTING = 10;
  private static final int WATCH = 11;
  private static final int CHANGED = 12;
  private static final int LIBRARIES = 13;
  private static final int MISSED_LIBRARIES = 14;
  private static final int SUBSCRIBERS = 15;
  private static final int USERS = 16;
  private static final int MISSED_USERS = 17;
  private static final int FOR_USER = 18;
  private static final int REPEATED = 19;
  private static final int LONG_READ = 20;
  private static final int NEXT_PART = 21;
  private static final int NO_LOOP = 70;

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
          Level.Named.SERIAL);

  /** A kind's index is its wire code, so new kinds must be appended. */
  private static final List<SubscriptionKind> SUBSCRIPTION_KINDS =
      List.of(SubscriptionKind.CHANNEL, SubscriptionKind.SHARD_CHANNEL, SubscriptionKind.PATTERN);

  private static final int NUMBERED_LEVEL = 0x80;

  private static final int MAX_TEXT_BYTES = 1024;
  private static final int MAX_USER_BYTES = 1 << 20;
  private static final int MAX_PAGE_KEYS = 10_000;
  private static final int MAX_DATABASES = 256;
  private static final int MAX_CATALOG_BYTES = 256 << 20;
  private static final int MAX_AWAIT_MILLIS = 1000;
  private static final int MAX_EVENTS = 100_000;
  private static final int EVENT_HEAD_BYTES = 32;
  private static final int ON_KEY_CHANNEL = 1;
  private static final int ON_EVENT_CHANNEL = 2;
  private static final int HEAD_BYTES = 128;

  private ForwardCodec() {}

  static byte[] encode(ForwardRequest request) {
    if (request instanceof ForwardRequest.Command command) {
      return command(COMMAND, command);
    } else if (request instanceof ForwardRequest.Transaction transaction) {
      FieldWriter out =
          begin(
              TRANSACTION,
              HEAD_BYTES + transaction.queue().stream().mapToInt(ForwardCodec::lengthOf).sum(),
              transaction.caller());
      caller(transaction.caller(), out);
      out.varint(transaction.queue().size());
      transaction.queue().forEach(arguments -> arguments(arguments, out));
      watched(transaction.watched(), out);
      return out.done();
    } else if (request instanceof ForwardRequest.Page page) {
      return begin(PAGE, HEAD_BYTES)
          .u8(page.database())
          .i64(page.cursor())
          .varint(page.maxKeys())
          .u16(page.lastSlot())
          .done();
    } else if (request instanceof ForwardRequest.Count count) {
      return begin(COUNT, HEAD_BYTES).u8(count.database()).done();
    } else if (request instanceof ForwardRequest.Publish publish) {
      return begin(PUBLISH, HEAD_BYTES + publish.channel().length + publish.message().length)
          .u8(SUBSCRIPTION_KINDS.indexOf(publish.kind()))
          .bytes(publish.channel())
          .bytes(publish.message())
          .done();
    } else if (request instanceof ForwardRequest.Time) {
      return begin(TIME, HEAD_BYTES).done();
    } else if (request instanceof ForwardRequest.Flush flush) {
      FieldWriter out = begin(FLUSH, HEAD_BYTES + flush.databases().size());
      out.varint(flush.databases().size());
      flush.databases().forEach(out::u8);
      return out.i64(flush.upTo()).done();
    } else if (request instanceof ForwardRequest.Await await) {
      Key key = await.waitTarget().key();
      return begin(AWAIT, HEAD_BYTES + key.bytes().length)
          .u8(key.database())
          .u8(await.waitTarget().type().code())
          .bytes(key.bytes())
          .i64(await.seen())
          .varint(await.timeoutMillis())
          .done();
    } else if (request instanceof ForwardRequest.Events events) {
      return events(events.notifications());
    } else if (request instanceof ForwardRequest.EventSetting setting) {
      return begin(EVENT_SETTING, HEAD_BYTES).text(setting.setting()).i64(setting.time()).done();
    } else if (request instanceof ForwardRequest.Watch watch) {
      return begin(WATCH, HEAD_BYTES).i64(watch.watcher().actor()).done();
    } else if (request instanceof ForwardRequest.Changed changed) {
      byte[][] keys = changed.keys().toArray(byte[][]::new);
      FieldWriter out = begin(CHANGED, HEAD_BYTES + lengthOf(keys));
      arguments(keys, out);
      return out.done();
    }
    return encodeMore(request);
  }

  private static byte[] command(int kind, ForwardRequest.Command command) {
    FieldWriter out = begin(kind, HEAD_BYTES + lengthOf(command.arguments()), command.caller());
    caller(command.caller(), out);
    arguments(command.arguments(), out);
    return out.done();
  }

  private static byte[] encodeMore(ForwardRequest request) {
    if (request instanceof ForwardRequest.LongRead read) {
      return command(LONG_READ, read.command());
    } else if (request instanceof ForwardRequest.NoLoop noLoop) {
      return begin(NO_LOOP, HEAD_BYTES + noLoop.request().length).bytes(noLoop.request()).done();
    } else if (request instanceof ForwardRequest.NextPart next) {
      return begin(NEXT_PART, HEAD_BYTES).i64(next.number()).done();
    } else if (request instanceof ForwardRequest.Libraries libraries) {
      return begin(LIBRARIES, HEAD_BYTES + libraries.catalog().length)
          .bytes(libraries.catalog())
          .done();
    } else if (request instanceof ForwardRequest.MissedLibraries missed) {
      return begin(MISSED_LIBRARIES, HEAD_BYTES).text(missed.digest()).done();
    } else if (request instanceof ForwardRequest.Users users) {
      return begin(USERS, HEAD_BYTES + users.catalog().length).bytes(users.catalog()).done();
    } else if (request instanceof ForwardRequest.MissedUsers missed) {
      return begin(MISSED_USERS, HEAD_BYTES).text(missed.digest()).done();
    } else if (request instanceof ForwardRequest.Subscribers subscribers) {
      FieldWriter out =
          begin(SUBSCRIBERS, HEAD_BYTES)
              .u8(SUBSCRIPTION_KINDS.indexOf(subscribers.kind()))
              .varint(subscribers.names().size());
      subscribers.names().forEach(name -> out.bytes(Bytes.of(name)));
      return out.done();
    }
    throw new IllegalArgumentException("no such request");
  }

  private static byte[] events(List<KeyNotification> notifications) {
    int length = HEAD_BYTES;
    for (KeyNotification each : notifications) {
      length += EVENT_HEAD_BYTES + each.key().bytes().length;
    }
    FieldWriter out = begin(EVENTS, length).varint(notifications.size());
    for (KeyNotification each : notifications) {
      out.u8(each.key().database())
          .u8(
              (each.onKeyChannel() ? ON_KEY_CHANNEL : 0)
                  | (each.onEventChannel() ? ON_EVENT_CHANNEL : 0))
          .text(each.event())
          .bytes(each.key().bytes());
    }
    return out.done();
  }

  private static FieldWriter begin(int kind, int expectedBytes) {
    return new FieldWriter(expectedBytes).u8(VERSION).u8(kind);
  }

  /** As above; a caller's user comes first, if there is one. */
  private static FieldWriter begin(int kind, int expectedBytes, Caller caller) {
    return caller.user().isEmpty()
        ? begin(kind, expectedBytes)
        : begin(FOR_USER, expectedBytes + caller.user().length())
            .bytes(Bytes.of(caller.user()))
            .u8(kind);
  }

  /**
   * The request to run a command or transaction again.
   *
   * @param request the encoded first one
   * @param since a hybrid time before an attempt that may have run
   */
  static byte[] repeated(byte[] request, long since) {
    return begin(REPEATED, HEAD_BYTES + request.length)
        .i64(since)
        .raw(Arrays.copyOfRange(request, 1, request.length)) // without its version
        .done();
  }

  private static int lengthOf(byte[][] arguments) {
    int length = 0;
    for (byte[] argument : arguments) {
      length += argument.length + 5;
    }
    return length;
  }

  /**
   * Reads a request.
   *
   * @param limits hold for each command as if a client of this node had sent it
   * @throws MalformedForwardException if the bytes cannot be decoded
   */
  static ForwardRequest decode(byte[] bytes, RequestLimits limits) {
    FieldReader in = new FieldReader(bytes);
    int version = in.u8();
    if (version != VERSION) {
      throw new MalformedForwardException("unknown version " + version);
    }
    int kind = in.u8();
    long repeatedSince = 0;
    if (kind == REPEATED) {
      repeatedSince = in.i64();
      kind = in.u8();
      if (repeatedSince <= 0 || (kind != COMMAND && kind != TRANSACTION && kind != FOR_USER)) {
        throw new MalformedForwardException("a repeated request of kind " + kind);
      }
    }
    String user = "";
    if (kind == FOR_USER) {
      user = Bytes.text(in.bytes(MAX_USER_BYTES));
      kind = in.u8();
      if (user.isBlank() || (kind != COMMAND && kind != TRANSACTION)) {
        throw new MalformedForwardException("a user for a request of kind " + kind);
      }
    }
    ForwardRequest request =
        switch (kind) {
          case COMMAND ->
              new ForwardRequest.Command(caller(in, user, repeatedSince), arguments(in, limits));
          case TRANSACTION ->
              new ForwardRequest.Transaction(
                  caller(in, user, repeatedSince), queue(in, limits), watched(in, limits));
          case PAGE ->
              new ForwardRequest.Page(in.u8(), in.i64(), in.varint(MAX_PAGE_KEYS), slot(in));
          case LONG_READ ->
              new ForwardRequest.LongRead(
                  new ForwardRequest.Command(caller(in, "", 0), arguments(in, limits)));
          case NO_LOOP -> new ForwardRequest.NoLoop(in.bytes(bytes.length));
          case NEXT_PART -> new ForwardRequest.NextPart(in.i64());
          case COUNT -> new ForwardRequest.Count(in.u8());
          case PUBLISH ->
              new ForwardRequest.Publish(
                  channelKind(in),
                  in.bytes(limits.maxBulkBytes()),
                  in.bytes(limits.maxBulkBytes()));
          case TIME -> new ForwardRequest.Time();
          case FLUSH -> new ForwardRequest.Flush(databases(in), in.i64());
          case AWAIT ->
              new ForwardRequest.Await(
                  waitTarget(in, limits), in.i64(), in.varint(MAX_AWAIT_MILLIS));
          case EVENTS -> new ForwardRequest.Events(events(in, limits));
          case EVENT_SETTING -> new ForwardRequest.EventSetting(in.text(MAX_TEXT_BYTES), in.i64());
          case WATCH -> new ForwardRequest.Watch(node(in));
          case CHANGED -> new ForwardRequest.Changed(keys(in, limits));
          case LIBRARIES -> new ForwardRequest.Libraries(in.bytes(MAX_CATALOG_BYTES));
          case MISSED_LIBRARIES -> new ForwardRequest.MissedLibraries(in.text(MAX_TEXT_BYTES));
          case USERS -> new ForwardRequest.Users(in.bytes(MAX_CATALOG_BYTES));
          case MISSED_USERS -> new ForwardRequest.MissedUsers(in.text(MAX_TEXT_BYTES));
          case SUBSCRIBERS ->
              new ForwardRequest.Subscribers(subscriptionKind(in), names(in, limits));
          default -> throw new MalformedForwardException("unknown kind " + kind);
        };
    in.end();
    return request;
  }

  private static void caller(Caller caller, FieldWriter out) {
    out.u8(caller.database())
        .u8(caller.respVersion() == RespVersion.RESP3 ? 3 : 2)
        .u8(code(caller.consistency().read()))
        .u8(code(caller.consistency().write()))
        .text(caller.clientName())
        .text(caller.clientAddress());
  }

  private static Caller caller(FieldReader in, String user, long repeatedSince) {
    int database = in.u8();
    int resp = in.u8();
    if (resp != 2 && resp != 3) {
      throw new MalformedForwardException("unknown protocol version " + resp);
    }
    return new Caller(
        database,
        resp == 3 ? RespVersion.RESP3 : RespVersion.RESP2,
        new Consistency(level(in.u8()), level(in.u8())),
        in.text(MAX_TEXT_BYTES),
        in.text(MAX_TEXT_BYTES),
        user,
        repeatedSince);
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
      throw new MalformedForwardException("unknown level " + code);
    }
    return new Level.Count(number);
  }

  private static void arguments(byte[][] arguments, FieldWriter out) {
    out.varint(arguments.length);
    for (byte[] argument : arguments) {
      out.bytes(argument);
    }
  }

  private static byte[][] arguments(FieldReader in, RequestLimits limits) {
    byte[][] arguments = new byte[in.count(1, limits.maxArguments())][];
    if (arguments.length == 0) {
      throw new MalformedForwardException("a command without a name");
    }
    long bytes = 0;
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = in.bytes(limits.maxBulkBytes());
      bytes += arguments[i].length;
    }
    if (bytes > limits.maxRequestBytes()) {
      throw new MalformedForwardException("a command of %d bytes".formatted(bytes));
    }
    return arguments;
  }

  private static List<byte[][]> queue(FieldReader in, RequestLimits limits) {
    int size = in.count(2, Integer.MAX_VALUE);
    List<byte[][]> queue = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      queue.add(arguments(in, limits));
    }
    return queue;
  }

  private static void watched(WatchedKeys watched, FieldWriter out) {
    out.varint(watched.size());
    for (Key key : watched.keys()) {
      out.u8(key.database()).bytes(key.bytes());
      WatchedKeys.Version version = watched.version(key);
      out.u8(version == null ? 0 : 1);
      if (version != null) {
        VectorClock clock = version.clock();
        out.varint(clock.size());
        for (int i = 0; i < clock.size(); i++) {
          out.i64(clock.actor(i)).varint(clock.counter(i));
        }
        out.i64(version.elementsTime()).i64(version.expiryTime());
      }
    }
  }

  private static WatchedKeys watched(FieldReader in, RequestLimits limits) {
    int size = in.count(3, Integer.MAX_VALUE);
    Map<Key, WatchedKeys.@Nullable Version> versions = new LinkedHashMap<>();
    for (int i = 0; i < size; i++) {
      Key key = new Key(in.u8(), in.bytes(limits.maxBulkBytes()));
      versions.put(key, in.varint(1) == 0 ? null : version(in));
    }
    return WatchedKeys.of(versions);
  }

  private static WatchedKeys.Version version(FieldReader in) {
    int size = in.count(9, Integer.MAX_VALUE);
    long[] actors = new long[size];
    long[] counters = new long[size];
    for (int i = 0; i < size; i++) {
      actors[i] = in.i64();
      counters[i] = in.varint();
    }
    try {
      return new WatchedKeys.Version(VectorClock.of(actors, counters), in.i64(), in.i64());
    } catch (StoreException e) {
      throw new MalformedForwardException(String.valueOf(e.getMessage()));
    }
  }

  private static List<Integer> databases(FieldReader in) {
    int size = in.count(1, MAX_DATABASES);
    List<Integer> databases = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      databases.add(in.u8());
    }
    return databases;
  }

  private static List<KeyNotification> events(FieldReader in, RequestLimits limits) {
    int size = in.count(4, MAX_EVENTS);
    List<KeyNotification> events = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      int database = in.u8();
      int channels = in.u8();
      String event = in.text(MAX_TEXT_BYTES);
      Key key = new Key(database, in.bytes(limits.maxBulkBytes()));
      events.add(
          new KeyNotification(
              key, event, (channels & ON_KEY_CHANNEL) != 0, (channels & ON_EVENT_CHANNEL) != 0));
    }
    return events;
  }

  private static NodeId node(FieldReader in) {
    long actor = in.i64();
    if (actor == 0) {
      throw new MalformedForwardException("a node's id is not 0");
    }
    return new NodeId(actor);
  }

  private static List<byte[]> keys(FieldReader in, RequestLimits limits) {
    int size = in.count(1, MAX_EVENTS);
    List<byte[]> keys = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      keys.add(in.bytes(limits.maxBulkBytes()));
    }
    return keys;
  }

  private static WaitTarget waitTarget(FieldReader in, RequestLimits limits) {
    int database = in.u8();
    int type = in.u8();
    try {
      return new WaitTarget(
          new Key(database, in.bytes(limits.maxBulkBytes())), DataType.ofCode(type));
    } catch (StoreException e) {
      throw new MalformedForwardException(String.valueOf(e.getMessage()));
    }
  }

  private static SubscriptionKind channelKind(FieldReader in) {
    SubscriptionKind kind = subscriptionKind(in);
    if (kind == SubscriptionKind.PATTERN) {
      throw new MalformedForwardException("a pattern is no channel");
    }
    return kind;
  }

  private static SubscriptionKind subscriptionKind(FieldReader in) {
    int kind = in.u8();
    if (kind >= SUBSCRIPTION_KINDS.size()) {
      throw new MalformedForwardException("unknown kind of subscription " + kind);
    }
    return SUBSCRIPTION_KINDS.get(kind);
  }

  private static List<String> names(FieldReader in, RequestLimits limits) {
    int size = in.count(1, limits.maxArguments());
    List<String> names = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      names.add(Bytes.text(in.bytes(limits.maxBulkBytes())));
    }
    return names;
  }

  private static int slot(FieldReader in) {
    int slot = in.u16();
    if (slot >= Slots.COUNT) {
      throw new MalformedForwardException("no slot: " + slot);
    }
    return slot;
  }
}
