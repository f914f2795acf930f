package dev.rondo.compat.migration;

import static dev.rondo.compat.migration.MigrationTest.run;
import static dev.rondo.compat.migration.RedisDeployment.url;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisProcess;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The way back to Redis revives no session, loses none, and leaves the application running. */
class ExportTest {
  private static final String EVENTS = "notify-keyspace-events";
  private static final String NO_DIFFERENCE = "no difference";

  private static RondoProcess rondo;

  @TempDir Path directory;

  @BeforeAll
  static void start() {
    RondoProcess.requirePackaged();
    rondo = RondoProcess.start();
  }

  @AfterAll
  static void stop() {
    if (rondo != null) {
      rondo.close();
    }
  }

  @AfterEach
  void reset() {
    try (RawClient client = rondo.connect()) {
      run(client, "FLUSHALL");
      client.call("CONFIG", "SET", EVENTS, "");
    }
  }

  private static Program.Result export(String target, String options) {
    return RondoProcess.command(
        RunningCopy.LIMIT,
        Stream.concat(
                Stream.of("export", target, "--once", "--port", "" + rondo.port()),
                Stream.of(options.split(" ")))
            .toArray(String[]::new));
  }

  private static Set<String> keys(RedisUnderTest server) {
    return Contents.of(List.of(server)).keySet();
  }

  private static String events(RawClient client) {
    return client.call("CONFIG", "GET", EVENTS).children().get(1).string();
  }

  @Test
  void replaceCountsTheKeysThatMirrorDeletes() {
    try (RedisProcess redis = RedisProcess.start();
        RawClient here = rondo.connect();
        RawClient there = redis.connect()) {
      run(here, "SET live new");
      run(there, "MSET live old loggedOut v", "SELECT 4", "SET emptied v", "SELECT 0");
      assertThat(export(url(redis), "--json").output()).contains("3 keys already", "--mirror");

      Program.Result replaced = export(url(redis), "--replace");
      assertThat(replaced.exitCode()).as(replaced.output()).isEqualTo(1);
      assertThat(replaced.output())
          .contains("2 keys exist only in the target")
          .doesNotContain(NO_DIFFERENCE);
      assertThat(keys(redis)).containsExactlyInAnyOrder("0/live", "0/loggedOut", "4/emptied");
      assertThat(there.call("GET", "live").string()).isEqualTo("new");

      Program.Result mirrored = export(url(redis), "--mirror");
      assertThat(mirrored.exitCode()).as(mirrored.output()).isZero();
      assertThat(mirrored.output()).contains(NO_DIFFERENCE);
      assertThat(keys(redis)).containsExactly("0/live");
      assertThat(export(url(redis), "--replace").exitCode()).isZero();
    }
  }

  @Test
  void keysOutsideTheSelectionAreNeitherCountedNorDeleted() {
    try (RedisProcess redis = RedisProcess.start();
        RawClient here = rondo.connect();
        RawClient there = redis.connect()) {
      run(here, "SET s:live v", "SELECT 3", "SET s:ended v");
      run(there, "SET s:other v", "SELECT 3", "MSET s:ended v cart v");
      String selection = " --database 0=3 --match s:*";

      assertThat(export(url(redis), "--replace --json" + selection).output())
          .contains("\"extra\":1");
      assertThat(export(url(redis), "--mirror" + selection).exitCode()).isZero();
      assertThat(keys(redis)).containsExactlyInAnyOrder("0/s:other", "3/cart", "3/s:live");
    }
  }

  @Test
  void mirrorOfAnEmptyNodeOrOfRedisDeletesNothing() {
    try (RedisProcess redis = RedisProcess.start();
        RedisProcess other = RedisProcess.start();
        RawClient there = redis.connect();
        RawClient elsewhere = other.connect()) {
      run(there, "SET session v");
      run(elsewhere, "SET foreign v");

      Program.Result empty = export(url(redis), "--mirror");
      Program.Result foreign =
          RondoProcess.command(
              RunningCopy.LIMIT,
              "export",
              url(redis),
              "--once",
              "--mirror",
              "--port",
              "" + other.port());

      assertThat(empty.output()).contains("has no keys");
      assertThat(foreign.output()).contains("is not Rondo");
      assertThat(List.of(empty, foreign)).allMatch(result -> result.exitCode() == 1);
      assertThat(keys(redis)).containsExactly("0/session");
    }
  }

