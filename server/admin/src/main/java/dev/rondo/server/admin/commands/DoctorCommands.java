package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.FOR_DOCTOR;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.NO_MULTI;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.RONDO;

import dev.rondo.server.admin.doctor.Topic;
import dev.rondo.server.admin.doctor.Verdict;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.server.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** DOCTOR, a command of Rondo's own; see {@code server/DOCTOR.md}. */
public final class DoctorCommands {
  private static final Handler HELP =
      HelpReply.of(
          "DOCTOR",
          "NODE <topic> [<argument> ...]",
          "    Answer a question of another node's doctor. Not for clients.",
          "VERDICT",
          "    Return as JSON whether the cluster is safe, and what was found.");

  /** This node's own answers. */
  public interface Answers {
    /** Returns at once. */
    CompletableFuture<? extends Record> about(Topic topic, List<String> arguments);
  }

  private final Supplier<CompletableFuture<Verdict>> verdicts;
  private final Answers answers;

  /**
   * @param verdicts asks all nodes; returns at once
   */
  public DoctorCommands(Supplier<CompletableFuture<Verdict>> verdicts, Answers answers) {
    this.verdicts = verdicts;
    this.answers = answers;
  }

  /** The rows for the command table. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.container(
                "doctor",
                RONDO,
                CommandSpec.named("doctor|help", 2, RONDO, HELP)
                    .flags(LOADING, STALE)
                    .summary("Explains the subcommands."),
                CommandSpec.named("doctor|node", -3, RONDO, this::node)
                    .flags(ADMIN, NOSCRIPT, NO_MULTI, LOADING, STALE, FOR_DOCTOR)
                    .summary("Answers a question of another node's doctor."),
                CommandSpec.named("doctor|verdict", 2, RONDO, call -> answer(call, verdicts.get()))
                    .flags(NOSCRIPT, NO_MULTI, LOADING, STALE, FOR_DOCTOR)
                    .categories("dangerous")
                    .complexity("O(N) with N nodes")
                    .tips("nondeterministic_output")
                    .summary("Returns as JSON whether the cluster is safe, and what was found."))
            .complexity("Depends on the subcommand")
            .summary("Checks the cluster."));
  }

  private void node(Invocation call) {
    // the answers name keys, and only the console knows which of them its user may see
    if (!call.session().access().isCheckedElsewhere()) {
      throw CommandException.refusal("ERR only other nodes may send DOCTOR NODE");
    }
    Topic topic =
        Arrays.stream(Topic.values())
            .filter(each -> call.argumentIs(2, each.name()))
            .findFirst()
            .orElseThrow(CommandException::syntaxError);
    List<String> arguments =
        IntStream.range(3, call.argumentCount())
            .mapToObj(i -> new String(call.argument(i), StandardCharsets.UTF_8))
            .toList();
    answer(call, answers.about(topic, arguments));
  }

  private static void answer(Invocation call, CompletableFuture<? extends Record> answer) {
    var _ =
        answer.whenComplete((value, failure) -> {
          if (failure == null) {
            byte[] json = Json.of(value).getBytes(StandardCharsets.UTF_8);
            call.reply(out -> out.bulk(json));
          } else {
            call.fail(failure);
          }
        });
  }
}
