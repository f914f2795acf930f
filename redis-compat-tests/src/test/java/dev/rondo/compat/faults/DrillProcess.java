package dev.rondo.compat.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.QuickStart;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.compat.support.ThinkTime;
import dev.rondo.storage.Effort;
import dev.rondo.storage.Prerequisites;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A process that is root in its own namespaces, and runs one {@link Drill} after another. So the
 * nodes of a drill can take over the processes of the drill before. All its children end with it.
 */
final class DrillProcess implements AutoCloseable {
  private static final int LIMIT_MINUTES = 15;
  private static final List<String> UNSHARE =
      List.of("unshare", "-Urn", "--fork", "--pid", "--mount-proc", "--kill-child", "--");

  private @Nullable Process process;

  /** Runs a drill, requires success, and prints its output. A failure ends the process. */
  void run(Drill drill) throws IOException {
    if (process == null) {
      process = start();
    }
    process.outputWriter(UTF_8).append(drill + "\n").flush();
    BufferedReader reader = process.inputReader(UTF_8);
    List<String> output = new CopyOnWriteArrayList<>();
    boolean hasPassed =
        CompletableFuture.supplyAsync(
                () ->
                    reader.lines().peek(output::add).anyMatch(line -> line.endsWith(Drill.PASSED)),
                Thread::startVirtualThread)
            .completeOnTimeout(false, LIMIT_MINUTES, TimeUnit.MINUTES)
            .join();
    if (!hasPassed) {
      close();
    }
    assertThat(hasPassed).as(() -> String.join("\n", output)).isTrue();
    output.forEach(System.out::println);
  }

  private static Process start() throws IOException {
    RondoProcess.requirePackaged();
    List.of("unshare", "nsenter", "ip").forEach(Prerequisites::requireProgram);
    Prerequisites.require(mayMakeNamespaces(), "this user may not create network namespaces");
    List<String> line = new ArrayList<>(UNSHARE);
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    line.addAll(QuickStart.ANY_PROGRAM);
    line.addAll(
        List.of(
            "-XX:+UseSerialGC",
            "-Drondo.faults.thinking=" + ThinkTime.LONGEST.toMillis(),
            "-Drondo.slow=" + Effort.IS_FULL,
            "-Drondo.lib=" + RondoProcess.libDirectory(),
            "-Drondo.faults.seconds=" + Integer.getInteger("rondo.faults.seconds", Effort.of(2, 4)),
            "-cp",
            System.getProperty("java.class.path"),
            Drill.class.getName()));
    return new ProcessBuilder(line).redirectErrorStream(true).start();
  }

  private static boolean mayMakeNamespaces() {
    List<String> probe = new ArrayList<>(UNSHARE);
    probe.addAll(List.of("ip", "link", "add", "probe", "type", "bridge"));
    return Program.run(Duration.ofSeconds(10), "", probe).exitCode() == 0;
  }

  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
      process = null;
    }
  }
}
