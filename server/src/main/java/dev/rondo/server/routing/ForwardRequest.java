package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.acl.ForeignAccounts;
import dev.rondo.server.blocking.WaitTarget;
import dev.rondo.server.events.KeyNotification;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.SubscriptionKind;
import dev.rondo.server.session.WatchedKeys;
import java.util.List;

/** A request from one node's command layer to another's. */
sealed interface ForwardRequest {
  /** Longer names are cut: they are only displayed. */
  int MAX_TEXT_CHARACTERS = 255;

  /**
   * The client for which a command runs.
   *
   * @param respVersion in which its reply is encoded
   * @param clientName what CLIENT SETNAME set, for the slow log
   * @param clientAddress {@code host:port}, for MONITOR and the slow log
   * @param user the permissions of its scripts, see {@link ForeignAccounts#textOf}; empty if
   *     unrestricted
   * @param repeatedSince a hybrid time before an earlier attempt that may have run; 0 for none
   */
  record Caller(
      int database,
      RespVersion respVersion,
      Consistency consistency,
      String clientName,
      String clientAddress,
      String user,
      long repeatedSince) {

    static Caller of(Session session, Consistency consistency) {
      return new Caller(
          session.database(),
          session.respVersion(),
          consistency,
          cut(session.name()),
          cut(addressOf(session)),
          "",
          0);
    }

    /** A caller whose scripts are limited to the permissions of the client's user. */
    static Caller withUser(Session session, Consistency consistency) {
      Caller caller = of(session, consistency);
      return session.account().isUnrestricted()
          ? caller
          : new Caller(
              caller.database,
              caller.respVersion,
              caller.consistency,
              caller.clientName,
              caller.clientAddress,
              ForeignAccounts.textOf(session.account()),
              0);
    }

    /**
     * The address names the client's writes, so on a Unix socket its id takes the place of port 0.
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
  }

  /** One command; answered with its reply in RESP. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Command(Caller caller, byte[][] arguments) implements ForwardRequest {}

  /** A read whose reply is too long for one message; answered with the first {@link ReplyPart}. */
  record LongRead(Command command) implements ForwardRequest {}

  /**
   * An encoded command or transaction of a client with NOLOOP; answered with the changes that it
   * made, and its own answer.
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record NoLoop(byte[] request) implements ForwardRequest {}

  /** Continues a {@link LongRead}; answered with a {@link ReplyPart}. */
  record NextPart(long number) implements ForwardRequest {}

  /** Queued commands, to be run as one; answered with a {@link TransactionReply}. */
  record Transaction(Caller caller, List<byte[][]> queue, WatchedKeys watched)
      implements ForwardRequest {}

  /**
   * Some of the live keys that the node holds; answered with a {@link
   * dev.rondo.storage.store.ScanPage}.
   *
   * @param cursor where to begin
   * @param maxKeys about how many keys
   * @param lastSlot no key of a later slot
   */
  record Page(int database, long cursor, int maxKeys, int lastSlot) implements ForwardRequest {}

  /**
   * A message for the clients of the node; answered with nothing.
   *
   * @param kind CHANNEL or SHARD_CHANNEL
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Publish(SubscriptionKind kind, byte[] channel, byte[] message) implements ForwardRequest {}

  /** A hybrid time after everything the node knows of; answered with a number. */
  record Time() implements ForwardRequest {}

  /**
   * Deletes everything in some databases; answered with nothing.
   *
   * @param upTo a hybrid time; copies without a later write are refused from then on
   */
  record Flush(List<Integer> databases, long upTo) implements ForwardRequest {
    public Flush {
      databases = List.copyOf(databases);
    }
  }

  /** How many keys the node holds; answered with a number. */
  record Count(int database) implements ForwardRequest {}

  /**
   * Whether a key that the node has a copy of holds something; answered with a number, see {@link
   * dev.rondo.server.blocking.AwaitedKeys}.
   *
   * @param seen the answer to the previous poll; 0 when there was none
   */
  record Await(WaitTarget waitTarget, long seen, int timeoutMillis) implements ForwardRequest {}

  /** Keyspace notifications for the node's subscribers; no answer. */
  record Events(List<KeyNotification> notifications) implements ForwardRequest {
    public Events {
      notifications = List.copyOf(notifications);
    }
  }

  /**
   * Sets {@code notify-keyspace-events}, unless the node has a later value; no answer.
   *
   * @param setting as CONFIG GET shows it
   * @param time when it was set, a hybrid time
   */
  record EventSetting(String setting, long time) implements ForwardRequest {}

  /**
   * Subscribes a node with caching clients, for some seconds, to changes of keys that it has no
   * copy of. Answered with 1 if it was notified of all changes since its last request, otherwise 0.
   */
  record Watch(NodeId watcher) implements ForwardRequest {}

  /** Keys that have changed, whatever their database; no answer. */
  record Changed(List<byte[]> keys) implements ForwardRequest {
    public Changed {
      keys = List.copyOf(keys);
    }
  }

  /** All libraries of functions that a node knows, to be merged; answered with nothing. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Libraries(byte[] catalog) implements ForwardRequest {}

  /**
   * Asks for the node's function libraries. The answer is empty if their digest matches, otherwise
   * it is the encoded catalog.
   */
  record MissedLibraries(String digest) implements ForwardRequest {}

  /** All changes of users that a node knows, to be merged; answered with nothing. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Users(byte[] catalog) implements ForwardRequest {}

  /**
   * Asks for the node's changes of users. The answer is empty if their digest matches, otherwise it
   * is the encoded catalog.
   */
  record MissedUsers(String digest) implements ForwardRequest {}

  /**
   * How many clients of the node are subscribed to names of a kind; answered with numbers by name.
   *
   * @param names empty for all that have subscribers
   */
  record Subscribers(SubscriptionKind kind, List<String> names) implements ForwardRequest {

    public Subscribers {
      names = List.copyOf(names);
    }
  }
}
