package dev.rondo.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.rondo.server.admin.console.ConsoleApi.KeyGroups;
import dev.rondo.server.admin.doctor.Prefixes;
import dev.rondo.server.admin.doctor.Prefixes.Group;
import dev.rondo.server.json.JsonReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How well the console's sample estimates the keys of a node. */
class ConsolePrefixesTest {
  @TempDir Path directory;

  private LocalNode node;

  @BeforeEach
  void start() throws IOException {
    node = new LocalNode(directory).start();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private void write(int keys, String command) throws IOException {
    for (int first = 0; first < keys; first += 1000) {
      node.send(IntStream.range(first, Math.min(keys, first + 1000)).mapToObj(command::formatted));
    }
  }

  private KeyGroups ask() throws IOException {
    URI page = URI.create("http://127.0.0.1:" + node.adminPort + "/api/prefixes");
    try (InputStream body = page.toURL().openStream()) {
      return JsonReader.read(new String(body.readAllBytes(), UTF_8), KeyGroups.class);
    }
  }

  private Prefixes estimate() {
    return LocalNode.await().until(this::ask, answer -> answer.missing().isEmpty()).estimate();
  }

  private static Group group(Prefixes all, String prefix) {
    return all.groups().stream()
        .filter(each -> each.prefix().equals(prefix))
        .findAny()
        .orElseThrow();
  }

  @Test
  void aFewKeysAreCountedExactlyAndTheSampleIsReused() throws IOException {
    write(100, "SET sess:%d v EX 1000");
    write(10, "DEL sess:%d");
    node.send("SELECT 3", "MSET cart:1 v cart:2 v cart:3 v");

    Prefixes first = estimate();
    assertThat(first.groups())
        .map(each ->
            each.database() + " " + each.prefix() + " " + each.keys() + " " + each.withoutTtl())
        .containsExactly("0 sess: 90 0", "3 cart: 3 3");
    assertThat(first.groups().stream().mapToLong(Group::bytes).sum()).isEqualTo(first.bytes());

    node.send("FLUSHALL");
    assertThat(estimate()).isEqualTo(first);
    node.clockOffset(Duration.ofMinutes(1));
    assertThat(estimate().groups()).isEmpty();
  }

  @Test
  void manyKeysAreEstimatedFromABoundedSample() throws IOException {
    write(20_000, "SET sess:%d v EX 1000");
    write(10_000, "SET cart:%d " + "v".repeat(500));

    Prefixes all = estimate();
    assertThat(all.sampled()).isBetween(4096L, 4200L);
    assertThat(group(all, "sess:").keys()).isCloseTo(20_000, withinPercentage(10));
    assertThat(group(all, "cart:").withoutTtl()).isCloseTo(10_000, withinPercentage(10));
    assertThat(all.groups()).extracting(Group::prefix).containsExactly("cart:", "sess:");
  }

  @Test
  void keysWithOneHashTagAreNotTakenForTypical() throws IOException {
    write(1000, "SET sess:%d v");
    write(10_000, "SET {jobs}:%d v");

    Prefixes all = estimate();
    assertThat(group(all, "sess:").keys()).isCloseTo(1000, withinPercentage(10));
    assertThat(group(all, "{jobs}:").keys()).isCloseTo(10_000, withinPercentage(50));
  }
}
