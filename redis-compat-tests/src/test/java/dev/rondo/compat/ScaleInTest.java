package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code deploy/scale-in}, with a {@code kubectl} that writes down what it is asked. */
class ScaleInTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String KUBECTL =
      """
      #!/bin/sh
      echo "$*" >>"$CALLS"
      case "$*" in
        *" get "*) echo 5 ;;
        *" exec $STUCK "*) exit 1 ;;
      esac
      """;

  @TempDir private Path directory;

  private Program.Result scaleIn(String stuck, String... arguments) throws IOException {
    Path kubectl = Files.writeString(directory.resolve("kubectl"), KUBECTL);
    assertThat(kubectl.toFile().setExecutable(true)).isTrue();
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "PATH=" + directory + ":" + System.getenv("PATH"),
                "CALLS=" + directory.resolve("calls"),
                "STUCK=" + stuck,
                "../deploy/scale-in"));
    command.addAll(List.of(arguments));
    command.add("--namespace=shop");
    return Program.run(LIMIT, "", command);
  }

  private List<String> calls() throws IOException {
    return Files.readAllLines(directory.resolve("calls"));
  }

  @Test
  void eachPodLeavesTheRingBeforeItIsRemoved() throws IOException {
    Program.Result result = scaleIn("none", "3");

    assertThat(result.exitCode()).as(result.output()).isZero();
    assertThat(calls().subList(1, calls().size()))
        .containsExactly(
            "--namespace=shop exec rondo-4 -- rondo leave myself --wait",
            "--namespace=shop scale statefulset rondo --current-replicas 5 --replicas 4",
            "--namespace=shop delete pvc data-rondo-4 --ignore-not-found",
            "--namespace=shop exec rondo-3 -- rondo leave myself --wait",
            "--namespace=shop scale statefulset rondo --current-replicas 4 --replicas 3",
            "--namespace=shop delete pvc data-rondo-3 --ignore-not-found");
  }

  @Test
  void aPodThatCannotLeaveStays() throws IOException {
    assertThat(scaleIn("rondo-4", "3").exitCode()).isNotZero();

    assertThat(calls()).hasSize(2).last().asString().contains("exec rondo-4");
  }

  @Test
  void aReleaseMayHaveAnotherNameAndTls() throws IOException {
    assertThat(scaleIn("none", "--release", "s", "--tls", "4").exitCode()).isZero();

    assertThat(calls())
        .containsExactly(
            "--namespace=shop get statefulset s --output jsonpath={.spec.replicas}",
            "--namespace=shop exec s-4 -- rondo leave myself --wait --tls",
            "--namespace=shop scale statefulset s --current-replicas 5 --replicas 4",
            "--namespace=shop delete pvc data-s-4 --ignore-not-found");
  }
}
