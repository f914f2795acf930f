package dev.rondo.server.tools.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.moilioncircle.redis.replicator.AbstractReplicator;
import com.moilioncircle.redis.replicator.Configuration;
import com.moilioncircle.redis.replicator.RedisSocketReplicator;
import com.moilioncircle.redis.replicator.ReplFilter;
import com.moilioncircle.redis.replicator.cmd.CommandName;
import com.moilioncircle.redis.replicator.cmd.impl.DefaultCommand;
import com.moilioncircle.redis.replicator.event.Event;
import com.moilioncircle.redis.replicator.io.RedisInputStream;
import dev.rondo.server.redis.rdb.DumpProperties;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.ServerInfo;
import dev.rondo.storage.key.Key;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Follows a server as its replica. Of the stream of commands only the keys are used. The snapshot
 * that comes first is skipped: a slow reader would make the server keep all commands in memory
 * meanwhile, and end the connection when they are too many.
 */
final class ReplicationFeed extends RedisSocketReplicator implements ChangeFeed {
  private static final int RETRY_MILLIS = 1_000;

  /** The length of the marker at the end of a snapshot that is sent without its length. */
  private static final int END_MARKER_BYTES = 40;

  private static final String END_MARKER = "$EOF:";

  private final KeyPositions commandKeys;
  private final DirtyKeys changes;
  private volatile String refusal = "";
  private int database;

