package dev.rondo.server.tools.cli;

import dev.rondo.server.redis.client.RedisValue;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code rondo forget}: removes a node that is gone for good. */
@Command(
    name = "forget",
    description = {
      "Removes a node that is down and will not come back.",
      "The others share its slots; 'rondo status' shows the progress. Data that only it had is lost."
    },
    sortOptions = false)
final class ForgetCommand implements Callable<Integer> {
  @Mixin private NodeOptions node = new NodeOptions();

  @Parameters(paramLabel = "NODE-ID", description = "The id, as 'rondo nodes' shows it.")
  private String id = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    RedisValue answer = node.ask(List.of(List.of("CLUSTER", "FORGET", id))).get(0);
    if (!(answer instanceof RedisValue.Text text)) {
      throw node.unexpected(answer.toString());
    }
    spec.commandLine().getOut().println(text.value());
    return 0;
  }
}
