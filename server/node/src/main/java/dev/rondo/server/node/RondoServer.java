package dev.rondo.server.node;

import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.server.admin.dumpfile.DumpLoader;
import dev.rondo.server.admin.dumpfile.RedisFiles;
import dev.rondo.server.admin.dumpfile.StaleDump;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.edge.drain.Drain;
import dev.rondo.server.process.LentMemory;
import dev.rondo.server.process.Resources;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running node: starts its parts in order, and stops them in reverse order. */
public final class RondoServer {
  private static final Logger LOG = LoggerFactory.getLogger(RondoServer.class);

  private final Resources resources = new Resources();
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile @Nullable InetSocketAddress address;
  private volatile @Nullable String refusal;
  private volatile @Nullable NodeAutopilot autopilot;

  private RondoServer() {}

  /**
   * Starts a node: opens its data directory and listens.
   *
   * @throws dev.rondo.storage.StoreException when the directory cannot be used
   * @throws IOException when one of its addresses is not available
   */
  public static RondoServer start(Config config) throws IOException {
    return start(config, InstantSource.system());
  }

  /** Starts a node that takes {@code clock} for the machine's clock. */
  static RondoServer start(Config config, InstantSource clock) throws IOException {

    OpenBus.requireHarmless(config);
    RedisFiles redisFiles = new RedisFiles(config, Path.of("").toAbsolutePath());
    RondoServer server = new RondoServer();
    try {
      server.open(config, clock, redisFiles);
      return server;
    } catch (IOException | RuntimeException e) {
      try (server.resources) { // a failure to close must not hide this one
        redisFiles.loadAgainAtNextStart();
        throw e;
      }
    }
  }

  private void open(Config config, InstantSource clock, RedisFiles redisFiles) throws IOException {
    NodeBase base = NodeBase.open(config, clock, resources);
    redisFiles.refuseLaterFiles(
        IntStream.range(0, config.get(StorageSettings.DATABASES))
            .allMatch(database -> base.store().size(database) == 0));

    NodeParts parts = NodeParts.open(base);
    Clients clients = parts.clients();
    NodeReport report = new NodeReport(parts, this::address);
    CompletableFuture<CommandTable> commands = new CompletableFuture<>(); // DOCTOR is one of them
    AtomicBoolean isAboutToStop = new AtomicBoolean();
    NodeDoctor doctor =
        new NodeDoctor(
            parts, commands::join, () -> name(config), () -> stopping.get() || isAboutToStop.get());
    NodeAutopilot pilot = new NodeAutopilot(parts, doctor, isAboutToStop);
    CommandTable table =
        new CommandCatalog(parts, report::stats, doctor, this::shutdownSoon).table();
    commands.complete(table);
    redisFiles.load(
        () -> new DumpLoader(config, base.clock(), base.store(), base.replica().keyspace(), table));
    parts.snapshots().checkpoints().beforeEach(() -> StaleDump.setAside(config));
    Dispatcher dispatcher = parts.dispatcher(table);
    clients.users().start(table, clients.sessions(), parts.others());
    ClientPorts ports =
        new ClientPorts(
            parts.base(), clients, dispatcher, parts.metrics().server(), parts.others());
    parts.nodeMetadata().settings().start();
    OpenBus.keepHarmless(config);
    base.data().retainFlushes(config); // loading a dump file begins with a flush
    address = ports.open();
    AdminEndpoints.open(parts, doctor, table, stopping::get);
    parts.others().start(dispatcher);
    LentMemory lent =
        new LentMemory(
            parts.base().memory().lentRowBytes(),
            LentMemory.fullCollections(),
            parts.base().store()::lend);
    clients
        .housekeeping()
        .start(ports::tick, lent::tick, report::sample, doctor::tick, parts.dataLimits()::tick);
    pilot.start();
    autopilot = pilot;
    // a stop begins with these, while all other parts still work
    resources.add(parts.others(), OtherNodes::handOver);
    resources.add(ports, ClientPorts::finish);
    SentinelPort.start(parts, ports, address);
    resources.add(
        new Drain(
            config,
            parts.others(),
            ports::awaitNoClients,
            clients.sessions(),
            parts.base().clock()),
        Drain::run);
    parts.others().whenRefused(this::refuse);
  }

  private void refuse(String reason) {
    LOG.error("{}", reason);
    refusal = reason;
    shutdownSoon();
  }

  /** Why the node has stopped by itself; null if it did not. */
  public @Nullable String refusal() {
    return refusal;
  }

  /** Where clients reach the node; null when it listens on a Unix socket alone. */
  public @Nullable InetSocketAddress address() {
    return address;
  }

  /** How findings name a node without a cluster. */
  private String name(Config config) {
    InetSocketAddress bound = address;
    return bound == null
        ? config.get(NetworkSettings.UNIXSOCKET)
        : new NodeAddress(
                bound.getAddress().isAnyLocalAddress()
                    ? "localhost"
                    : bound.getAddress().getHostAddress(),
                bound.getPort())
            .toString();
  }

  /** Waits until the node has stopped. */
  public void awaitShutdown() throws InterruptedException {
    stopped.await();
  }

  /**
   * Waits until the cluster can do without this node, for {@code shutdown-wait-time} at most. It
   * serves meanwhile.
   */
  public void awaitTurnToStop() throws InterruptedException {
    NodeAutopilot pilot = autopilot;
    if (pilot != null && !stopping.get()) {
      pilot.awaitTurnToStop();
    }
  }

  /**
   * Stops: no new requests, accepted ones answered, everything on disk. May be called repeatedly.
   */
  public void shutdown() {
    if (!stopping.compareAndSet(false, true)) {
      return;
    }
    LOG.info("stopping");
    try {
      resources.close();
      LOG.info("stopped, everything is on disk");
    } finally {
      stopped.countDown();
    }
  }

  /** {@link #shutdown} from a thread that must not wait for it, such as an event loop. */
  private void shutdownSoon() {
    new Thread(this::shutdown, "rondo-shutdown").start();
  }
}
