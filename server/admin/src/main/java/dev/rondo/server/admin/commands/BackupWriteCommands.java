package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.NO_MULTI;
import static dev.rondo.server.command.table.CommandGroup.RONDO;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.cluster.async.Completions;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.admin.backup.BackupException;
import dev.rondo.server.admin.backup.BackupSummary;
import dev.rondo.server.admin.backup.BackupWriter.Written;
import dev.rondo.server.admin.backup.NodeBackups;
import dev.rondo.server.admin.backup.SnapshotSteps.Step;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.replies.Aggregates;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.json.Json;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.Completion;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The subcommands of BACKUP that {@code rondo backup} sends: {@code server/BACKUP.md}. */
final class BackupWriteCommands {
  private static final String NEW_BYTES = "O(N) with N bytes of data that the last backup lacks";
  private static final String ALL_BACKUPS = "O(N) with N files in all backups";

  private final NodeBackups backups;

  BackupWriteCommands(NodeBackups backups) {
    this.backups = backups;
  }

  List<CommandSpec> subcommands() {
    return List.of(
        of("write", -3, this::write)
            .complexity(NEW_BYTES)
            .summary("Writes this node's part of a backup, without regard to other nodes."),
        of("prepare", -3, this::prepare)
            .complexity("O(N) with N changed rows that are being written to the table")
            .summary("Begins this node's part of a snapshot of the cluster."),
        of("step", 4, this::step)
            .complexity(NEW_BYTES)
            .summary("Continues this node's part of a snapshot of the cluster."),
        of("ring", 2, this::ring)
            .complexity("O(N) with N ranges of slots")
            .summary("Shows which nodes a complete backup needs."),
        of("commit", -4, this::commit)
            .complexity(ALL_BACKUPS)
            .summary("Records that a backup is complete, and deletes old ones."),
        of("list", -2, this::list).complexity(ALL_BACKUPS).summary("Lists the backups."));
  }

  private static CommandSpec of(String name, int arity, Handler handler) {
    Handler refusing =
        call -> {
          try {
            handler.handle(call);
          } catch (BackupException e) {
            throw refused(e);
          }
        };
    return CommandSpec.named("backup|" + name, arity, RONDO, refusing)
        .flags(ADMIN, NOSCRIPT, NO_MULTI);
  }

  private void write(Invocation call) {
    backups.write(call.text(2), options(call, 3), answering(call, BackupWriteCommands::show));
  }

  private void prepare(Invocation call) {
    if (backups.isRecovering()) {
      throw CommandException.refusal(
          "LOADING this node is recovering its data from other replicas");
    }
    if (backups.ring().replicas().isEmpty()) {
      throw CommandException.refusal("LOADING this node belongs to no cluster yet");
    }
    backups.prepare(call.text(2), options(call, 3), answeringStep(call));
  }

  private void step(Invocation call) {
    Step step =
        Arrays.stream(Step.values())
            .filter(each -> each.name().equalsIgnoreCase(call.text(3)))
            .findFirst()
            .orElseThrow(CommandException::syntaxError);
    backups.step(call.text(2), step, answeringStep(call));
  }

  private void ring(Invocation call) {
    String ring = Json.of(backups.ring());
    call.reply(out -> out.bulk(ring.getBytes(UTF_8)));
  }

  private void commit(Invocation call) {
    backups.commit(
        call.text(2),
        BackupSummary.decode(new String(call.argument(3), UTF_8), "the summary"),
        options(call, 4),
        answering(call, (_, out) -> out.ok()));
  }

  private void list(Invocation call) {
    backups.list(
        options(call, 2),
        answering(
            call,
            (rows, out) -> {
              out.array(rows.size());
              rows.forEach(row -> Aggregates.fields(row, out));
            }));
  }

  private static NodeBackups.Options options(Invocation call, int from) {
    String directory = "";
    int keep = 0;
    boolean full = false;
    boolean daily = false;
    for (Arguments in = new Arguments(call.arguments(), from); in.hasNext(); ) {
      switch (in.nextWord()) {
        case "DIRECTORY" -> directory = in.nextText();
        case "KEEP" ->
            keep =
                Numbers.within(1, Integer.MAX_VALUE, in.nextLong(), "ERR KEEP must be 1 or more");
        case "DAILY" -> daily = true;
        case "FULL" -> full = true;
        default -> throw CommandException.syntaxError();
      }
    }
    return new NodeBackups.Options(directory, full, keep, daily);
  }

  private static Completion<Optional<Written>> answeringStep(Invocation call) {
    return answering(
        call, (part, out) -> part.ifPresentOrElse(written -> show(written, out), out::ok));
  }

  private static <T> Completion<T> answering(Invocation call, BiConsumer<T, ReplyWriter> reply) {
    return Completions.of(
        result -> call.reply(out -> reply.accept(result, out)),
        cause -> call.fail(cause instanceof BackupException e ? refused(e) : cause));
  }

  private static CommandException refused(BackupException e) {
    return CommandException.refusal("ERR " + e.getMessage());
  }

  private static void show(Written written, ReplyWriter out) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("directory", written.location());
    fields.put("files", written.files());
    fields.put("bytes", written.bytes());
    fields.put("copied-files", written.copiedFiles());
    fields.put("copied-bytes", written.copiedBytes());
    fields.put("took-millis", written.tookMillis());
    fields.put("node", written.node());
    Aggregates.fields(fields, out);
  }
}