  /** The server does not accept replicas. */
  private static final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RefusedException(String reason) {
      super(reason);
    }
  }

  /**
   * @param commands used and closed by this feed alone
   */
  ReplicationFeed(ServerAddress server, KeyPositions commands, DirtyKeys changes) {
    super(server.host(), server.port(), configuration(server));
    this.commandKeys = commands;
    this.changes = changes;
    for (String name : commands.names()) {
      addCommandParser(
          CommandName.name(name),
          words ->
              new DefaultCommand(
                  (byte[]) words[0], Arrays.copyOfRange(words, 1, words.length, byte[][].class)));
    }
    addEventListener((_, event) -> onEvent(event));
    addExceptionListener((_, _, _) -> changes.addEverything());
  }

  private static Configuration configuration(ServerAddress server) {
    Configuration configuration =
        Configuration.defaultSetting()
            .setConnectionTimeout(server.timeoutMillis())
            .setRetries(0) // retry indefinitely
            .setRetryTimeInterval(RETRY_MILLIS)
            .setUseDefaultExceptionListener(false)
            // since Redis 7.0: a snapshot without keys
            .setReplFilters(
                new ReplFilter() {
                  @Override
                  public String[] command() {
                    return new String[] {"REPLCONF", "rdb-filter-only", ""};
                  }
                });
    if (!server.password().isEmpty()) {
      configuration.setAuthPassword(server.password());
      if (!server.user().isEmpty()) {
        configuration.setAuthUser(server.user());
      }
    }
    ServerAddress.Encryption encryption = server.encryption();
    if (encryption != null) {
      configuration
          .setSsl(true)
          .setSslSocketFactory(encryption.context().getSocketFactory())
          .setSslParameters(encryption.parameters());
    }
    return configuration;
  }

  /** All commands are read in the same way, see the constructor. */
  @Override
  public void builtInCommandParserRegister() {}

  @Override
  public void start() {
    // a platform thread, because parsing a snapshot keeps it busy for minutes
    Thread.ofPlatform().daemon().name("rondo-import-changes").start(this::follow);
  }

  private void follow() {
    try {
      open();
    } catch (IOException | RuntimeException | AssertionError e) {
      // the library reports a refused login as an AssertionError
      refusal = String.valueOf(e.getMessage());
    } finally {
      commandKeys.close();
    }
  }

  @Override
  protected SyncMode trySync(String reply) throws IOException {
    if (reply.startsWith("FULLRESYNC")
        || reply.startsWith("CONTINUE")
        || reply.startsWith("NOMASTERLINK")
        || reply.startsWith("LOADING")) {
      return super.trySync(reply);
    }
    throw new RefusedException(reply);
  }

  /** Skips the snapshot. The stream has all changes since its beginning. */
  @Override
  protected void parseDump(AbstractReplicator replicator) throws IOException {
    changes.addEverything();
    RedisInputStream in = inputStream;
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n' || line.length() == 0; next = in.read()) {
      // empty lines keep the connection open while the server prepares the snapshot
      if (next != '\n' && next != '\r') {
        line.append((char) next);
      }
    }
    ByteArrayOutputStream head = new ByteArrayOutputStream();
    if (line.toString().startsWith(END_MARKER)) {
      skipTo(line.substring(END_MARKER.length()).getBytes(ISO_8859_1), in, head);
    } else if (line.charAt(0) == '$') {
      long length = Long.parseLong(line.substring(1));
      while (head.size() < Math.min(length, DumpProperties.HEAD_BYTES)) {
        head.write(in.read());
      }
      in.skip(length - head.size());
    } else {
      throw new IOException("no snapshot: " + line);
    }
    // a replica passes on its master's stream, which does not begin with a SELECT
    database =
        Integer.parseInt(DumpProperties.of(head.toByteArray()).getOrDefault("repl-stream-db", "0"));
  }

  /** Without a port, Sentinels and a {@link RoleWatch} do not take this for a real replica. */
  @Override
  protected void sendSlavePort() {}

  /**
   * @param head receives the first bytes
   */
  private static void skipTo(byte[] marker, RedisInputStream in, ByteArrayOutputStream head)
      throws IOException {
    if (marker.length != END_MARKER_BYTES) {
      throw new IOException("a snapshot with an unknown end");
    }
    byte[] last = new byte[END_MARKER_BYTES];
    for (int at = 0; ; at = (at + 1) % END_MARKER_BYTES) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      if (head.size() < DumpProperties.HEAD_BYTES) {
        head.write(next);
      }
      last[at] = (byte) next;
      if (next == (marker[END_MARKER_BYTES - 1] & 0xff) && endsWith(marker, last, at + 1)) {
        return;
      }
    }
  }

  /** Whether the ring buffer, read starting at {@code from}, equals the marker. */
  private static boolean endsWith(byte[] marker, byte[] ring, int from) {
    for (int i = 0; i < marker.length; i++) {
      if (ring[(from + i) % marker.length] != marker[i]) {
        return false;
      }
    }
    return true;
  }

  private void onEvent(Event event) {
    if (!(event instanceof DefaultCommand command)) {
      return;
    }
    List<byte[]> words = new ArrayList<>();
    words.add(command.getCommand());
    words.addAll(Arrays.asList(command.getArgs()));
    String name = text(words, 0).toUpperCase(Locale.ROOT);
    switch (name) {
      case "SELECT" -> database = Integer.parseInt(text(words, 1));
      case "FUNCTION" -> changes.addFunctions();
      default -> {
        List<Key> keys = new ArrayList<>();
        for (byte[] key : commandKeys.of(words, changes::addEverything)) {
          keys.add(new Key(database, key));
        }
        addOtherDatabase(name, words, keys);
        changes.addAll(keys);
      }
    }
  }

  /** MOVE and COPY may write to another database than the selected one. */
  private static void addOtherDatabase(String name, List<byte[]> words, List<Key> keys) {
    if (name.equals("MOVE")) {
      keys.add(new Key(Integer.parseInt(text(words, 2)), words.get(1)));
    } else if (name.equals("COPY")) {
      for (int i = 3; i + 1 < words.size(); i++) {
        if (text(words, i).equalsIgnoreCase("DB")) {
          keys.add(new Key(Integer.parseInt(text(words, i + 1)), words.get(2)));
        }
      }
    }
  }

  private static String text(List<byte[]> words, int position) {
    return new String(words.get(position), UTF_8);
  }

  @Override
  public String refusal() {
    return refusal;
  }

  @Override
  public boolean isComplete() {
    return refusal.isEmpty();
  }

  @Override
  public boolean hasReached(ServerInfo then) {
    String history = then.replicationId();
    return (history.isEmpty() || history.equals(getConfiguration().getReplId()))
        && getConfiguration().getReplOffset() >= then.replicationOffset();
  }

  /** Ends the thread with the next command, at the latest with the server's next PING. */
  @Override
  public void close() {
    try {
      super.close();
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
