package dev.rondo.compat.clusterclients;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * A program that answers each line {@code OPERATION [ARGUMENT]} with {@code ok WORD...} or {@code
 * failed WHY}.
 */
final class ExternalLibrary implements ClusterLibrary {
  private final Process process;

  /** Returns when the program has connected. */
  ExternalLibrary(String... command) throws IOException {
    process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    call("takeMessages");
  }

  private List<String> call(String request) {
    try {
      process.outputWriter(UTF_8).append(request).append('\n').flush();
      String reply = process.inputReader(UTF_8).readLine();
      if (reply == null || !reply.startsWith("ok")) {
        throw new IllegalStateException(request + ": " + reply);
      }
      return Stream.of(reply.split(" ")).skip(1).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public List<String> scan() {
    return call("scan");
  }

  @Override
  public List<String> keys() {
    return call("keys");
  }

  @Override
  public List<String> replicaScan() {
    return call("replicaScan");
  }

  @Override
  public String replicaRead(String key) {
    return String.join(" ", call("replicaRead " + key));
  }

  @Override
  public String script(String key) {
    return String.join(" ", call("script " + key));
  }

  @Override
  public void subscribe(String channel) {
    call("subscribe " + channel);
  }

  @Override
  public void publish(String channel) {
    call("publish " + channel);
  }

  @Override
  public List<String> takeMessages() {
    return call("takeMessages");
  }

  @Override
  public void close() {
    process.toHandle().destroyForcibly();
  }
}
