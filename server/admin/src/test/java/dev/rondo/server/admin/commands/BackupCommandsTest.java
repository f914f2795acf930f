package dev.rondo.server.admin.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.admin.backup.BackupTarget;
import dev.rondo.server.admin.backup.BackupWriter;
import dev.rondo.server.admin.backup.FakeSource;
import dev.rondo.server.admin.backup.NodeBackups;
import dev.rondo.server.admin.backup.Recipients;
import dev.rondo.server.admin.backup.S3Endpoint;
import dev.rondo.server.admin.backup.SavedParts;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandHarness;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.HybridClock;
import dev.rondo.storage.version.RowVersion;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** BACKUP PUT: a key of a backup as an ordinary write. */
final class BackupCommandsTest {
  private static final long ACTOR_ELSEWHERE = 99;
  private static final RowVersion CLOCK = RowVersion.EMPTY.advance(ACTOR_ELSEWHERE, 1_000_000);

  @TempDir private Path directory;
  private CommandHarness node;

  @BeforeEach
  void open() {
    node =
        CommandHarness.open(clock ->
            new BackupCommands(
                    new NodeBackups(
                        new BackupTarget(
                            directory.resolve("backups").toString(), new S3Endpoint("", "", "")),
                        new BackupWriter(
                            directory.resolve("staging"),
                            new FakeSource("000000000000000a", "a"),
                            Recipients.NONE,
                            clock),
                        Runnable::run,
                        () -> {}))
                .rows());
  }

  @AfterEach
  void close() {
    node.close();
  }

  private long timeAgo(long millis) {
    return new HybridClock(() -> node.clock().instant().minusMillis(millis)).next();
  }

  private byte[] row(String value, long millisAgo, long expireAtMillis) {
    long time = timeAgo(millisAgo);
    Dot dot = new Dot(ACTOR_ELSEWHERE, 1_000_000, time);
    return EntryCodec.encode(
        StoredRow.of(
            new Entry(
                DataType.STRING,
                CLOCK,
                expireAtMillis,
                expireAtMillis == Entry.NO_EXPIRY ? 0 : time,
                SingleElement.of(dot, Bytes.of(value)))));
  }

  private String put(String key, byte[] row, String... more) {
    byte[][] request = new byte[4 + more.length][];
    request[0] = Bytes.of("BACKUP");
    request[1] = Bytes.of("PUT");
    request[2] = Bytes.of(key);
    request[3] = row;
    for (int i = 0; i < more.length; i++) {
      request[4 + i] = Bytes.of(more[i]);
    }
    return Bytes.text(node.runRaw(request));
  }

  private String value(String key) {
    return Bytes.text(node.existing(key).stringValue());
  }

  private byte[] part(String member) {
    Elements elements =
        MapElements.of(
            new ElementEdits().add(Bytes.of(member)), new Dot(ACTOR_ELSEWHERE, 1, timeAgo(5000)));
    return EntryCodec.encode(
        StoredRow.of(new Entry(DataType.SET, CLOCK, SavedParts.UNFINISHED, 1, elements)));
  }

  private String backup(String... words) {
    return Bytes.text(
        node.runRaw(
            Stream.concat(Stream.of("BACKUP"), Stream.of(words))
                .map(Bytes::of)
                .toArray(byte[][]::new)));
  }

  @Test
  void partsMayBeRepeatedButNotSkipped() {
    put("k", part("a"));
    assertThat(backup("APPEND", "k", Bytes.text(part("b")), "1")).startsWith("+OK");
    assertThat(backup("APPEND", "k", Bytes.text(part("b")), "1")).startsWith("+OK");
    assertThat(backup("APPEND", "k", Bytes.text(part("c")), "1")).contains("was changed");
    assertThat(backup("APPEND", "k", Bytes.text(part("d")), "3")).contains("was changed");
    assertThat(backup("APPEND", "missing", Bytes.text(part("b")), "1")).contains("was changed");
  }

  @Test
  void interruptedRestoreBeginsAgainButFinishedOneStays() {
    put("k", part("a"));
    assertThat(put("k", part("a"))).startsWith(":1");
    backup("FINISH", "k", Long.toString(Entry.NO_EXPIRY));
    assertThat(put("k", part("a"))).startsWith(":0");
  }

  @Test
  void addsMissingKeyWithExpiry() {
    long end = node.clock().millis() + 5000;
    assertThat(put("k", row("v", 1000, end))).isEqualTo(":1\r\n");
    assertThat(value("k")).isEqualTo("v");
    assertThat(node.expireAtMillis("k")).isEqualTo(end);
  }

  @Test
  void aSecondTimeChangesNothing() {
    byte[] row = row("v", 1000, Entry.NO_EXPIRY);
    put("k", row);
    RowVersion first = node.existing("k").version();
    assertThat(put("k", row)).isEqualTo(":0\r\n");
    assertThat(node.existing("k").version()).isEqualTo(first);
  }

