package dev.rondo.server.admin.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.rondo.server.admin.backup.FaultyObjectStore.Fault;
import dev.rondo.server.admin.backup.Manifest.FileEntry;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.tools.restore.OpenBackup;
import dev.rondo.storage.Effort;
import dev.rondo.storage.engine.CheckpointMoment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Encrypted parts, in an object store unless a test chooses a directory. */
final class EncryptionTest {
  private static final String SESSION = "sess:0f1e2d3c";
  private static final int CHUNK_BYTES = 64 << 10;

  private final FakeSource node = new FakeSource("a", "a");
  private FaultyObjectStore store;
  private Repository repository;
  private TestKey key;
  private TestKey other;
  @TempDir private Path directory;
  @TempDir private Path work;
  private int day;

  @BeforeEach
  void start() throws IOException, GeneralSecurityException {
    store = new FaultyObjectStore(HttpServer.create());
    repository =
        Repository.open(FaultyObjectStore.LOCATION, new S3Endpoint(store.url(), "us-east-1", ""));
    key = TestKey.in(directory);
    other = TestKey.in(directory);
    node.put("1.sst", SESSION, 1);
  }

  @AfterEach
  void stop() {
    repository.close();
    store.close();
  }

  private void useDirectory() {
    repository.close();
    repository = new DirectoryRepository(directory.resolve("backups"));
  }

  private BackupWriter writer(FakeSource source, String recipients) {
    return new BackupWriter(
        directory.resolve("staging"), source, Recipients.parse(recipients), new SettableClock());
  }

  private BackupWriter.Written write(BackupWriter writer) throws IOException {
    String name = BackupName.of(Instant.EPOCH.plus(Duration.ofDays(++day)));
    return writer.write(repository, name, CheckpointMoment.NOW, false);
  }

  private BackupWriter.Written write(String recipients) throws IOException {
    return write(writer(node, recipients));
  }

  private BackupSet latest() throws IOException {
    return BackupSet.all(List.of(repository)).getFirst();
  }

  private void open(TestKey... keys) throws IOException {
    Identities identities = Identities.read(Stream.of(keys).map(TestKey::file).toList());
    try (OpenBackup backup = OpenBackup.of(latest(), identities, work, (_, _) -> {})) {
      assertThat(backup.settings()).contains(FakeSource.SETTINGS);
      assertThat(backup.functions()).contains(node.functions());
    } finally {
      assertThat(work).isEmptyDirectory();
    }
  }

  private List<String> objects() {
    return store.objects.values().stream().map(bytes -> new String(bytes, ISO_8859_1)).toList();
  }

