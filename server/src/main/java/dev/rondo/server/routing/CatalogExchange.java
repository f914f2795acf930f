package dev.rondo.server.routing;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.server.support.catalog.Exchange;
import dev.rondo.server.support.catalog.SharedCatalog;
import dev.rondo.storage.Completion;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a catalog equal on all nodes. A change is sent to all live nodes before it is answered.
 * Each node also asks the others in turn for a newer catalog, at its start and then every second,
 * so a node that was unreachable receives changes.
 */
public final class CatalogExchange implements RequestHandlers.Feature, Exchange {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogExchange.class);
  private static final long PAUSE_MILLIS = 1000;

  /** The pause while no other node is known to be live, and during the first round. */
  private static final long SHORT_PAUSE_MILLIS = 100;

  private static final byte[] NOTHING = {};

  private final String name;
  private final Function<byte[], ForwardRequest> showing;
  private final Function<String, ForwardRequest> asking;
  private final BiConsumer<CatalogExchange, RequestHandlers> handlers;
  private final Peers peers;
  private final Executor background;
  private final SharedCatalog catalog;

  private int turn;

  /**
   * @param showing the request that sends a catalog
   * @param asking the request that asks for a catalog, given the digest of the local one
   * @param handlers registers both requests
   * @param background merges other nodes' catalogs, which writes to the disk
   */
  private CatalogExchange(
      String name,
      Function<byte[], ForwardRequest> showing,
      Function<String, ForwardRequest> asking,
      BiConsumer<CatalogExchange, RequestHandlers> handlers,
      Peers peers,
      Executor background,
      SharedCatalog catalog) {
    this.name = name;
    this.showing = showing;
    this.asking = asking;
    this.handlers = handlers;
    this.peers = peers;
    this.background = background;
    this.catalog = catalog;
  }

  /** One for the libraries of functions. */
  public static CatalogExchange ofLibraries(
      Peers peers, Executor background, SharedCatalog libraries) {
    return new CatalogExchange(
        "libraries of functions",
        ForwardRequest.Libraries::new,
        ForwardRequest.MissedLibraries::new,
        (own, table) ->
            table
                .on(ForwardRequest.Libraries.class, (at, m, done) -> own.merge(m.catalog(), done))
                .on(
                    ForwardRequest.MissedLibraries.class,
                    (at, m, done) -> done.success(own.missedBy(m.digest()))),
        peers,
        background,
        libraries);
  }

  /** One for the users. */
  public static CatalogExchange ofUsers(Peers peers, Executor background, SharedCatalog users) {
    return new CatalogExchange(
        "users",
        ForwardRequest.Users::new,
        ForwardRequest.MissedUsers::new,
        (own, table) ->
            table
                .on(ForwardRequest.Users.class, (at, m, done) -> own.merge(m.catalog(), done))
                .on(
                    ForwardRequest.MissedUsers.class,
                    (at, m, done) -> done.success(own.missedBy(m.digest()))),
        peers,
        background,
        users);
  }

  /** One for the logbook. */
  public static CatalogExchange ofLogbook(Peers peers, Executor background, SharedCatalog logbook) {
    return new CatalogExchange(
        "logbook",
        ForwardRequest.Logbook::new,
        ForwardRequest.MissedLogbook::new,
        (own, table) ->
            table
                .on(ForwardRequest.Logbook.class, (at, m, done) -> own.merge(m.catalog(), done))
                .on(
                    ForwardRequest.MissedLogbook.class,
                    (at, m, done) -> done.success(own.missedBy(m.digest()))),
        peers,
        background,
        logbook);
  }

  /** Starts polling the other nodes for their catalogs. */
  public void start() {
    peers.after(SHORT_PAUSE_MILLIS, this::ask);
  }

  private void ask() {
    List<NodeId> live = peers.state().liveOthers();
    if (live.isEmpty()) {
      start();
      return;
    }
    long pauseMillis = turn < live.size() ? SHORT_PAUSE_MILLIS : PAUSE_MILLIS;
    NodeId node = live.get(turn % live.size());
    turn = (turn + 1) & Integer.MAX_VALUE;
    Completion<byte[]> merged =
        Completions.of(
            nothing -> peers.after(pauseMillis, this::ask),
            cause -> {
              LOG.warn("the {} of node {} could not be merged", name, node, cause);
              peers.after(PAUSE_MILLIS, this::ask);
            });
    peers.ask(
        node,
        asking.apply(catalog.digest()),
        Function.identity(),
        Completions.of(
            theirs -> {
              if (theirs.length == 0) {
                merged.success(NOTHING);
              } else {
                merge(theirs, merged);
              }
            },
            cause -> peers.after(PAUSE_MILLIS, this::ask)));
  }

  /** A node that misses it gets the catalog by polling. */
  @Override
  public void show(byte[] shown, Runnable done) {
    peers.tell(peers.state().liveOthers(), showing.apply(shown), missed -> done.run());
  }

  /** Merges another node's catalog. */
  void merge(byte[] theirs, Completion<byte[]> done) {
    try {
      background.execute(
          () -> {
            try {
              catalog.merge(theirs);
            } catch (RuntimeException e) {
              done.failure(e);
              return;
            }
            done.success(NOTHING);
          });
    } catch (RejectedExecutionException e) {
      done.failure(e);
    }
  }

  /** The whole catalog if another node's digest differs from the local one; otherwise empty. */
  byte[] missedBy(String digest) {
    return digest.equals(catalog.digest()) ? NOTHING : catalog.bytes();
  }

  @Override
  public void addHandlers(RequestHandlers table) {
    handlers.accept(this, table);
  }
}
