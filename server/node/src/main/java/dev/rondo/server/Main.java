package dev.rondo.server;

import dev.rondo.server.config.Config;
import dev.rondo.server.node.RondoServer;
import dev.rondo.server.tools.cli.NodeStarter;
import dev.rondo.server.tools.cli.RondoCli;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.Security;
import org.jspecify.annotations.Nullable;

/** Where the process starts. */
public final class Main {
  private Main() {}

  /** Runs the command line and ends the process with its exit code. */
  public static void main(String[] arguments) {
    System.exit(run(Main::start, arguments));
  }

  static int run(NodeStarter starter, String[] arguments) {
    // Java remembers for ten seconds that a name is unknown: as long as a node waits for its seeds
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    // and an address for 30 seconds, but a restarted container keeps only its name
    Security.setProperty("networkaddress.cache.ttl", "1");
    // by default, Java's HTTP server gives a thread to an incomplete request forever
    System.setProperty("sun.net.httpserver.maxReqTime", "10");
    return RondoCli.execute(starter, System.getenv(), arguments);
  }

  static NodeStarter.Node start(Config config) throws IOException {
    return new Running(RondoServer.start(config));
  }

  private record Running(RondoServer server) implements NodeStarter.Node {
    @Override
    public @Nullable InetSocketAddress address() {
      return server.address();
    }

    @Override
    public void awaitShutdown() throws InterruptedException {
      server.awaitShutdown();
    }

    @Override
    public @Nullable String refusal() {
      return server.refusal();
    }

    @Override
    public void awaitTurnToStop() throws InterruptedException {
      server.awaitTurnToStop();
    }

    @Override
    public void shutdown() {
      server.shutdown();
    }
  }
}
