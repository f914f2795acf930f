package dev.rondo.server.command.connection;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.KeyspaceEvents;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * CLIENT EVENTS: keyspace events that a node publishes beyond {@code notify-keyspace-events}, for
 * as long as a connection lasts. So a tool can follow changes without touching the application's
 * setting. Thread-safe.
 */
public final class ClientEvents {
  private final Sessions sessions;
  private final Consumer<KeyspaceEvents> publisher;
  private final Map<Session, KeyspaceEvents> requested = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private KeyspaceEvents configured = KeyspaceEvents.NONE;

  /**
   * @param publisher receives the events to publish, now and after each change
   */
  public ClientEvents(Config config, Sessions sessions, Consumer<KeyspaceEvents> publisher) {
    this.sessions = sessions;
    this.publisher = publisher;
    configure(config.get(MonitoringSettings.NOTIFY_KEYSPACE_EVENTS));
    config.onChange(MonitoringSettings.NOTIFY_KEYSPACE_EVENTS, this::configure);
    sessions.afterRemoval(this::forget);
  }

  /** The declaration of the subcommand. */
  public CommandSpec row() {
    return ClientCommands.of("events", 3, this::request)
        .flags(ADMIN)
        .summary("Publishes more keyspace events while the connection lasts.");
  }

  private void request(Invocation call) {
    Session session = call.session();
    try {
      requested.put(session, KeyspaceEvents.of(call.text(2)));
    } catch (IllegalArgumentException e) {
      throw CommandException.refusal("ERR " + e.getMessage());
    }
    if (sessions.find(session.id()) == null) { // a closed connection's pipeline may still run
      requested.remove(session);
    }
    String letters = update().letters();
    call.reply(out -> out.bulk(letters));
  }

  private synchronized void configure(KeyspaceEvents setting) {
    configured = setting;
    var _ = update();
  }

  private void forget(Session session) {
    if (requested.remove(session) != null) {
      var _ = update();
    }
  }

  private synchronized KeyspaceEvents update() {
    KeyspaceEvents all = requested.values().stream().reduce(configured, KeyspaceEvents::and);
    publisher.accept(all);
    return all;
  }
}
