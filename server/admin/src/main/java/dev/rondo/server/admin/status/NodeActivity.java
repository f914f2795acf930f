package dev.rondo.server.admin.status;

import dev.rondo.cluster.async.Completions;
import dev.rondo.server.admin.capacity.BigKeys;
import dev.rondo.server.admin.doctor.Activity;
import dev.rondo.server.admin.doctor.KeyText;
import dev.rondo.server.admin.metrics.SlowLog;
import dev.rondo.server.command.keys.EntryCommand;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.json.Json;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Store;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Describes this node's keys and clients for the console, without any value. Thread-safe. */
public final class NodeActivity {
  private static final int MAX_ROWS = 100;
  private static final int MAX_KEYS_OF_COMMAND = 3;
  private static final int MAX_NAME_CHARACTERS = 200;

  private final Config config;
  private final InstantSource clock;
  private final Store store;
  private final CommandMetrics metrics;
  private final BigKeys bigKeys;
  private final Sessions sessions;
  private final Supplier<CommandTable> commands;

  public NodeActivity(
      Config config,
      InstantSource clock,
      Store store,
      CommandMetrics metrics,
      BigKeys bigKeys,
      Sessions sessions,
      Supplier<CommandTable> commands) {
    this.config = config;
    this.clock = clock;
    this.store = store;
    this.metrics = metrics;
    this.bigKeys = bigKeys;
    this.sessions = sessions;
    this.commands = commands;
  }

  public Activity.Keys keys() {
    return new Activity.Keys(
        metrics.load().load(MAX_ROWS).keys().stream()
            .map(hot ->
                new Activity.HotKey(
                    hot.key().database(),
                    KeyText.of(hot.key().bytes()),
                    Math.round(hot.operations() - hot.error())))
            .filter(hot -> hot.operations() > 0)
            .toList(),
        bigKeys.largest(MAX_ROWS).stream()
            .map(big ->
                new Activity.LargeKey(
                    big.key().database(),
                    KeyText.of(big.key().bytes()),
                    Json.name(big.type()).replace("sorted-set", "zset"),
                    big.bytes(),
                    big.elements()))
            .toList());
  }

  public Activity.SlowCommands slowCommands() {
    return new Activity.SlowCommands(
        metrics.slowLog().latest(MAX_ROWS).stream().map(this::describe).toList());
  }

  private Activity.SlowCommand describe(SlowLog.Entry entry) {
    byte[][] arguments = entry.arguments().toArray(byte[][]::new);
    CommandSpec spec = commands.get().resolve(arguments);
    if (spec == null) { // scripts and other nodes use the name of a renamed command, too
      spec = commands.get().withOwnNames().resolve(arguments);
    }
    return new Activity.SlowCommand(
        TimeUnit.SECONDS.toMillis(entry.timeSeconds()),
        entry.durationMicros(),
        spec == null ? "" : spec.name(),
        spec == null ? List.of() : keysOf(spec, arguments),
        entry.clientAddress(),
        name(entry.clientName()),
        entry.stageMicros());
  }

  /**
   * The slow log cuts long keys, and the rules of a user cannot be applied to a part of a key. In a
   * cut command, only positions near the beginning are still right.
   */
  private static List<String> keysOf(CommandSpec spec, byte[][] arguments) {
    if (!spec.accepts(arguments.length)) {
      return List.of();
    }
    return spec.keyPositions(arguments).stream()
        .limit(arguments.length < SlowLog.MAX_ARGUMENTS ? MAX_KEYS_OF_COMMAND : 1)
        .map(position -> arguments[position])
        .filter(key -> key.length <= SlowLog.MAX_ARGUMENT_BYTES)
        .map(KeyText::of)
        .toList();
  }

  public Activity.Clients clients() {
    long now = clock.millis();
    // a copy of the counters, because they change while the list is sorted
    List<Activity.Client> all =
        sessions.all().stream().map(session -> describe(session, now)).toList();
    return new Activity.Clients(
        all.size(),
        all.stream()
            .sorted(Comparator.comparingLong(Activity.Client::commands).reversed())
            .limit(MAX_ROWS)
            .toList());
  }

  private static Activity.Client describe(Session session, long nowMillis) {
    return new Activity.Client(
        session.connection().remoteAddress(),
        name(session.name()),
        name(session.access().user()),
        name((session.libraryName() + " " + session.libraryVersion()).strip()),
        Math.max(0, nowMillis - session.activity().createdMillis()),
        Math.max(0, nowMillis - session.activity().lastInteractionMillis()),
        session.activity().commands(),
        session.activity().commands() == 0 ? "" : session.activity().lastCommand());
  }

  /** Names have one character for each byte. */
  private static String name(String text) {
    return KeyText.of(
        text.substring(0, Math.min(text.length(), MAX_NAME_CHARACTERS))
            .getBytes(StandardCharsets.ISO_8859_1));
  }

  public CompletableFuture<Activity.Copy> copy(int database, String key) {
    Objects.checkIndex(database, config.get(StorageSettings.DATABASES));
    CompletableFuture<Activity.Copy> copy = new CompletableFuture<>();
    store.read(
        new Key(database, KeyText.parse(key)),
        false,
        Completions.<@Nullable Entry>of(
            entry ->
                copy.complete(
                    new Activity.Copy(
                        entry == null ? Map.of() : EntryCommand.fields(entry, clock.millis()))),
            copy::completeExceptionally));
    return copy;
  }
}