  @Test
  void mirrorIsRefusedWithReplaceAndForAFile() {
    String file = directory.resolve("dump.rdb").toString();
    assertThat(List.of(export(file, "--mirror"), export(url(rondo), "--mirror --replace")))
        .allMatch(result -> result.exitCode() == 2 && result.output().contains("--mirror needs"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Egxn", "AEn"})
  void changesAreFollowedWhileTheApplicationKeepsItsEvents(String letters) throws Exception {
    try (RedisProcess redis = RedisProcess.start();
        RawClient here = rondo.connect();
        RawClient application = rondo.connect()) {
      run(here, "CONFIG SET " + EVENTS + " " + letters, "SET old v");
      String before = events(here);
      run(application, "SUBSCRIBE __keyevent@0__:new");
      try (RunningCopy copy =
          RunningCopy.following(directory, "export", url(redis), "--port", "" + rondo.port())) {
        assertThat(events(here)).isEqualTo(before);
        run(here, "RENAME old during");
        assertThat(application.read().encode()).contains("during");
        RedisDeployment.awaitReply(redis, "EXISTS during", ":1");
        assertThat(copy.pressEnter()).as(copy::output).isZero();
      }
      assertThat(keys(redis)).containsExactly("0/during");
      assertThat(events(here)).isEqualTo(before);
      run(here, "SET later v");
      assertThat(application.read().encode()).contains("later");
    }
  }

  @Test
  void eventsThatTheApplicationEnablesDuringAnExportStay() throws Exception {
    try (RedisProcess redis = RedisProcess.start();
        RawClient here = rondo.connect();
        RunningCopy copy =
            RunningCopy.following(directory, "export", url(redis), "--port", "" + rondo.port())) {
      run(here, "CONFIG SET " + EVENTS + " " + events(here) + "E");
      assertThat(copy.pressEnter()).as(copy::output).isZero();
      assertThat(events(here)).isEqualTo("E");
    }
  }

  @Test
  void fileHasEveryKeyThatIsRenamedMeanwhile() throws Exception {
    exportWhileRenaming(rondo, rondo);
  }

  @Test
  void fileHasEveryKeyThatIsRenamedOnAnotherNode() throws Exception {
    try (RondoCluster cluster = RondoCluster.startPatient(2)) {
      try (RawClient client = cluster.node(0).connect()) {
        run(client, "CONFIG SET " + EVENTS + " Ex");
      }
      exportWhileRenaming(cluster.node(0), cluster.node(1));
    }
  }

  /** Renames every key again and again, for as long as the export takes. */
  private void exportWhileRenaming(RondoProcess exported, RondoProcess written)
      throws IOException, InterruptedException {
    RedisProcess.requireVersion8();
    List<String> values = IntStream.range(0, 200).mapToObj(Integer::toString).toList();
    String file = directory.resolve("dump.rdb").toString();
    try (RawClient client = RawClient.connect(written.address(), RunningCopy.LIMIT)) {
      String before = events(client);
      client.callAll(values.stream().map(value -> List.of("SET", value + ":0", value)));
      try (RunningCopy copy =
          new RunningCopy(directory, "export", file, "--port", "" + exported.port())) {
        for (int round = 0; copy.isAlive(); round++) {
          for (String value : values) {
            run(client, "RENAME %s:%d %s:%d".formatted(value, round, value, round + 1));
          }
        }
        assertThat(copy.awaitExit()).as(copy::output).isZero();
      }
      assertThat(events(client)).isEqualTo(before);
    }
    try (RedisProcess loaded = RedisProcess.startVersion8("--dir", directory.toString());
        RawClient client = loaded.connect()) {
      Set<String> found = new HashSet<>();
      for (Reply key : client.call("KEYS", "*").children()) {
        found.add(client.call("GET", key.string()).string());
      }
      assertThat(found).containsExactlyInAnyOrderElementsOf(values);
    }
  }
}
