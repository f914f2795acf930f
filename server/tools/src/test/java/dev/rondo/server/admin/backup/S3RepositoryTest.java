package dev.rondo.server.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.rondo.server.admin.backup.FaultyObjectStore.Fault;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.edge.tls.TestCertificates;
import dev.rondo.server.tools.restore.OpenBackup;
import dev.rondo.server.tools.restore.ScratchDirectory;
import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.engine.CheckpointMoment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups in an object store that fails as real ones do. Nodes have one letter here. */
final class S3RepositoryTest {
  private final FaultyObjectStore store;
  private final Repository repository;
  @TempDir private Path directory;
  private int day;

  S3RepositoryTest() throws IOException {
    store = new FaultyObjectStore(HttpServer.create());
    repository = open(store, "");
  }

  private static Repository open(FaultyObjectStore server, String caFile) {
    return Repository.open(
        FaultyObjectStore.LOCATION, new S3Endpoint(server.url(), "us-east-1", caFile));
  }

  @AfterEach
  void stop() {
    repository.close();
    store.close();
  }

  private String write(String... ring) throws IOException {
    String name = BackupName.of(Instant.EPOCH.plus(Duration.ofDays(++day)));
    for (String node : ring) {
      FakeSource source = new FakeSource(node, ring);
      source.put("1.sst", "the same in each backup", 1);
      source.put("2.sst", "written on day " + day, day);
      new BackupWriter(directory.resolve("staging"), source, Recipients.NONE, new SettableClock())
          .write(repository, name, CheckpointMoment.NOW, false);
    }
    repository.write(
        repository.locationOf(name) + "/COMPLETE", BackupSummary.of(List.of(ring), 1, 1L).encode());
    return name;
  }

  private void backUp(String... ring) throws IOException {
    String name = write(ring);
    for (String node : ring) {
      new BackupRetention(repository, node).keepComplete(name, 1, 0);
    }
  }

  private void verifyTheOnlyBackup() throws IOException {
    List<BackupSet> all = BackupSet.all(List.of(repository));
    assertThat(all).singleElement().matches(BackupSet::isComplete);
    OpenBackup.of(all.getFirst(), Identities.read(List.of()), directory, (_, _) -> {}).close();
    assertThat(directory).isEmptyDirectory();
  }

  private void failOnce(String pattern, Fault fault) {
    AtomicBoolean hasFailed = new AtomicBoolean();
    store.fail(
        request -> request.matches(pattern) && !hasFailed.getAndSet(true) ? fault : Fault.NONE);
  }

  @ParameterizedTest
  @CsvSource({
    "'GET ', NO_BODY",
    "'GET ', HALF_BODY",
    ".*MANIFEST, HALF_BODY",
    ".*/files/.*, HALF_BODY",
    ".*/files/.*, WRONG_BYTE"
  })
  void aBadTransferIsRetried(String pattern, Fault fault) throws IOException {
    backUp("a");
    failOnce(pattern, fault);
    verifyTheOnlyBackup();
  }

  @Test
  void aTruncatedErrorIsRetried() throws IOException {
    failOnce(".*", Fault.HALF_BODY);
    assertThat(repository.read(repository.locationOf("missing"))).isEmpty();
  }

  @Test
  void aCorruptObjectIsReported() throws IOException {
    backUp("a");
    store.objects.lastEntry().getValue()[0]++;
    assertThatThrownBy(this::verifyTheOnlyBackup).hasMessageContaining("the backup is damaged");
  }

  @ParameterizedTest
  @ValueSource(strings = {"GLACIER", "DEEP_ARCHIVE", "INTELLIGENT_TIERING"})
  void archivedObjectsAreNotReused(String storageClass) throws IOException {
    backUp("a");
    store.objects.keySet().forEach(key -> store.archived.put(key, storageClass));
    backUp("a");
    verifyTheOnlyBackup();
  }

  @Test
  void onlyOneNodeReadsAllManifests() throws IOException {
    write("a", "b", "c", "d", "e");
    String name = write("a", "b", "c", "d", "e");
    new BackupRetention(repository, "a").keepComplete(name, 1, 0);
    store.requests.clear();
    new BackupRetention(repository, "b").keepComplete(name, 1, 0);
    assertThat(store.requests).filteredOn(request -> request.endsWith("MANIFEST")).hasSize(2);
    verifyTheOnlyBackup();
  }

  @Test
  void backupsSurviveRandomFaults() throws IOException {
    long seed = RandomSeed.get();
    Random random = new Random(seed);
    List<Fault> kinds =
        List.of(Fault.NO_BODY, Fault.HALF_BODY, Fault.INTERNAL_ERROR, Fault.LOST_REPLY);
    store.fail(_ -> random.nextInt(20) == 0 ? kinds.get(random.nextInt(kinds.size())) : Fault.NONE);
    for (int round = 0; round < Effort.of(3, 40); round++) {
      store.objects.keySet().stream()
          .filter(_ -> random.nextInt(4) == 0)
          .forEach(key -> store.archived.put(key, "GLACIER"));
      assertThatCode(
              () -> {
                backUp("a", "b", "c");
                verifyTheOnlyBackup();
              })
          .as("seed %d", seed)
          .doesNotThrowAnyException();
      // the summary, and a manifest and four files of each node
      assertThat(store.objects).as("seed %d", seed).hasSize(1 + 3 * 5);
    }
  }

  @Test
  void aPrivateCaIsTrustedOnlyIfItIsNamed() throws Exception {
    TestCertificates certificates = new TestCertificates(directory);
    certificates.make("server");
    certificates.openssl(
        "pkcs12 -export -in server.crt -inkey server.key -out p12 -passout pass:p");
    char[] password = {'p'};
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(KeyStore.getInstance(directory.resolve("p12").toFile(), password), password);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), null, null);
    HttpsServer server = HttpsServer.create();
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    try (FaultyObjectStore encrypted = new FaultyObjectStore(server);
        Repository trusting = open(encrypted, directory.resolve("ca.crt").toString());
        Repository other = open(encrypted, "")) {
      encrypted.fail(_ -> encrypted.requests.size() == 1 ? Fault.HALF_BODY : Fault.NONE);
      assertThat(trusting.parts()).isEmpty();
      if (Effort.of(0, 1) > 0) { // the retries take ten seconds
        assertThatThrownBy(other::parts).hasMessageContaining("backup-s3-ca-cert-file");
      }
    }
  }

  @Test
  void anSsoProfileGetsItsRemedy() {
    assertThat(
            S3Bucket.explain("Unable to load: the 'sso' service module must be on the class path."))
        .contains("credential_process");
  }

  @Test
  void theDownloadOfAKilledProcessIsDeletedByTheNext() throws IOException {
    try (ScratchDirectory running = new ScratchDirectory(directory)) {
      Path abandoned = Files.createDirectory(directory.resolve("rondo-restore1"));
      Files.createFile(abandoned.resolve("IN-USE"));
      Path unrelated = Files.createDirectory(directory.resolve("rondo-restore-notes"));
      new ScratchDirectory(directory).close();
      assertThat(directory.toFile().listFiles())
          .containsOnly(running.path().toFile(), unrelated.toFile());
    }
  }
}
