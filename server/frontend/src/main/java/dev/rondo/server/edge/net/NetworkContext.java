package dev.rondo.server.edge.net;

import dev.rondo.resp.RequestLimits;
import dev.rondo.server.acl.Account;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.session.ClientConnection;
import dev.rondo.server.session.ClientMemory;
import dev.rondo.server.session.ClientPause;
import dev.rondo.server.session.Monitors;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import dev.rondo.server.session.Subscriptions;
import dev.rondo.storage.store.Store;
import java.time.InstantSource;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What all connections share.
 *
 * @param whenClosed is notified of each client that has disconnected
 * @param maxWaitMillis see {@link RequestWaits}
 * @param pipelineMode see {@link PipelineOrder}
 * @param defaultAccount the user of clients that have not logged in
 * @param certified logs a client in as the user that its certificate names
 */
public record NetworkContext(
    Dispatcher dispatcher,
    Store store,
    Sessions sessions,
    Monitors monitors,
    Subscriptions subscriptions,
    Consumer<Session> whenClosed,
    ClientPause pause,
    Traffic traffic,
    NetworkMemory memory,
    OpenRequests openRequests,
    UnsentInvalidations invalidations,
    LongSupplier maxWaitMillis,
    Supplier<PipelineOrder.Mode> pipelineMode,
    Supplier<RequestLimits> requestLimits,
    Function<Session, PushLimit> pushLimits,
    Account defaultAccount,
    BiConsumer<Session, String> certified,
    InstantSource clock) {
  ClientMemory clientMemory() {
    return sessions.memory();
  }

  PushLimit pushLimit(Session session) {
    return pushLimits.apply(session);
  }

  void certified(Session session, String name) {
    certified.accept(session, name);
  }

  Session newSession(ClientConnection connection) {
    return new Session(sessions.nextId(), connection, clock.millis(), defaultAccount);
  }

  /** To be called when too much waits for clients. */
  void disconnectLargest() {
    ClientEviction.makeRoom(sessions, traffic::evicted);
  }

  void closed(Session session) {
    sessions.remove(session);
    sessions.disconnected();
    monitors.remove(session);
    subscriptions.removeAll(session);
    whenClosed.accept(session);
  }
}
