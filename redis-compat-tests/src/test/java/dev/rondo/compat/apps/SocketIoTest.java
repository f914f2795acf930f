package dev.rondo.compat.apps;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Three servers of socket.io that reach each other through its adapter for Redis. */
class SocketIoTest extends AppTestCase {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String ALL_KNOW_ALL = "{\"counts\":[3,3,3],\"answers\":[2,2,2]}";

  private Path home = Path.of("");

  @BeforeAll
  void install() throws IOException {
    ExpressApplication.requireNode();
    home = ExpressApplication.install();
  }

  private String servers(String kind) {
    List<String> line = new ArrayList<>(List.of("node", home.resolve("servers.js").toString()));
    line.add(kind);
    for (RondoProcess node : cluster().nodes()) {
      line.add("" + (kind.equals("cluster") ? RondoCluster.directPort(node) : node.port()));
    }
    return Program.run(LIMIT, "", line).output().strip();
  }

  @Test
  void eachServerIsAClientOfAnotherNode() {
    assertThat(servers("one")).isEqualTo(ALL_KNOW_ALL);
  }

  /** This client asks every node how many servers there are, and adds up. */
  @Test
  void eachServerIsAClientOfTheCluster() {
    assertThat(servers("cluster")).isEqualTo(ALL_KNOW_ALL);
  }
}
