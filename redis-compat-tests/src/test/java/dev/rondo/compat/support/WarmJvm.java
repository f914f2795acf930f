package dev.rondo.compat.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.RepeatedMain;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;

/**
 * A process that runs one node or command at a time, and is kept for the next one. A new Java
 * virtual machine spends most of a test on loading and compiling code. Signals hit the process as
 * they hit any other, and it ends with the process of the tests.
 */
final class WarmJvm {

  /** By the beginning of their command lines. */
  private static final Map<List<String>, Deque<WarmJvm>> IDLE = new ConcurrentHashMap<>();

  private final Process process;
  private final Deque<WarmJvm> pool;

  private WarmJvm(List<String> java, Deque<WarmJvm> pool) throws IOException {
    String own = RepeatedMain.class.getProtectionDomain().getCodeSource().getLocation().toString();
    String classPath = RondoProcess.classPath() + File.pathSeparator + Path.of(URI.create(own));
    List<String> line = new ArrayList<>(java);
    line.addAll(List.of("-cp", classPath, RepeatedMain.class.getName()));
    this.process = ServerProcess.builder(line).directory(new File("target")).start();
    this.pool = pool;
  }

  /**
   * Begins what {@code rondo} does with these arguments.
   *
   * @param java the command line of the virtual machine, with its options
   * @param output what the run prints is appended here
   */
  static WarmJvm begin(List<String> java, List<String> arguments, Path output) throws IOException {
    Deque<WarmJvm> pool = IDLE.computeIfAbsent(java, _ -> new ConcurrentLinkedDeque<>());
    WarmJvm idle = pool.poll();
    WarmJvm jvm = idle != null ? idle : new WarmJvm(java, pool);
    jvm.send(output + RepeatedMain.SEPARATOR + String.join(RepeatedMain.SEPARATOR, arguments));
    return jvm;
  }

  Process process() {
    return process;
  }

  /** Asks the node to stop. */
  void stop() throws IOException {
    send("");
  }

  /**
   * Waits for the exit code of the run, and frees the process for another one. Without an exit code
   * in time, the process is killed.
   */
  OptionalInt awaitEnd(Duration limit) {
    OptionalInt exitCode =
        CompletableFuture.supplyAsync(this::readExitCode, Thread::startVirtualThread)
            .completeOnTimeout(OptionalInt.empty(), limit.toMillis(), TimeUnit.MILLISECONDS)
            .join();
    if (exitCode.isPresent()) {
      pool.push(this);
    } else {
      process.destroyForcibly().onExit().join();
    }
    return exitCode;
  }

  /** Other lines are warnings of Java. */
  private OptionalInt readExitCode() {
    return process
        .inputReader(UTF_8)
        .lines()
        .filter(line -> line.startsWith(RepeatedMain.ENDED))
        .mapToInt(line -> Integer.parseInt(line.substring(RepeatedMain.ENDED.length())))
        .findFirst();
  }

  private void send(String line) throws IOException {
    Writer input = process.outputWriter(UTF_8);
    input.write(line + "\n");
    input.flush();
  }
}
