package dev.rondo.server.tools.cli;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.ProcessSettings;
import dev.rondo.server.config.ProcessSettings.Supervisor;
import dev.rondo.server.edge.net.UnixDatagram;
import java.io.IOException;
import java.util.Map;
import org.slf4j.LoggerFactory;

/**
 * The setting {@code supervised}: notifies systemd for units of {@code Type=notify} (manual page
 * sd_notify).
 *
 * @param socket the path on which systemd listens; empty if it does not wait for this node
 */
record Systemd(String socket) {

  private static final String NOTIFY_SOCKET = "NOTIFY_SOCKET";

  static Systemd of(Config config, Map<String, String> environment) {
    Supervisor supervisor = config.get(ProcessSettings.SUPERVISED);
    boolean asked = supervisor == Supervisor.SYSTEMD || supervisor == Supervisor.AUTO;
    return new Systemd(asked ? environment.getOrDefault(NOTIFY_SOCKET, "") : "");
  }

  /** Whether systemd started this node and waits for it. */
  boolean isWaiting() {
    return !socket.isEmpty();
  }

  void ready() {
    send("READY=1\nSTATUS=Ready to accept connections\n");
  }

  void stopping() {
    send("STOPPING=1\n");
  }

  private void send(String state) {
    if (isWaiting()) {
      try {
        UnixDatagram.send(socket, state);
      } catch (IOException e) {
        // not a constant, as in ServerCommand
        LoggerFactory.getLogger(Systemd.class)
            .warn("systemd cannot be notified of {}: {}", state.strip(), e.toString());
      }
    }
  }
}
