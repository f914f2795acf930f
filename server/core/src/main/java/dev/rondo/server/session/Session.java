package dev.rondo.server.session;

import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.RetryGuard;
import dev.rondo.cluster.data.keyspace.WriteOrder;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.acl.Account;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One client's state: its name, database, protocol and flags, and a part for each feature that has
 * more state. The session and its parts are changed on its event loop only; volatile fields may be
 * read on any thread.
 *
 * <p>The names follow {@code CLIENT LIST} (Redis command page CLIENT LIST).
 */
public final class Session {
  /** What CLIENT REPLY set. */
  public enum ReplyMode {
    ON,
    OFF,
    /** The next command's answer is left out, then answers continue. */
    SKIP_NEXT,
    /** The answer of the command that runs now is left out. */
    SKIP_THIS
  }

  /** The parts that only commands of the client's own connection usually need. */
  private static final class Parts {
    final ClientActivity activity;
    final Multi multi;
    final ChosenLevels levels = new ChosenLevels();
    final OwnCommits ownCommits = new OwnCommits();
    final OwnSubscriptions subscriptions = new OwnSubscriptions();
    volatile String libraryName = "";
    volatile String libraryVersion = "";
    volatile Handoff handoff = Handoff.OFF;

    Parts(ClientConnection connection, long createdMillis) {
      activity = new ClientActivity(createdMillis);
      multi = new Multi(connection);
    }
  }

  private final long id;
  private final ClientConnection connection;
  private final long createdMillis;
  private final Stopwatch stopwatch = new Stopwatch();
  private final Access access;
  private final Caching caching = new Caching(this);

  /** Null until its first use in a session {@linkplain #ofRequest of one request}. */
  private @Nullable Parts parts;

  private volatile @Nullable SlotMapEvidence slotMap;

  private volatile int database;
  private volatile RespVersion respVersion = RespVersion.RESP2;

  private volatile String name = "";

  private volatile boolean monitor;
  private volatile boolean noEvict;
  private volatile boolean noTouch;
  private volatile boolean closing;
  private volatile boolean blocked;

  private ReplyMode replyMode = ReplyMode.ON;

  private boolean wantsDebugger;
  private boolean isScript;

  private LastWrite lastWrite = LastWrite.NONE;

  private @Nullable RetryGuard retryGuard;
  private Fence fence = Fence.NONE;
  private @Nullable Supplier<WriteOrder.Turn> turns;
  private WriteOrder.@Nullable Turn reservedTurn;

  /**
   * @param id unique among all clients since the node started
   * @param account the client's user until it logs in
   */
  public Session(long id, ClientConnection connection, long nowMillis, Account account) {
    this(id, connection, nowMillis, new Access(account));
    parts = new Parts(connection, nowMillis);
  }

  private Session(long id, ClientConnection connection, long nowMillis, Access access) {
    this.id = id;
    this.connection = connection;
    this.createdMillis = nowMillis;
    this.access = access;
  }

  /**
   * The session of one forwarded request, or of one script. It creates most of its parts on first
   * use, so only one thread at a time may use it.
   */
  public static Session ofRequest(
      long id, ClientConnection connection, long nowMillis, Account account) {
    return new Session(id, connection, nowMillis, new Access(account));
  }

  private Parts parts() {
    if (parts == null) {
      parts = new Parts(connection, createdMillis);
    }
    return parts;
  }

  public long id() {
    return id;
  }

  public ClientConnection connection() {
    return connection;
  }

  public ClientActivity activity() {
    return parts().activity;
  }

  public Stopwatch stopwatch() {
    return stopwatch;
  }

  public Access access() {
    return access;
  }

  public Multi multi() {
    return parts().multi;
  }

  public ChosenLevels levels() {
    return parts().levels;
  }

  public Caching caching() {
    return caching;
  }

  public OwnCommits ownCommits() {
    return parts().ownCommits;
  }

  /** What is known about the client's slot map; may be called on any thread. */
  public SlotMapEvidence slotMap() {
    SlotMapEvidence known = slotMap;
    return known != null ? known : firstSlotMap();
  }

  private synchronized SlotMapEvidence firstSlotMap() {
    if (slotMap == null) {
      slotMap = new SlotMapEvidence();
    }
    return slotMap;
  }

  /** The selected database. */
  public int database() {
    return database;
  }

  public void database(int selected) {
    database = selected;
  }

  public RespVersion respVersion() {
    return respVersion;
  }

  public void respVersion(RespVersion version) {
    respVersion = version;
  }

  /** What CLIENT SETNAME set, empty for none. */
  public String name() {
    return name;
  }

  public void name(String newName) {
    name = newName;
  }

  public String libraryName() {
    return parts().libraryName;
  }

  public void libraryName(String value) {
    parts().libraryName = value;
  }

