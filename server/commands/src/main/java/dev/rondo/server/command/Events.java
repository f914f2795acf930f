package dev.rondo.server.command;

import static dev.rondo.cluster.data.keyspace.KeyEvent.Kind.GENERIC;
import static dev.rondo.cluster.data.keyspace.KeyEvent.Kind.HASH;
import static dev.rondo.cluster.data.keyspace.KeyEvent.Kind.LIST;
import static dev.rondo.cluster.data.keyspace.KeyEvent.Kind.SORTED_SET;
import static dev.rondo.cluster.data.keyspace.KeyEvent.Kind.STREAM;
import static dev.rondo.cluster.data.keyspace.KeyEvent.Kind.STRING;

import dev.rondo.cluster.data.keyspace.KeyEvent;
import java.util.List;

/**
 * The keyspace notifications of commands on keys, strings, lists, hashes, sorted sets and streams,
 * with Redis's names and classes. Notifications that follow from the old and the new entry, such as
 * {@code new} and the {@code del} of an emptied collection, are added elsewhere; see {@link
 * dev.rondo.cluster.data.keyspace.Change}.
 */
public final class Events {
  // Any type.
  public static final KeyEvent EXPIRE = new KeyEvent(GENERIC, "expire");
  public static final KeyEvent PERSIST = new KeyEvent(GENERIC, "persist");
  public static final KeyEvent RENAME_FROM = new KeyEvent(GENERIC, "rename_from");
  public static final KeyEvent RENAME_TO = new KeyEvent(GENERIC, "rename_to");
  public static final KeyEvent MOVE_FROM = new KeyEvent(GENERIC, "move_from");
  public static final KeyEvent MOVE_TO = new KeyEvent(GENERIC, "move_to");
  public static final KeyEvent COPY_TO = new KeyEvent(GENERIC, "copy_to");
  public static final KeyEvent RESTORE = KeyEvent.replacing(GENERIC, "restore");

  // Strings.
  public static final KeyEvent SET = KeyEvent.replacing(STRING, "set");
  public static final KeyEvent APPEND = new KeyEvent(STRING, "append");
  public static final KeyEvent SETRANGE = new KeyEvent(STRING, "setrange");
  public static final KeyEvent SETBIT = new KeyEvent(STRING, "setbit");
  public static final KeyEvent INCRBY = new KeyEvent(STRING, "incrby");
  public static final KeyEvent INCRBYFLOAT = new KeyEvent(STRING, "incrbyfloat");
  public static final KeyEvent PFADD = new KeyEvent(STRING, "pfadd");

  /** A string with an expiry, for which Redis publishes two events. */
  public static final List<KeyEvent> SET_EXPIRE = List.of(SET, EXPIRE);

  // Lists.
  public static final KeyEvent LPUSH = new KeyEvent(LIST, "lpush");
  public static final KeyEvent RPUSH = new KeyEvent(LIST, "rpush");
  public static final KeyEvent LPOP = new KeyEvent(LIST, "lpop").claiming();
  public static final KeyEvent RPOP = new KeyEvent(LIST, "rpop").claiming();
  public static final KeyEvent LINSERT = new KeyEvent(LIST, "linsert");
  public static final KeyEvent LSET = new KeyEvent(LIST, "lset");
  public static final KeyEvent LREM = new KeyEvent(LIST, "lrem");
  public static final KeyEvent LTRIM = new KeyEvent(LIST, "ltrim");
  public static final KeyEvent SORTSTORE = KeyEvent.replacing(LIST, "sortstore");

  // Sets.
  public static final KeyEvent SADD = new KeyEvent(KeyEvent.Kind.SET, "sadd");
  public static final KeyEvent SREM = new KeyEvent(KeyEvent.Kind.SET, "srem");
  public static final KeyEvent SPOP = new KeyEvent(KeyEvent.Kind.SET, "spop").claiming();
  public static final KeyEvent SINTERSTORE = KeyEvent.replacing(KeyEvent.Kind.SET, "sinterstore");
  public static final KeyEvent SUNIONSTORE = KeyEvent.replacing(KeyEvent.Kind.SET, "sunionstore");
  public static final KeyEvent SDIFFSTORE = KeyEvent.replacing(KeyEvent.Kind.SET, "sdiffstore");

  // Hashes.
  public static final KeyEvent HSET = new KeyEvent(HASH, "hset");
  public static final KeyEvent HINCRBY = new KeyEvent(HASH, "hincrby");
  public static final KeyEvent HINCRBYFLOAT = new KeyEvent(HASH, "hincrbyfloat");
  public static final KeyEvent HDEL = new KeyEvent(HASH, "hdel");
  public static final KeyEvent HEXPIRE = new KeyEvent(HASH, "hexpire");
  public static final KeyEvent HPERSIST = new KeyEvent(HASH, "hpersist");

  // Sorted sets.
  public static final KeyEvent ZADD = new KeyEvent(SORTED_SET, "zadd");
  public static final KeyEvent ZINCR = new KeyEvent(SORTED_SET, "zincr");
  public static final KeyEvent ZREM = new KeyEvent(SORTED_SET, "zrem");
  public static final KeyEvent ZPOPMIN = new KeyEvent(SORTED_SET, "zpopmin").claiming();
  public static final KeyEvent ZPOPMAX = new KeyEvent(SORTED_SET, "zpopmax").claiming();
  public static final KeyEvent ZREMRANGEBYRANK = new KeyEvent(SORTED_SET, "zremrangebyrank");
  public static final KeyEvent ZREMRANGEBYSCORE = new KeyEvent(SORTED_SET, "zremrangebyscore");
  public static final KeyEvent ZREMRANGEBYLEX = new KeyEvent(SORTED_SET, "zremrangebylex");
  public static final KeyEvent ZRANGESTORE = KeyEvent.replacing(SORTED_SET, "zrangestore");
  public static final KeyEvent ZUNIONSTORE = KeyEvent.replacing(SORTED_SET, "zunionstore");
  public static final KeyEvent ZINTERSTORE = KeyEvent.replacing(SORTED_SET, "zinterstore");
  public static final KeyEvent ZDIFFSTORE = KeyEvent.replacing(SORTED_SET, "zdiffstore");
  public static final KeyEvent GEOSEARCHSTORE = KeyEvent.replacing(SORTED_SET, "geosearchstore");
  public static final KeyEvent GEORADIUSSTORE = KeyEvent.replacing(SORTED_SET, "georadiusstore");

  // Streams.
  public static final KeyEvent XADD = new KeyEvent(STREAM, "xadd");
  public static final KeyEvent XTRIM = new KeyEvent(STREAM, "xtrim");
  public static final KeyEvent XDEL = new KeyEvent(STREAM, "xdel");
  public static final KeyEvent XSETID = new KeyEvent(STREAM, "xsetid");
  public static final KeyEvent XGROUP_CREATE = new KeyEvent(STREAM, "xgroup-create");
  public static final KeyEvent XGROUP_SETID = new KeyEvent(STREAM, "xgroup-setid");
  public static final KeyEvent XGROUP_DESTROY = new KeyEvent(STREAM, "xgroup-destroy");
  public static final KeyEvent XGROUP_CREATECONSUMER =
      new KeyEvent(STREAM, "xgroup-createconsumer");
  public static final KeyEvent XGROUP_DELCONSUMER = new KeyEvent(STREAM, "xgroup-delconsumer");

  private Events() {}
}
