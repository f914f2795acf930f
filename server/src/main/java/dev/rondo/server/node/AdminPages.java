package dev.rondo.server.node;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.config.Version;
import dev.rondo.server.health.HealthMeters;
import dev.rondo.server.metrics.AdminServer;
import dev.rondo.server.metrics.NodeMetrics;
import dev.rondo.server.metrics.StoredDataMeters;
import dev.rondo.server.metrics.TlsMeters;
import dev.rondo.server.tls.Tls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.BooleanSupplier;

/** Connects the HTTP pages for metrics and health with the parts of a node. */
final class AdminPages {
  private AdminPages() {}

  /** Serves the pages, if {@code admin-port} is set. */
  static void open(NodeParts parts, NodeDoctor doctor, BooleanSupplier isStopping)
      throws IOException {
    NodeBase base = parts.base();
    Config config = base.config();
    int port = config.get(MonitoringSettings.ADMIN_PORT);
    if (port == 0) {
      return;
    }
    Tls tls = base.tls();
    NodeMetrics meters = meters(parts);
    HealthMeters health = new HealthMeters(doctor.doctor(), meters.registry());
    AdminServer pages =
        AdminServer.start(
            new InetSocketAddress(config.get(MonitoringSettings.ADMIN_BIND), port),
            tls != null && config.get(MonitoringSettings.ADMIN_TLS) ? tls.forPages() : null,
            () -> {
              health.update();
              return meters.scrape();
            },
            new Probes(
                    () -> isStopping.getAsBoolean() ? Service.STOPPING : parts.others().service(),
                    () -> base.store().statistics().writable(),
                    base.loops().executors())
                .byPath());
    base.resources().add(pages, AdminServer::close);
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
            parts.clients()::figures);
    NodeMetrics meters =
        base.resources().add(new NodeMetrics(sources, Version.TEXT), NodeMetrics::close);
    StoredDataMeters.bind(meters.registry(), parts.dataLimits()::figures);
    parts.others().bindMeters(meters.registry());
    Tls tls = base.tls();
    if (tls != null) {
      TlsMeters.bind(meters.registry(), tls::report);
    }
    new NodeCapacity(base.config(), base.store(), metrics.load())
        .bind(parts.bigKeys(), parts.others(), meters.registry());
    return meters;
  }
}
