package dev.rondo.server.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.json.JsonReader;
import dev.rondo.server.tools.bench.CpuCost;
import dev.rondo.server.tools.bench.Workload;
import dev.rondo.server.tools.sizing.Costs;
import dev.rondo.server.tools.sizing.SizePlan;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** Reads the output of {@code rondo bench --json} for {@code rondo plan}. */
final class CostsFile {
  /** More than the longest run prints. */
  private static final int MAX_BYTES = 64 << 20;

  private CostsFile() {}

  /**
   * The run in a file.
   *
   * @throws IllegalArgumentException with the reason why no costs can be derived from it
   */
  static Costs.Run read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      String text = new String(in.readNBytes(MAX_BYTES), UTF_8);
      return run(JsonReader.readField(text, "cpu", CpuCost.class));
    } catch (IOException e) {
      throw new IllegalArgumentException("--costs: cannot read " + file, e);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "--costs: %s is no suitable output of rondo bench --json: %s"
              .formatted(file, e.getMessage()),
          e);
    }
  }

  private static Costs.Run run(CpuCost cpu) {
    Long replicas = cpu.replicas();
    if (replicas == null) {
      throw new IllegalArgumentException("the servers were not Rondo, or refused CONFIG GET");
    } else if (cpu.traffic().workload() != Workload.Mix.STRINGS) {
      throw new IllegalArgumentException("the workload was not strings");
    } else if (cpu.errorPercent() > 0) {
      throw new IllegalArgumentException(cpu.errorPercent() + " % of the requests failed");
    } else if (cpu.servers() < 1
        || cpu.servers() > SizePlan.MAX_NODES
        || cpu.eventLoops() < cpu.servers()
        || cpu.eventLoops() > Integer.MAX_VALUE
        || replicas < 1
        || cpu.requestsPerSecond() < 1
        || cpu.nanosPerRequest() < 1) {
      throw new IllegalArgumentException("its figures are out of range");
    }
    return new Costs.Run(
        (int) cpu.servers(),
        (int) (cpu.eventLoops() / cpu.servers()),
        (int) Math.min(replicas, cpu.servers()),
        cpu.traffic().clusterClients(),
        (double) cpu.requestsPerSecond(),
        cpu.nanosPerRequest() / 1e3,
        cpu.traffic().sessionBytes(),
        Objects.requireNonNullElse(cpu.compressionPercent(), 100L) / 100.0);
  }
}
