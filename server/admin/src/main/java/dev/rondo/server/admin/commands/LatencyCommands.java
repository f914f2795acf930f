package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.SERVER;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.admin.metrics.CommandStatistics;
import dev.rondo.server.admin.metrics.CommandStats;
import dev.rondo.server.admin.metrics.LatencyDistribution;
import dev.rondo.server.admin.metrics.LatencyMonitor;
import dev.rondo.server.admin.metrics.LatencyMonitor.History;
import dev.rondo.server.admin.metrics.LatencyMonitor.Sample;
import dev.rondo.server.admin.metrics.LatencyReport;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.command.table.HelpReply;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.LongSupplier;

/** Declares LATENCY. */
public final class LatencyCommands {
  private static final Handler HELP =
      HelpReply.of(
          "LATENCY",
          "DOCTOR",
          "    Show a human-readable latency report.",
          "GRAPH <event>",
          "    Draw a latency graph for an event.",
          "HISTOGRAM [<command> ...]",
          "    Show a latency histogram for each of these commands.",
          "    (default: all commands that were called)",
          "HISTORY <event>",
          "    Show the latency samples of an event.",
          "LATEST",
          "    Show the latest and the highest latency of each event.",
          "RESET [<event> ...]",
          "    Delete the samples of these events.",
          "    (default: of all events)");

  private final LatencyMonitor monitor;
  private final CommandStatistics commands;
  private final LongSupplier thresholdMillis;
  private final InstantSource clock;

  /**
   * @param thresholdMillis the setting latency-monitor-threshold
   */
  public LatencyCommands(
      LatencyMonitor monitor,
      CommandStatistics commands,
      LongSupplier thresholdMillis,
      InstantSource clock) {
    this.monitor = monitor;
    this.commands = commands;
    this.thresholdMillis = thresholdMillis;
    this.clock = clock;
  }

  /** The rows for the command table. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.container(
                "latency",
                SERVER,
                showing("doctor", 2, this::doctor)
                    .summary("Returns a human-readable latency report."),
                showing("graph", 3, this::graph).summary("Draws a latency graph for an event."),
                CommandSpec.named("latency|help", 2, SERVER, HELP)
                    .flags(LOADING, STALE)
                    .since("2.8.13")
                    .summary("Explains the subcommands."),
                showing("histogram", -2, this::histogram)
                    .since("7.0.0")
                    .complexity("O(N) with N commands shown")
                    .summary("Returns latency histograms of commands."),
                showing("history", 3, this::history)
                    .summary("Returns the latency samples of an event."),
                showing("latest", 2, this::latest)
                    .summary("Returns the latest latency sample of each event."),
                of("reset", -2, this::reset)
                    .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                    .summary("Deletes the latency samples of events."))
            .since("2.8.13")
            .complexity("Depends on the subcommand")
            .summary("Reports latency spikes."));
  }

  private static CommandSpec showing(String name, int arity, Handler handler) {
    return of(name, arity, handler)
        .tips("nondeterministic_output", "request_policy:all_nodes", "response_policy:special");
  }

  private static CommandSpec of(String name, int arity, Handler handler) {
    return CommandSpec.named("latency|" + name, arity, SERVER, handler)
        .flags(ADMIN, NOSCRIPT, LOADING, STALE)
        .since("2.8.13");
  }

  private void doctor(Invocation call) {
    String text = LatencyReport.doctor(monitor.histories(), thresholdMillis.getAsLong());
    call.reply(out -> out.verbatim("txt", text));
  }

  private void graph(Invocation call) {
    String event = call.text(2);
    History history =
        find(event)
            .orElseThrow(() ->
                CommandException.refusal("ERR No samples available for event '" + event + "'"));
    String text = LatencyReport.graph(history, clock.millis() / 1000);
    call.reply(out -> out.verbatim("txt", text));
  }

  private void history(Invocation call) {
    List<Sample> samples = find(call.text(2)).map(History::samples).orElse(List.of());
    call.reply(out -> {
      out.array(samples.size());
      for (Sample sample : samples) {
        out.array(2);
        out.integer(sample.timeSeconds());
        out.integer(sample.millis());
      }
    });
  }

  private Optional<History> find(String event) {
    return monitor.histories().stream().filter(known -> known.event().equals(event)).findAny();
  }

  private void latest(Invocation call) {
    List<History> histories = monitor.histories();
    call.reply(out -> {
      out.array(histories.size());
      for (History history : histories) {
        out.array(4);
        out.bulk(history.event());
        out.integer(history.latest().timeSeconds());
        out.integer(history.latest().millis());
        out.integer(history.maxMillis());
      }
    });
  }

  private void reset(Invocation call) {
    int forgotten = 0;
    if (call.argumentCount() == 2) {
      forgotten = monitor.reset();
    }
    for (int i = 2; i < call.argumentCount(); i++) {
      forgotten += monitor.reset(call.text(i)) ? 1 : 0;
    }
    int count = forgotten;
    call.reply(out -> out.integer(count));
  }

  private void histogram(Invocation call) {
    SortedMap<String, CommandStats> all = commands.stats();
    List<String> names = new ArrayList<>();
    if (call.argumentCount() == 2) {
      names.addAll(all.keySet());
    }
    for (int i = 2; i < call.argumentCount(); i++) {
      names.addAll(namesMeantBy(call.text(i), call.context().table()));
    }
    List<Map.Entry<String, LatencyDistribution>> shown = new ArrayList<>();
    for (String name : names) {
      CommandStats stats = all.get(name);
      if (stats != null && stats.calls() > 0) {
        shown.add(Map.entry(name, stats.latency()));
      }
    }
    call.reply(out -> {
      out.map(shown.size());
      shown.forEach(entry -> write(entry.getKey(), entry.getValue(), out));
    });
  }

  /** The names that an argument selects: the command and its subcommands; none if it is unknown. */
  private static List<String> namesMeantBy(String argument, CommandTable table) {
    CommandSpec row = table.findFullName(argument);
    if (row == null) {
      return List.of();
    }
    List<String> names = new ArrayList<>();
    names.add(row.name());
    row.subcommands().values().forEach(subcommand -> names.add(subcommand.name()));
    return Collections.unmodifiableList(names);
  }

  private static void write(String command, LatencyDistribution latency, ReplyWriter out) {
    List<LatencyDistribution.Bin> bins = latency.bins();
    out.bulk(command);
    out.map(2);
    out.bulk("calls");
    out.integer(latency.count());
    out.bulk("histogram_usec");
    out.map(bins.size());
    for (LatencyDistribution.Bin bin : bins) {
      out.integer(bin.upToMicros());
      out.integer(bin.count());
    }
  }
}
