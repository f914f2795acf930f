package dev.rondo.server.session;

import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.OtherAttempt;
import dev.rondo.cluster.keyspace.WriteOrder;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.acl.Account;
import dev.rondo.server.consistency.ConsistencyChoice;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One client's state. Changed on its event loop only; volatile fields may be read on any thread.
 * The plain counters may be, too: they are statistics, so a stale value is harmless.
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

  /** Reading from one replica corresponds to a stale read in Redis. */
  private static final ConsistencyChoice ONE_READER = new ConsistencyChoice(Level.Named.ONE, null);

  private final long id;
  private final ClientConnection connection;
  private final long createdMillis;
  private long lastInteractionMillis;
  private volatile int database;
  private volatile RespVersion respVersion = RespVersion.RESP2;
  private final Account defaultAccount;
  private volatile Account account;
  private volatile boolean authenticated;
  private boolean checkedElsewhere;
  private volatile String name = "";
  private volatile String libraryName = "";
  private volatile String libraryVersion = "";
  private String lastCommand = "NULL";
  private volatile boolean monitor;
  private volatile Handoff handoff = Handoff.OFF;
  private volatile boolean noEvict;
  private volatile boolean noTouch;
  private volatile boolean closing;
  private volatile boolean blocked;
  private volatile int queuedCommands = -1;
  private volatile long queuedBytes;
  private long commands;
  private long inputBytes;
  private long outputBytes;
  private ReplyMode replyMode = ReplyMode.ON;
  private ConsistencyChoice ownConsistency = ConsistencyChoice.NONE;
  private ConsistencyChoice consistency = ConsistencyChoice.NONE;
  private boolean readOnly;
  private boolean wantsDebugger;
  private @Nullable Consumer<Runnable> whenScriptIsDone;
  private @Nullable TransactionState transaction;
  private volatile WatchedKeys watched = WatchedKeys.NONE;
  private final OwnSubscriptions subscriptions = new OwnSubscriptions();
  private LastWrite lastWrite = LastWrite.NONE;
  private volatile @Nullable TrackingOptions tracking;
  private @Nullable ReadTracker tracker;
  private volatile boolean redirectionBroken;
  private @Nullable OtherAttempt otherAttempt;
  private @Nullable Supplier<WriteOrder.Turn> turns;
  private boolean cachingGiven;
  private long foreignOrigin;

  /**
   * @param id unique among all clients since the node started
   * @param account the client's user until it logs in
   */
  public Session(long id, ClientConnection connection, long nowMillis, Account account) {
    this.id = id;
    this.connection = connection;
    this.createdMillis = nowMillis;
    this.lastInteractionMillis = nowMillis;
    this.defaultAccount = account;
    this.account = account;
    this.authenticated = account.needsNoPassword();
  }

  public long id() {
    return id;
  }

  public ClientConnection connection() {
    return connection;
  }

  /** When the client connected, milliseconds since 1970. */
  public long createdMillis() {
    return createdMillis;
  }

  /** When it last sent a command, or a part of one, or took a reply; milliseconds since 1970. */
  public long lastInteractionMillis() {
    return lastInteractionMillis;
  }

  /** Records that a command came. */
  public void touched(long nowMillis, String commandName) {
    lastInteractionMillis = nowMillis;
    lastCommand = commandName;
    commands++;
  }

  /** Resets the idle time while bytes are received or sent, though no new command has started. */
  public void active(long nowMillis) {
    lastInteractionMillis = nowMillis;
  }

  /** The full name of the last command, {@code "NULL"} before the first. */
  public String lastCommand() {
    return lastCommand;
  }

  /** How many commands it sent. */
  public long commands() {
    return commands;
  }

  public void countInput(long bytes) {
    inputBytes += bytes;
  }

  public void countOutput(long bytes) {
    outputBytes += bytes;
  }

  /** Bytes received from it. */
  public long inputBytes() {
    return inputBytes;
  }

  /** Bytes sent to it. */
  public long outputBytes() {
    return outputBytes;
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

  /**
   * Whether the client has logged in, or connected while no password was needed. For what it may
   * run, see {@link #mustAuthenticate}.
   */
  public boolean authenticated() {
    return authenticated;
  }

  /** Whether the client is limited to commands that need no authentication. */
  public boolean mustAuthenticate() {
    return !authenticated && !defaultAccount.needsNoPassword();
  }

  /** To be called when it has logged in. */
  public void logIn(Account as) {
    account = as;
    authenticated = true;
  }

  /** The client's user, with its permissions. */
  public Account account() {
    return account;
  }

  /** What CLIENT SETNAME set, empty for none. */
  public String name() {
    return name;
  }

  public void name(String newName) {
    name = newName;
  }

  public String libraryName() {
    return libraryName;
  }

  public void libraryName(String value) {
    libraryName = value;
  }

  public String libraryVersion() {
    return libraryVersion;
  }

  public void libraryVersion(String value) {
    libraryVersion = value;
  }

  public boolean monitor() {
    return monitor;
  }

  public void monitor(boolean value) {
    monitor = value;
  }

  public Handoff handoff() {
    return handoff;
  }

  public void handoff(Handoff wanted) {
    handoff = wanted;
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

  /** Whether it waits in a blocking command. */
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
    replyMode =
        switch (replyMode) {
          case OFF -> ReplyMode.OFF;
          case SKIP_NEXT -> ReplyMode.SKIP_THIS;
          case ON, SKIP_THIS -> ReplyMode.ON;
        };
  }

  /** Whether another node has checked already that its user may send its commands. */
  public boolean isCheckedElsewhere() {
    return checkedElsewhere;
  }

  /** To be called for the session of another node's client. */
  public void checkedElsewhere() {
    checkedElsewhere = true;
  }

  /** The name of its user. */
  public String user() {
    return account.name();
  }

  /** The connection's consistency: that of CONSISTENCY, or else that of READONLY. */
  public ConsistencyChoice consistency() {
    return consistency;
  }

  /** The levels set by CONSISTENCY. */
  public ConsistencyChoice ownConsistency() {
    return ownConsistency;
  }

  /** To be called for CONSISTENCY. */
  public void ownConsistency(ConsistencyChoice choice) {
    ownConsistency = choice;
    consistency = readOnly ? choice.orElse(ONE_READER) : choice;
  }

  /** Whether the last of READONLY and READWRITE was READONLY. */
  public boolean readOnly() {
    return readOnly;
  }

  /** To be called for READONLY and READWRITE. */
  public void readOnly(boolean value) {
    readOnly = value;
    ownConsistency(ownConsistency);
  }

  /** The client's last write, for WAIT. */
  public LastWrite lastWrite() {
    return lastWrite;
  }

  public void lastWrite(LastWrite write) {
    lastWrite = write;
  }

  /** What CLIENT TRACKING ON asked for; null when it is off. */
  public @Nullable TrackingOptions tracking() {
    return tracking;
  }

  /**
   * Switches client-side caching on, or changes how.
   *
   * @param newTracker receives what the client reads
   */
  public void tracking(TrackingOptions options, ReadTracker newTracker) {
    tracking = options;
    tracker = newTracker;
    redirectionBroken = false;
  }

  /** Switches client-side caching off. */
  public void noTracking() {
    tracking = null;
    redirectionBroken = false;
    cachingGiven = false;
  }

  /** Whether the client to which invalidations are redirected has disconnected. */
  public boolean redirectionBroken() {
    return redirectionBroken;
  }

  /** Records whether the redirection is broken; may be called on any thread. */
  public void redirectionBroken(boolean value) {
    redirectionBroken = value;
  }

  /** Whether CLIENT CACHING applies to the next command. */
  public boolean cachingGiven() {
    return cachingGiven;
  }

  public void cachingGiven(boolean value) {
    cachingGiven = value;
  }

  /** To be called before keys are read for this client; on its event loop. */
  public void reading(List<byte[]> keys) {
    ReadTracker to = tracker;
    if (to != null && !keys.isEmpty()) {
      to.reading(this, keys);
    }
  }

  /** See {@link ReadTracker#writingElsewhere}; for a client that has had tracking enabled. */
  public Consumer<List<OwnChange>> writingElsewhere(List<Key> keys) {
    return Objects.requireNonNull(tracker).writingElsewhere(this, keys);
  }

  /** Sets the origin of the changes of another node's client. */
  public void origin(long value) {
    foreignOrigin = value;
  }

  /**
   * The origin of this client's changes, for client-side caching: its id with NOLOOP, otherwise 0.
   */
  public long origin() {
    TrackingOptions options = tracking;
    return options != null && options.noLoop() ? id : foreignOrigin;
  }

  /** The place of this client's next write among those that run on this node. */
  public WriteOrder.Turn nextTurn() {
    if (turns == null) {
      turns = new WriteOrder(() -> {})::next;
    }
    return turns.get();
  }

  /**
   * Sets the order of the writes of another node's client, which has a session for each command.
   */
  public void turns(Supplier<WriteOrder.Turn> next) {
    turns = next;
  }

  /** Another attempt of the next command that may already have been executed; null for none. */
  public @Nullable OtherAttempt otherAttempt() {
    return otherAttempt;
  }

  /** Sets the other attempt, for a session that runs a single command. */
  public void otherAttempt(@Nullable OtherAttempt attempt) {
    otherAttempt = attempt;
  }

  /** Runs a command of which another attempt may have run; on the session's thread. */
  public void with(@Nullable OtherAttempt attempt, Runnable command) {
    otherAttempt = attempt;
    try {
      command.run();
    } finally {
      otherAttempt = null;
    }
  }

  /** The MULTI that is open, or null. */
  public @Nullable TransactionState transaction() {
    return transaction;
  }

  /** Continues a transaction that has ended without running; false if there is no memory for it. */
  public boolean resume(TransactionState state, WatchedKeys keys) {
    if (!connection.holdQueued(state.heldBytes())) {
      return false;
    }
    transaction(state);
    watched(keys);
    return true;
  }

  /** Opens a transaction, or ends the open one. */
  public void transaction(@Nullable TransactionState state) {
    TransactionState before = transaction;
    if (before != null) {
      boolean unused = connection.holdQueued(-before.heldBytes());
    }
    transaction = state;
    transactionChanged();
  }

  /** To be called when a command was queued, so that CLIENT LIST sees it. */
  public void transactionChanged() {
    queuedCommands = transaction == null ? -1 : transaction.size();
    queuedBytes = transaction == null ? 0 : transaction.queuedBytes();
  }

  /**
   * To be called when EXEC begins to run a transaction that is no longer open, so that CLIENT LIST
   * shows it until {@link #transactionChanged}. On the thread that runs it.
   */
  public void executing(int commands, long bytes) {
    queuedCommands = commands;
    queuedBytes = bytes;
  }

  /** How many commands are queued or run in EXEC, -1 outside MULTI. */
  public int queuedCommands() {
    return queuedCommands;
  }

  /** The length of the queued commands' arguments, 0 outside MULTI. */
  public long queuedBytes() {
    return queuedBytes;
  }

  /** What the client is subscribed to; changed by {@link Subscriptions} alone. */
  public OwnSubscriptions subscriptions() {
    return subscriptions;
  }

  /** Whether the client is in RESP2's subscriber mode, which allows only a few commands. */
  public boolean isSubscriber() {
    return subscriptions.any() && respVersion == RespVersion.RESP2;
  }

  public WatchedKeys watched() {
    return watched;
  }

  public void watched(WatchedKeys keys) {
    watched = keys;
  }

  /** How many keys are watched. */
  public int watchedKeyCount() {
    return watched.size();
  }

  /** Whether the client asked for scripts to be run in a debugger, which Rondo does not have. */
  public boolean wantsDebugger() {
    return wantsDebugger;
  }

  public void wantsDebugger(boolean wants) {
    wantsDebugger = wants;
  }

  /**
   * Marks this as a script's own session.
   *
   * @param whenDone defers an action until the script's attempt is final
   */
  public void ofScript(Consumer<Runnable> whenDone) {
    whenScriptIsDone = whenDone;
  }

  /** Whether a script sends the commands. */
  public boolean isScript() {
    return whenScriptIsDone != null;
  }

  /** Runs an action once the client's last command is final; a script may still be retried. */
  void whenItCounts(Runnable task) {
    Consumer<Runnable> later = whenScriptIsDone;
    if (later == null) {
      task.run();
    } else {
      later.accept(task);
    }
  }

  /** RESET: restores the initial state, except for the id, addresses and counters. */
  public void reset() {
    handoff = Handoff.OFF;
    wantsDebugger = false;
    transaction(null);
    watched(WatchedKeys.NONE);
    database(0);
    respVersion(RespVersion.RESP2);
    account = defaultAccount;
    authenticated = defaultAccount.needsNoPassword();
    name("");
    monitor(false);
    noEvict(false);
    noTouch(false);
    replyMode(ReplyMode.ON);
    readOnly(false);
    ownConsistency(ConsistencyChoice.NONE);
  }
}