  @Test
  void neitherContentsNorTheirChecksumsAreStored() throws IOException {
    write(key.recipient());

    String settings = FakeSource.SETTINGS.encode();
    assertThat(objects())
        .hasSize(4)
        .allSatisfy(text ->
            assertThat(text)
                .doesNotContain(
                    SESSION, "user default", Digests.sha256(settings.getBytes(ISO_8859_1))));
    assertThat(latest().describe()).containsEntry("encrypted", "yes");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachRecipientOpensItAndNobodyElse(boolean isDirectory) throws Exception {
    if (isDirectory) {
      useDirectory();
    }
    TestKey wrong = TestKey.in(directory);
    write(key.recipient() + ", " + other.recipient());

    open(key);
    open(wrong, other);
    store.requests.clear();
    assertThatThrownBy(() -> open(wrong))
        .hasMessageContainingAll("no key of --identity fits", key.recipient(), other.recipient());
    assertThat(store.requests)
        .filteredOn(request -> request.contains("/files/"))
        .hasSizeLessThan(2);
    assertThatThrownBy(this::open).hasMessageContaining("is encrypted, and --identity is missing");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyFilesForTheSameRecipientsAreReused(boolean isDirectory) throws IOException {
    if (isDirectory) {
      useDirectory();
    }
    String both = key.recipient() + "," + other.recipient();
    for (String recipients : List.of("none", key.recipient(), both, other.recipient(), "none")) {
      BackupWriter.Written first = write(recipients);
      assertThat(first.copiedFiles()).isEqualTo(3);
      assertThat(first.copiedBytes()).isEqualTo(first.bytes());
      assertThat(write(recipients).copiedFiles()).isEqualTo(2);
      open(recipients.equals(other.recipient()) ? other : key);
    }
    write(both);
    assertThat(write(other.recipient() + "," + key.recipient()).copiedFiles()).isEqualTo(2);
  }

  @Test
  void theRetentionDeletesThePlainObjects() throws IOException {
    write("none");
    write(key.recipient());
    assertThat(objects()).contains(SESSION);

    new BackupRetention(repository, "a").keepComplete(latest().name(), 1, 0);

    assertThat(objects()).hasSize(4).noneMatch(text -> text.contains(SESSION));
    open(key);
  }

  @Test
  void theFilesOfAFailedUploadServeTheNextOne() throws IOException {
    BackupWriter writer = writer(node, key.recipient());
    store.fail(request -> request.matches("PUT .*MANIFEST") ? Fault.DENIED : Fault.NONE);
    assertThatThrownBy(() -> write(writer)).hasMessageContaining("AccessDenied");
    store.fail(_ -> Fault.NONE);
    store.requests.clear();

    write(writer);

    // the functions and the settings
    assertThat(store.requests).filteredOn(request -> request.matches("PUT .*/files/.*")).hasSize(2);
    open(key);
  }

  @Test
  void aNewLocationNeedsAChoiceAndOneWithPlainBackupsGoesOn() throws IOException {
    assertThatThrownBy(() -> write("")).hasMessageContaining("needs the setting backup-recipients");
    assertThat(store.objects).isEmpty();
    write(key.recipient());
    assertThatThrownBy(() -> write("")).hasMessageContaining("needs the setting backup-recipients");

    write("none");
    write(writer(new FakeSource("b", "b"), ""));

    assertThat(latest().describe()).containsEntry("encrypted", "no");
  }

  @Test
  void aChangedByteInAnyObjectIsReported() throws IOException {
    write(key.recipient());
    repository.write(
        repository.locationOf(latest().name()) + "/COMPLETE",
        BackupSummary.of(List.of("a"), 7, 5L).withChecksum().encode());

    for (byte[] object : store.objects.values()) {
      for (int at = 0; at < object.length; at += Effort.of(37, 1)) {
        object[at] ^= 1;
        assertThat(isRefused()).as("byte %d of %d", at, object.length).isTrue();
        object[at] ^= 1;
      }
    }
    assertThat(isRefused()).isFalse();
  }

  private boolean isRefused() throws IOException {
    try {
      if (latest().damage().isPresent()) {
        return true;
      }
      open(key);
      return false;
    } catch (BackupException e) {
      assertThat(e).hasMessageStartingWith("the backup is damaged: ");
      return true;
    }
  }

  @Test
  void theSummaryHasAChecksum() {
    String fields = "{\"version\":3,\"nodes\":[\"a\"],\"bytes\":7,\"keys\":5}";
    String text =
        fields.replace("}", ",\"sha256\":\"" + Digests.sha256(fields.getBytes(ISO_8859_1)) + "\"}");

    assertThat(BackupSummary.of(List.of("a"), 7, 5L).withChecksum().encode()).isEqualTo(text);
    assertThat(BackupSummary.decode(text, "it").keys()).isEqualTo(5);
    for (int at = 0; at < text.length(); at++) {
      String changed =
          text.substring(0, at) + (char) (text.charAt(at) ^ 1) + text.substring(at + 1);
      assertThatThrownBy(() -> BackupSummary.decode(changed, "it"))
          .isInstanceOf(BackupException.class);
    }
  }

  /** Writes a part with a file of this text to a directory, and returns that file. */
  private Path encrypted(String plain) throws IOException {
    node.put("1.sst", plain, day + 1);
    return Path.of(write(key.recipient()).location(), "db", "1.sst");
  }

  private String decrypt(Path file) throws IOException {
    Path plain = work.resolve("plain");
    Files.deleteIfExists(plain);
    Identities.read(List.of(key.file())).decrypt(latest().latest(), "db/1.sst", file, plain);
    return Files.readString(plain);
  }

  /** A file's header and first chunk have 200 bytes more than the plain text. */
  @ParameterizedTest
  @ValueSource(
      ints = {
        0,
        1,
        CHUNK_BYTES - 185,
        CHUNK_BYTES - 184,
        CHUNK_BYTES - 183,
        CHUNK_BYTES - 1,
        CHUNK_BYTES,
        CHUNK_BYTES + 1,
        2 * CHUNK_BYTES
      })
  void filesEndAnywhereInAChunk(int bytes) throws IOException {
    useDirectory();
    String plain = "x".repeat(bytes);

    Path file = encrypted(plain);

    assertThat(decrypt(file)).isEqualTo(plain);
    FileEntry entry = latest().latest().manifest().files().get("db/1.sst");
    assertThat(entry.plainBytes()).isEqualTo(bytes);
    assertThat(entry.bytes()).isEqualTo(Files.size(file));
  }

  /** The manifest is not secret, so its checksums can be made to fit a changed file. */
  @Test
  void decryptionItselfNoticesChangesAndTruncation() throws IOException {
    useDirectory();
    Path file = encrypted(SESSION);
    byte[] bytes = Files.readAllBytes(file);

    for (int at = 0; at < bytes.length; at++) {
      byte[] changed = bytes.clone();
      changed[at] ^= 1;
      for (byte[] damaged : List.of(changed, Arrays.copyOf(bytes, at))) {
        Files.write(file, damaged);
        assertThatThrownBy(() -> decrypt(file))
            .as("byte %d", at)
            .isInstanceOf(BackupException.class);
      }
    }
  }

  @Test
  void malformedKeysAreRefusedWithoutBeingQuoted() throws IOException {
    String secret = Files.readAllLines(key.file()).getLast();
    for (String setting :
        List.of(
            secret,
            "age1",
            "none," + key.recipient(),
            key.recipient() + ",",
            key.recipient().substring(0, 61),
            "ssh-ed25519 AAAA")) {
      assertThatThrownBy(() -> Recipients.parse(setting))
          .isInstanceOf(BackupException.class)
          .hasMessageNotContaining(secret)
          .hasNoCause();
    }
    for (String text : List.of("", "# a comment", key.recipient(), secret + "X", "\u00ff")) {
      Path file = Files.writeString(work.resolve("identity"), text, ISO_8859_1);
      assertThatThrownBy(() -> Identities.read(List.of(file)))
          .hasMessageStartingWith(file + " is not an identity file")
          .hasNoCause();
    }
  }
}