  public String libraryVersion() {
    return parts().libraryVersion;
  }

  public void libraryVersion(String value) {
    parts().libraryVersion = value;
  }

  public boolean monitor() {
    return monitor;
  }

  public void monitor(boolean value) {
    monitor = value;
  }

  public Handoff handoff() {
    return parts().handoff;
  }

  public void handoff(Handoff wanted) {
    parts().handoff = wanted;
  }

  public boolean noEvict() {
    return noEvict;
  }

  public void noEvict(boolean value) {
    noEvict = value;
  }

  public boolean noTouch() {
    return noTouch;
  }

  public void noTouch(boolean value) {
    noTouch = value;
  }

  /** Whether no further command of this client runs because the connection is about to close. */
  public boolean closing() {
    return closing;
  }

  public void closing(boolean value) {
    closing = value;
  }

  /** Whether the client waits in a blocking command. */
  public boolean blocked() {
    return blocked;
  }

  /** To be called when a wait begins or ends; on any thread. */
  public void blocked(boolean value) {
    blocked = value;
  }

  public ReplyMode replyMode() {
    return replyMode;
  }

  public void replyMode(ReplyMode mode) {
    replyMode = mode;
  }

  /** To be called before each command: CLIENT REPLY SKIP leaves out one answer only. */
  public void nextReply() {
    if (replyMode == ReplyMode.SKIP_NEXT) {
      replyMode = ReplyMode.SKIP_THIS;
    } else if (replyMode == ReplyMode.SKIP_THIS) {
      replyMode = ReplyMode.ON;
    }
  }

  /** The client's last write, for WAIT. */
  public LastWrite lastWrite() {
    return lastWrite;
  }

  public void lastWrite(LastWrite write) {
    lastWrite = write;
  }

  /**
   * Takes the position of the next write among those of a client of the previous release, which
   * forwards several at once. Null for other clients.
   */
  public WriteOrder.@Nullable Turn nextTurn() {
    if (turns == null) {
      return null;
    }
    WriteOrder.Turn turn = reservedTurn != null ? reservedTurn : turns.get();
    reservedTurn = null;
    return turn;
  }

  /** Takes the {@link #nextTurn} now, for a write that is held back. Idempotent. */
  public void reserveTurn() {
    reservedTurn = nextTurn();
  }

  /** Ends a reserved turn that no write has taken. */
  public void endReservedTurn() {
    if (reservedTurn != null) {
      WriteOrder.Turn unused = reservedTurn;
      reservedTurn = null;
      unused.end();
    }
  }

  /**
   * Sets the order of the writes of another node's client, which has a session for each command.
   */
  public void turns(Supplier<WriteOrder.Turn> next) {
    turns = next;
  }

  /** The guard against another attempt of the next command, which may have run; null for none. */
  public @Nullable RetryGuard retryGuard() {
    return retryGuard;
  }

  /** Sets the retry guard, for a session that runs a single command. */
  public void retryGuard(@Nullable RetryGuard attempt) {
    retryGuard = attempt;
  }

  /** The fence of this client's writes. */
  public Fence fence() {
    return fence;
  }

  /** Sets the fence, for a session that runs a single forwarded command. */
  public void fence(Fence ofCommand) {
    fence = ofCommand;
  }

  /** Runs a command with a retry guard, or with none if that is null; on the session's thread. */
  public void with(@Nullable RetryGuard attempt, Runnable command) {
    retryGuard = attempt;
    try {
      command.run();
    } finally {
      retryGuard = null;
    }
  }

  /** What the client is subscribed to; changed by {@link Subscriptions} alone. */
  public OwnSubscriptions subscriptions() {
    return parts().subscriptions;
  }

  /** Whether the client is in RESP2's subscriber mode, which allows only a few commands. */
  public boolean isSubscriber() {
    return parts().subscriptions.any() && respVersion == RespVersion.RESP2;
  }

  /** Whether the client asked for scripts to be run in a debugger, which Rondo does not have. */
  public boolean wantsDebugger() {
    return wantsDebugger;
  }

  public void wantsDebugger(boolean wants) {
    wantsDebugger = wants;
  }

  /** Flags this as a script's own session. */
  public void ofScript() {
    isScript = true;
  }

  /** Whether a script sends the commands. */
  public boolean isScript() {
    return isScript;
  }

  /** RESET: restores the initial state, except for the id, addresses and counters. */
  public void reset() {
    parts().handoff = Handoff.OFF;
    wantsDebugger = false;
    parts().multi.reset();
    database(0);
    respVersion(RespVersion.RESP2);
    access.reset();
    name("");
    monitor(false);
    noEvict(false);
    noTouch(false);
    replyMode(ReplyMode.ON);
    parts().levels.reset();
  }
}
