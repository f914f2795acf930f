package dev.rondo.server.tools.cli;

import dev.rondo.server.redis.reply.ServerErrorException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * {@code rondo ping}: asks whether a node runs. Prints {@code PONG}, or the error of a node that is
 * cut off, which a restart would not help. Otherwise it fails and says why.
 */
@Command(name = "ping", description = "Checks that a node answers PING.", sortOptions = false)
final class PingCommand implements Callable<Integer> {
  @Mixin private NodeOptions node = new NodeOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    NodeOptions.Address address = node.address();
    spec.commandLine().getOut().println(ping(address));
    return 0;
  }

  private String ping(NodeOptions.Address address) throws IOException, InterruptedException {
    try {
      return node.textOf(node.ask(address.host(), address.port(), List.of(List.of("PING"))));
    } catch (ServerErrorException e) {
      if (e.isClusterDown()) {
        return String.valueOf(e.getMessage());
      }
      throw e;
    }
  }
}
