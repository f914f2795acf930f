package dev.rondo.server.tools.cli;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Describes {@code rondo prepare} for the help and the manual. The launcher executes it, because it
 * chooses the JVM's archive.
 */
@Command(
    name = "prepare",
    description = {
      "Trains the class archive, so that nodes start and reach their full speed sooner.",
      "The training runs a private cluster for about two minutes."
    })
final class PrepareCommand implements Callable<Integer> {
  @Option(names = "--if-needed", description = "Trains only if there is no trained archive.")
  boolean ifNeeded;

  @Option(
      names = "--quick",
      description =
          "Creates an untrained archive in about ten seconds, unless there is an archive.")
  boolean quick;

  @Override
  public Integer call() throws IOException {
    throw new IOException("prepare works only through the launcher, bin/rondo");
  }
}
