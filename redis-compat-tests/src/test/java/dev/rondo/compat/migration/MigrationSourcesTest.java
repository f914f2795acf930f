package dev.rondo.compat.migration;

import static dev.rondo.compat.migration.RedisDeployment.url;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.migration.RedisDeployment.Kind;
import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisProcess;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.RandomSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sources that are restricted, stale, busy or in a file: exit status 0 must mean equal data. */
class MigrationSourcesTest {
  private static final String LIBRARY =
      "#!lua name=l\nredis.register_function('f', function() return 7 end)";

  private static RondoProcess rondo;

  @TempDir static Path backups;
  @TempDir Path directory;

  @BeforeAll
  static void start() {
    RondoProcess.requirePackaged();
    rondo = RondoProcess.start("--backup-dir", backups.toString());
  }

  @AfterAll
  static void stop() {
    if (rondo != null) {
      rondo.close();
    }
  }

  @AfterEach
  void reset() {
    run(rondo, "FLUSHALL", "FUNCTION FLUSH");
  }

  private static void run(RedisUnderTest server, String... commands) {
    try (RawClient client = server.connect()) {
      MigrationTest.run(client, commands);
    }
  }

  private static Program.Result command(String... words) {
    return RondoProcess.command(
        RunningCopy.LIMIT,
        Stream.concat(Stream.of(words), Stream.of("--port", "" + rondo.port()))
            .toArray(String[]::new));
  }

  private static void succeeds(String... words) {
    Program.Result result = command(words);
    assertThat(result.exitCode()).as(result.output()).isZero();
  }

  private static String failureOf(String... words) {
    Program.Result result = command(words);
    assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
    return result.output();
  }

  private RunningCopy follow(RedisUnderTest source, String... options) throws IOException {
    return RunningCopy.following(
        directory,
        Stream.concat(
                Stream.of("import", url(source), "--port", "" + rondo.port()), Stream.of(options))
            .toArray(String[]::new));
  }

  private static Set<String> keys() {
    return Contents.of(List.of(rondo)).keySet();
  }

  private static RedisDeployment deploy(Kind kind) throws IOException {
    return new RedisDeployment(kind, new Random(RandomSeed.get()));
  }

  @Test
  void whatTheUserMayNotReadIsAnErrorUnlessItIsNotSelected() throws IOException {
    try (RedisDeployment redis = deploy(Kind.STANDALONE)) {
      run(
          redis.entry(),
          "SELECT 2",
          "SET other v",
          "SELECT 3",
          "SET shop:1 v",
          "SET secret v",
          "ACL SETUSER shop on >word ~shop:* +@all -select +select|0 +select|3");
      String source = "redis://shop:word@127.0.0.1:" + redis.entry().port();

      assertThat(failureOf("import", source, "--once")).contains("database 2", "NOPERM");
      assertThat(keys()).isEmpty();
      assertThat(failureOf("import", source + "/3", "--once"))
          .contains("3/sha256:2bb80d537b1da3e3", "NOPERM")
          .doesNotContain("secret");
      reset();
      assertThat(failureOf("import", source + "/3", "--once", "--whole-keys"))
          .contains("The key is secret", "NOPERM");
      reset();
      succeeds("import", source + "/3", "--once", "--match", "shop:*");
      assertThat(keys()).containsExactly("3/shop:1");
    }
  }

  @Test
  void replicaIsFollowedInTheDatabaseOfItsStreamUntilItLosesItsMaster() throws Exception {
    try (RedisDeployment redis = deploy(Kind.REPLICA);
        RawClient master = redis.masters().getFirst().connect()) {
      MigrationTest.run(master, "SELECT 3", "SET before v", "WAIT 1 0");
      try (RunningCopy copy = follow(redis.entry())) {
        MigrationTest.run(master, "SET after v");
        assertThat(copy.pressEnter()).as(copy::output).isZero();
      }
      assertThat(keys()).containsExactly("3/after", "3/before");

      reset();
      try (RunningCopy copy = follow(redis.entry())) {
        redis.masters().getFirst().kill9();
        assertThat(copy.pressEnter()).isEqualTo(1);
        assertThat(copy.output()).contains("is stale: it is a replica that has lost its master");
      }
    }
  }

  @Test
  void formerMasterIsAnErrorAndTheNewOneResumes() throws Exception {
    try (RedisDeployment redis = deploy(Kind.REPLICA)) {
      run(redis.masters().getFirst(), "SET loggedOut v", "WAIT 1 0");
      try (RunningCopy copy = follow(redis.masters().getFirst())) {
        run(redis.entry(), "REPLICAOF NO ONE", "DEL loggedOut", "SET loggedIn v");
        assertThat(copy.pressEnter()).isEqualTo(1);
        assertThat(copy.output())
            .contains("is no longer the master", ":" + redis.entry().port() + " was promoted");
      }
      succeeds("import", url(redis.entry()), "--once");
      assertThat(keys()).containsExactly("0/loggedIn");
    }
  }

