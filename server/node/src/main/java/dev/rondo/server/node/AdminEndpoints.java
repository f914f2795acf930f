package dev.rondo.server.node;

import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.server.admin.console.Console;
import dev.rondo.server.admin.console.ConsoleAccess;
import dev.rondo.server.admin.console.ConsoleApi;
import dev.rondo.server.admin.doctor.HealthMeters;
import dev.rondo.server.admin.metrics.AdminServer;
import dev.rondo.server.admin.metrics.BackgroundMeters;
import dev.rondo.server.admin.metrics.NodeMetrics;
import dev.rondo.server.admin.metrics.StoredDataMeters;
import dev.rondo.server.admin.metrics.TlsMeters;
import dev.rondo.server.admin.status.CommandMetrics;
import dev.rondo.server.admin.status.Probes;
import dev.rondo.server.admin.status.Service;
import dev.rondo.server.command.access.UsersConfig;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.config.Version;
import dev.rondo.server.edge.tls.Tls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the HTTP endpoints for the console, metrics and health with the parts of a node. */
final class AdminEndpoints {
  private static final Logger LOG = LoggerFactory.getLogger(AdminEndpoints.class);

  private record Port(int number, boolean isEncrypted) {}

  private AdminEndpoints() {}

  /** Serves the endpoints, if {@code admin-port} or {@code console-tls-port} is set. */
  static void open(
      NodeParts parts, NodeDoctor doctor, CommandTable commands, BooleanSupplier isStopping)
      throws IOException {
    NodeBase base = parts.base();
    Config config = base.config();
    List<Port> ports =
        Stream.of(
                new Port(
                    config.get(MonitoringSettings.ADMIN_PORT),
                    config.get(MonitoringSettings.ADMIN_TLS)),
                new Port(config.get(MonitoringSettings.CONSOLE_TLS_PORT), true))
            .filter(port -> port.number() != 0)
            .toList();
    if (ports.isEmpty()) {
      return;
    }
    NodeMetrics meters = meters(parts);
    HealthMeters health = new HealthMeters(doctor.doctor(), meters.registry());
    Supplier<String> scrape =
        () -> {
          health.update();
          return meters.scrape();
        };
    Probes probes =
        new Probes(
            () -> isStopping.getAsBoolean() ? Service.STOPPING : parts.others().service(),
            () -> base.store().statistics().writable(),
            parts::isAtMaxClients,
            doctor.doctor()::layout,
            base.loops().executors(),
            parts.others().clusterView()::isCold,
            parts.others().clusterView()::lags);
    UsersConfig users = parts.clients().users();
    ConsoleAccess access =
        new ConsoleAccess(
            config,
            users.users(),
            users.log(),
            base.audit(),
            commands,
            base.clock(),
            new SecureRandom());
    Console console =
        new Console(
            access,
            new ConsoleApi(
                doctor.doctor(),
                doctor.inquiry(),
                doctor.histories(),
                parts.nodeMetadata().events(),
                access));
    String host = config.get(MonitoringSettings.ADMIN_BIND);
    for (Port port : ports) {
      AdminServer server =
          AdminServer.start(
              new InetSocketAddress(host, port.number()),
              port.isEncrypted() ? Objects.requireNonNull(base.tls()).forHttp() : null,
              scrape,
              probes.byPath(),
              console);
      base.resources().add(server, AdminServer::close);
      LOG.info(
          "the console is at {}://{}/",
          port.isEncrypted() ? "https" : "http",
          new NodeAddress(host.isEmpty() ? "localhost" : host, port.number()));
    }
  }

  private static NodeMetrics meters(NodeParts parts) {
    NodeBase base = parts.base();
    CommandMetrics metrics = parts.metrics();
    NodeMetrics.Sources sources =
        new NodeMetrics.Sources(
            metrics.server(),
            metrics.commands(),
            metrics.errors(),
            base.store()::statistics,
            parts.clients()::stats);
    NodeMetrics meters =
        base.resources().add(new NodeMetrics(sources, Version.TEXT), NodeMetrics::close);
    StoredDataMeters.bind(meters.registry(), parts.dataLimits()::stats);
    BackgroundMeters.bind(meters.registry(), base.store().budget());
    parts.others().bindMeters(meters.registry());
    Tls tls = base.tls();
    if (tls != null) {
      TlsMeters.bind(meters.registry(), tls::report);
    }
    parts
        .capacity()
        .bind(
            parts.bigKeys(),
            parts.others()::liveNodes,
            parts.others().keyspace().replicas(),
            meters.registry());
    return meters;
  }
}
