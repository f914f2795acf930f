package dev.rondo.server.admin.metrics;

import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.TlsSettings;
import dev.rondo.server.config.Version;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The constant properties of a running node, for INFO. */
public final class NodeIdentity {
  private NodeIdentity() {}

  /**
   * The properties of this process.
   *
   * @param actor the node's id in vector clocks
   */
  public static NodeStats.Node of(
      Config config,
      @Nullable InetSocketAddress address,
      int eventLoops,
      long startedMillis,
      long actor) {
    ProcessHandle process = ProcessHandle.current();
    Path file = config.file();
    return new NodeStats.Node(
        Version.TEXT,
        "%s %s %s"
            .formatted(
                System.getProperty("os.name"),
                System.getProperty("os.version"),
                System.getProperty("os.arch")),
        "%016x%016x%08x".formatted(actor, startedMillis, (int) process.pid()),
        process.pid(),
        address == null ? 0 : address.getPort(),
        config.get(TlsSettings.PORT),
        config.get(NetworkSettings.BIND),
        config.get(NetworkSettings.UNIXSOCKET),
        startedMillis,
        "epoll",
        eventLoops,
        process.info().command().orElse("java"),
        file == null ? "" : file.toString(),
        ClusterSettings.showsCluster(config),
        ClusterSettings.isCluster(config));
  }
}
