package dev.rondo.server.tools.cli;

import dev.rondo.server.redis.reply.RedisValue;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * {@code rondo ping}: asks a node whether it serves clients. Prints {@code PONG}, or fails and says
 * why.
 */
@Command(name = "ping", description = "Checks that a node answers PING.", sortOptions = false)
final class PingCommand implements Callable<Integer> {
  @Mixin private NodeOptions node = new NodeOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    NodeOptions.Address address = node.address();
    RedisValue answer =
        node.ask(address.host(), address.port(), List.of(List.of("PING"))).getFirst();
    if (!(answer instanceof RedisValue.Text text)) {
      throw node.unexpected(answer.toString());
    }
    spec.commandLine().getOut().println(text.value());
    return 0;
  }
}