  @Test
  void replaceKeepsForeignKeysButNotFlushedOnes() throws Exception {
    try (RedisDeployment redis = deploy(Kind.STANDALONE)) {
      run(rondo, "SET a:foreign v");
      run(redis.entry(), "SET a:unselected v", "SELECT 3", "SET a:flushed v");
      try (RunningCopy copy =
          follow(redis.entry(), "--replace", "--database", "3=0", "--match", "a:*")) {
        run(redis.entry(), "SELECT 3", "FLUSHDB", "SET a:new v", "SET b:new v");
        assertThat(copy.pressEnter()).as(copy::output).isZero();
      }
      assertThat(keys()).containsExactly("0/a:foreign", "0/a:new");
    }
  }

  @Test
  void busyLargeValueWaitsForTheCutoverAndOtherKeysDoNot() throws Exception {
    try (RedisDeployment redis = deploy(Kind.STANDALONE);
        RawClient here = redis.entry().connect();
        RawClient there = rondo.connect()) {
      // so large that its next copy is due in minutes
      byte[] noise = new byte[8 << 20];
      new Random(1).nextBytes(noise);
      here.call("RPUSH", "large", new String(noise, ISO_8859_1));
      try (RunningCopy copy = follow(redis.entry())) {
        MigrationTest.run(here, "RPUSH large more", "SET small v");
        RedisDeployment.awaitReply(rondo, "EXISTS small", ":1");
        assertThat(there.call("LLEN", "large").integer()).isEqualTo(1);

        assertThat(copy.pressEnter()).as(copy::output).isZero();
        assertThat(there.call("LLEN", "large").integer()).isEqualTo(2);
      }
    }
  }

  @Test
  void appendOnlyFilesAreImportedAsTheErrorSays() throws IOException {
    try (RedisProcess redis =
        RedisProcess.startVersion8("--appendonly", "yes", "--appendfsync", "always")) {
      run(redis, "SET k v");
      redis.kill9();
      Path parts = redis.dataDirectory().resolve("appendonlydir");
      String advice = failureOf("import", parts.resolve("appendonly.aof.1.base.rdb").toString());
      assertThat(advice).contains("append-only file");
      String options =
          advice.substring(advice.indexOf("--appendonly"), advice.indexOf("', prefer"));

      try (RedisProcess temporary = RedisProcess.startVersion8(options.split(" "))) {
        succeeds("import", url(temporary), "--once");
      }
      assertThat(keys()).containsExactly("0/k");
    }
  }

  @Test
  void backupBecomesADumpThatRedisLoadsAndImportSelectsFrom() throws IOException {
    try (RandomTraffic traffic =
            new RandomTraffic(new Random(RandomSeed.get()), List.of(rondo), List.of(0, 1, 5));
        RawClient client = rondo.connect()) {
      traffic.send(1_000);
      traffic.awaitExpiries();
      client.call("FUNCTION", "LOAD", LIBRARY);
      client.callAll(
          IntStream.range(0, 5_000).mapToObj(i -> List.of("RPUSH", "long", "item " + i)));
    }
    succeeds("backup");
    Path file = directory.resolve("dump.rdb");
    succeeds("export", file.toString(), "--from", backups.toString());

    try (RedisProcess redis = RedisProcess.startVersion8("--dir", directory.toString())) {
      Contents.assertEqual(Contents.of(List.of(redis)), Contents.of(List.of(rondo)), "the dump");
      run(redis, "FCALL f 0");
    }
    reset();
    succeeds("import", file.toString(), "--match", "lo*", "--database", "0=2");
    assertThat(keys()).containsExactly("2/long");
  }

  @Test
  void saveLeavesNoStaleDumpToCopy() throws IOException {
    Path dump = Files.writeString(rondo.dataDirectory().resolve("dump.rdb"), "REDIS0011 old");
    Files.setLastModifiedTime(dump, FileTime.fromMillis(5_000));
    Path other = Files.writeString(dump.resolveSibling("other"), "not a dump");

    run(rondo, "CONFIG SET dbfilename other", "SAVE", "CONFIG SET dbfilename dump.rdb", "SAVE");

    assertThat(other).exists();
    assertThat(dump).doesNotExist();
    assertThat(dump.resolveSibling("dump.rdb.stale-5")).hasContent("REDIS0011 old");
  }

  @Test
  void libraryThatIsLoadedDuringTheCopyFollows() throws Exception {
    try (RedisDeployment redis = deploy(Kind.STANDALONE);
        RunningCopy copy = follow(redis.entry());
        RawClient source = redis.entry().connect();
        RawClient target = rondo.connect()) {
      source.call("FUNCTION", "LOAD", LIBRARY);
      assertThat(copy.pressEnter()).as(copy::output).isZero();
      assertThat(target.call("FCALL", "f", "0").integer()).isEqualTo(7);
    }
  }

  @Test
  void librariesThatTheUserMayNotDumpAreAnError() throws IOException {
    try (RedisDeployment redis = deploy(Kind.STANDALONE);
        RawClient source = redis.entry().connect()) {
      source.call("FUNCTION", "LOAD", LIBRARY);
      source.call("ACL", "SETUSER", "default", "-function|dump");
      assertThat(failureOf("import", url(redis.entry()), "--once"))
          .contains("NOPERM", "function|dump");
    }
  }
}
