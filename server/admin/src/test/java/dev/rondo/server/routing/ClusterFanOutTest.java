package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.admin.commands.ConfigCommands;
import dev.rondo.server.command.Background;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.config.Config;
import dev.rondo.server.session.ClientPause.Mode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Administrative commands while a node is down, silent, or of the previous release. */
final class ClusterFanOutTest {
  private static final String PAUSE = "client pause 60000 write";

  @AutoClose private final FrontEnds cluster = new FrontEnds(3, 3, true);
  private final FrontEnd node = cluster.node(0);

  private List<Mode> modes() {
    return cluster.nodes.stream().map(each -> each.pause.mode()).toList();
  }

  private void silence() {
    cluster.network.faults.addAll(Collections.nCopies(1000, DirectNetwork.Fault.LOST));
  }

  @Test
  void nodeThatIsDownIsLeftOut() {
    cluster.ring.dead.add(cluster.node(2).id);

    assertThat(node.run(PAUSE)).isEqualTo("+OK\r\n");
    assertThat(modes()).containsExactly(Mode.WRITE, Mode.WRITE, Mode.NONE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        PAUSE,
        "client unpause",
        "client list",
        "client kill type pubsub",
        "client kill 1.1.1.1:1",
        "client unblock 7",
        "script kill"
      })
  void silentNodeIsNamed(String line) {
    silence();

    assertThat(node.run(line))
        .isEqualTo("-TIMEOUT node " + cluster.node(1).id + " did not answer\r\n");
  }

  @Test
  void silentNodeDoesNotFailScriptLoad() {
    silence();

    assertThat(node.run("script load return")).startsWith("$40\r\n");
  }

  @Test
  void scriptLoadNeedsNoMajority() {
    cluster.ring.dead.addAll(List.of(cluster.node(1).id, cluster.node(2).id));

    assertThat(node.run("script load return")).startsWith("$40\r\n");
  }

  @Test
  void silentNodeKeepsConfigSetFromChangingAnything() {
    List<Config.Change> changed = new ArrayList<>();
    CommandSpec config =
        new ConfigCommands(
                Config.defaults(),
                () -> {},
                new Background(Runnable::run),
                (changes, _, done) -> {
                  changed.addAll(changes);
                  done.run();
                })
            .rows()
            .getFirst();
    silence();

    assertThat(node.runWith(config, "config set timeout 5"))
        .startsWith("-CLUSTERDOWN ")
        .contains("no setting was changed");
    assertThat(changed).isEmpty();
    assertThat(node.runWith(config, "config set notify-keyspace-events Ex")).isEqualTo("+OK\r\n");
  }

  @Test
  void nodesOfThePreviousReleaseGetOnlyWhatTheyAccept() {
    cluster.ring.isUpgraded = false;

    assertThat(node.run(PAUSE)).isEqualTo("+OK\r\n");
    assertThat(modes()).containsExactly(Mode.WRITE, Mode.NONE, Mode.NONE);
    assertThat(cluster.network.forwarded).isEmpty();

    assertThat(cluster.node(1).run("script load return")).startsWith("$40\r\n");
    assertThat(cluster.nodes).allMatch(each -> each.scripts.size() == 1);
  }
}