  @Test
  void laterWritesStayWithoutReplace() {
    put("k", row("restored", 1000, Entry.NO_EXPIRY));
    node.clock().advanceMillis(1000);
    assertThat(put("k", row("older", 60_000, Entry.NO_EXPIRY))).isEqualTo(":0\r\n");
    assertThat(value("k")).isEqualTo("restored");
    assertThat(put("k", row("older", 60_000, Entry.NO_EXPIRY), "REPLACE")).isEqualTo(":1\r\n");
    assertThat(value("k")).isEqualTo("older");
    node.clock().advanceMillis(1000);
    assertThat(put("k", row("later", 0, Entry.NO_EXPIRY))).isEqualTo(":1\r\n");
    assertThat(value("k")).isEqualTo("later");
  }

  @Test
  void theWriteIsThisNodesOwn() {
    put("k", row("v", 1000, Entry.NO_EXPIRY));
    assertThat(node.existing("k").version().clock().counterOf(ACTOR_ELSEWHERE)).isZero();
  }

  @Test
  void theDeadAreNotPut() {
    assertThat(put("k", row("v", 1000, node.clock().millis() - 1))).isEqualTo(":0\r\n");
    assertThat(node.entry("k")).isNull();
  }

  private static long fieldExpiry(MapElements fields, String field) {
    return HashFields.expireAtMillis(Objects.requireNonNull(fields.get(Bytes.of(field))));
  }

  @Test
  void fieldsKeepTheirExpiries() {
    long end = node.clock().millis() + 7000;
    ElementEdits edits =
        new ElementEdits()
            .put(Bytes.of("stays"), HashFields.encode(Bytes.of("1"), Entry.NO_EXPIRY))
            .put(Bytes.of("ends"), HashFields.encode(Bytes.of("2"), end));
    Dot dot = new Dot(ACTOR_ELSEWHERE, 1_000_000, timeAgo(1));
    Entry hash = new Entry(DataType.HASH, CLOCK, Entry.NO_EXPIRY, 0, MapElements.of(edits, dot));
    assertThat(put("h", EntryCodec.encode(StoredRow.of(hash)))).isEqualTo(":1\r\n");
    MapElements fields = (MapElements) node.existing("h").elements();
    assertThat(fieldExpiry(fields, "ends")).isEqualTo(end);
    assertThat(fieldExpiry(fields, "stays")).isEqualTo(Entry.NO_EXPIRY);
  }

  @Test
  void aDryRunAnswersAsTheWriteWouldAndChangesNothing() {
    byte[] row = row("saved", 60_000, Entry.NO_EXPIRY);
    assertThat(put("k", row, "DRYRUN")).isEqualTo(":2\r\n");
    assertThat(put("k", row, "EXISTING")).isEqualTo(":2\r\n");
    assertThat(node.entry("k")).isNull();

    put("k", row("later", 0, Entry.NO_EXPIRY));
    assertThat(put("k", row, "DRYRUN")).isEqualTo(":0\r\n");
    assertThat(put("k", row, "REPLACE", "DRYRUN")).isEqualTo(":1\r\n");
    assertThat(put("k", row, "EXISTING", "DRYRUN")).isEqualTo(":1\r\n");
    assertThat(put("k", row, "REPLACE", "EXISTING")).isEqualTo("-ERR syntax error\r\n");
    assertThat(value("k")).isEqualTo("later");
  }

  @Test
  void malformedRowsAreRefused() {
    assertThat(put("k", new byte[0])).isEqualTo("-ERR not a row of a backup: row ends early\r\n");
    byte[] row = row("v", 1000, Entry.NO_EXPIRY);
    for (int cut = 1; cut < row.length; cut++) {
      assertThat(put("k", Arrays.copyOf(row, cut))).startsWith("-ERR not a row of a backup: ");
    }
    assertThat(put("k", row, "NONSENSE")).isEqualTo("-ERR syntax error\r\n");
  }

  @Test
  void writesAPart() {
    assertThat(node.run("BACKUP", "WRITE", "20240101T000000000Z", "KEEP", "2"))
        .contains("copied-bytes");
    assertThat(directory.resolve("backups/20240101T000000000Z/000000000000000a/MANIFEST")).exists();
    assertThat(node.run("BACKUP", "WRITE", "x"))
        .startsWith("-ERR the name of a backup must be a timestamp");
    assertThat(node.run("BACKUP", "WRITE", "20240101T000000001Z", "KEEP", "0"))
        .isEqualTo("-ERR KEEP must be 1 or more\r\n");
    assertThat(node.run("BACKUP", "WRITE", "20240101T000000001Z", "DIRECTORY", "/etc"))
        .startsWith("-ERR backups of this node go to ");
  }
}
