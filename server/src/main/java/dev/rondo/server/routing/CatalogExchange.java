package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.Scheduler;
import dev.rondo.cluster.coordinator.ClusterState;
import dev.rondo.cluster.coordinator.Forwarder;
import dev.rondo.server.shared.Exchange;
import dev.rondo.server.shared.SharedCatalog;
import dev.rondo.storage.Completion;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a catalog equal on all nodes. A change is sent to all live nodes before it is answered.
 * Each node also asks the others in turn for a newer catalog, at its start and then every second,
 * so a node that was unreachable receives changes.
 */
public final class CatalogExchange implements Exchange {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogExchange.class);
  private static final long PAUSE_MILLIS = 1000;

  /** The pause while no other node is known to be live, and during the first round. */
  private static final long SHORT_PAUSE_MILLIS = 100;

  private static final byte[] NOTHING = {};

  /**
   * A kind of catalog.
   *
   * @param shown the request that sends a catalog
   * @param missed the request that asks for a catalog, given the digest of the local one
   */
  private record Kind(
      String name,
      Function<byte[], ForwardRequest> shown,
      Function<String, ForwardRequest> missed) {}

  private static final Kind LIBRARIES =
      new Kind(
          "libraries of functions",
          ForwardRequest.Libraries::new,
          ForwardRequest.MissedLibraries::new);

  private static final Kind USERS =
      new Kind("users", ForwardRequest.Users::new, ForwardRequest.MissedUsers::new);

  private final Kind kind;
  private final ClusterState state;
  private final Forwarder forwarder;
  private final Scheduler scheduler;
  private final Executor background;
  private final SharedCatalog catalog;
  private int turn;

  /**
   * @param background merges other nodes' catalogs, which writes to the disk
   */
  private CatalogExchange(
      Kind kind,
      ClusterState state,
      Forwarder forwarder,
      Scheduler scheduler,
      Executor background,
      SharedCatalog catalog) {
    this.kind = kind;
    this.state = state;
    this.forwarder = forwarder;
    this.scheduler = scheduler;
    this.background = background;
    this.catalog = catalog;
  }

  /** One for the libraries of functions. */
  public static CatalogExchange ofLibraries(
      ClusterState state,
      Forwarder forwarder,
      Scheduler scheduler,
      Executor background,
      SharedCatalog libraries) {
    return new CatalogExchange(LIBRARIES, state, forwarder, scheduler, background, libraries);
  }

  /** One for the users. */
  public static CatalogExchange ofUsers(
      ClusterState state,
      Forwarder forwarder,
      Scheduler scheduler,
      Executor background,
      SharedCatalog users) {
    return new CatalogExchange(USERS, state, forwarder, scheduler, background, users);
  }

  /** Starts polling the other nodes for their catalogs. */
  public void start() {
    askAfter(SHORT_PAUSE_MILLIS);
  }

  private void askAfter(long millis) {
    Scheduler.Timer unused = scheduler.schedule(millis, this::ask);
  }

  private void ask() {
    List<NodeId> live = state.liveOthers();
    if (live.isEmpty()) {
      askAfter(SHORT_PAUSE_MILLIS);
      return;
    }
    boolean firstRound = turn < live.size();
    NodeId node = live.get(turn % live.size());
    turn = (turn + 1) & Integer.MAX_VALUE;
    forwarder.forward(
        node,
        ForwardCodec.encode(kind.missed().apply(catalog.digest())),
        new Completion<>() {
          @Override
          public void success(byte[] theirs) {
            if (theirs.length == 0) {
              askAfter(firstRound ? SHORT_PAUSE_MILLIS : PAUSE_MILLIS);
            } else {
              merge(theirs, done());
            }
          }

          @Override
          public void failure(Throwable cause) {
            askAfter(PAUSE_MILLIS);
          }

          private Completion<byte[]> done() {
            return new Completion<>() {
              @Override
              public void success(byte[] nothing) {
                askAfter(firstRound ? SHORT_PAUSE_MILLIS : PAUSE_MILLIS);
              }

              @Override
              public void failure(Throwable cause) {
                LOG.warn("the {} of node {} could not be merged", kind.name(), node, cause);
                askAfter(PAUSE_MILLIS);
              }
            };
          }
        });
  }

  @Override
  public void show(byte[] shown, Runnable done) {
    List<NodeId> live = state.liveOthers();
    if (live.isEmpty()) {
      done.run();
      return;
    }
    AtomicInteger missing = new AtomicInteger(live.size());
    byte[] request = ForwardCodec.encode(kind.shown().apply(shown));
    for (NodeId node : live) {
      forwarder.forward(node, request, new Delivery(kind.name(), node, missing, done));
    }
  }

  /** Completes the delivery to one node. After a failure, that node gets the catalog by polling. */
  private record Delivery(String name, NodeId node, AtomicInteger missing, Runnable done)
      implements Completion<byte[]> {
    @Override
    public void success(byte[] nothing) {
      ended();
    }

    @Override
    public void failure(Throwable cause) {
      LOG.debug("node {} may not have received the {}", node, name, cause);
      ended();
    }

    private void ended() {
      if (missing.decrementAndGet() == 0) {
        done.run();
      }
    }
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
}
