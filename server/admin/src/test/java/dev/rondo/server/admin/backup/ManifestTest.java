package dev.rondo.server.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.admin.backup.Manifest.FileEntry;
import dev.rondo.server.admin.backup.Manifest.Origin;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The bytes of {@code server/BACKUP.md}. */
final class ManifestTest {
  private static final String SHA = "ab".repeat(32);
  private static final Manifest MANIFEST =
      new Manifest(
          "20240131T235959999Z",
          new Origin("my cluster", "00000000000000ff", 7, 3, List.of("00000000000000ff", "a")),
          1_706_745_599_999L,
          List.of(),
          Map.of(
              "db/000012.sst",
              new FileEntry(10, 10, 5, SHA),
              "FUNCTIONS",
              new FileEntry(0, 0, 6, SHA)));

  private static final String LINES =
      """
      rondo-backup 1
      name 20240131T235959999Z
      cluster my cluster
      node 00000000000000ff
      epoch 7
      replicas 3
      ring 00000000000000ff a
      taken 1706745599999
      file 0 6 %1$s FUNCTIONS
      file 10 5 %1$s db/000012.sst
      """
          .formatted(SHA);

  private static String signed(String lines) {
    return lines + "sha256 " + Digests.sha256(lines.getBytes(StandardCharsets.UTF_8)) + "\n";
  }

  @Test
  void isTextWithAChecksum() {
    assertThat(MANIFEST.encode()).isEqualTo(signed(LINES));
    assertThat(Manifest.decode(MANIFEST.encode(), "it")).isEqualTo(MANIFEST);
    assertThat(MANIFEST.bytes()).isEqualTo(10);
  }

  @Test
  void anEncryptedPartHasItsRecipientsAndThePlainSizes() {
    Manifest encrypted =
        new Manifest(
            MANIFEST.name(),
            MANIFEST.origin(),
            MANIFEST.takenMillis(),
            List.of("age1a", "age1b"),
            Map.of("db/000012.sst", new FileEntry(308, 10, 5, SHA)));
    String text =
        signed(
            """
            rondo-backup 2
            name 20240131T235959999Z
            cluster my cluster
            node 00000000000000ff
            epoch 7
            replicas 3
            ring 00000000000000ff a
            taken 1706745599999
            recipients age1a age1b
            file 308 5 %s db/000012.sst 10
            """
                .formatted(SHA));

    assertThat(encrypted.encode()).isEqualTo(text);
    assertThat(Manifest.decode(text, "it")).isEqualTo(encrypted);
  }

  @Test
  void eachChangedByteIsNoticed() {
    String text = MANIFEST.encode();
    for (int at = 0; at < text.length(); at++) {
      String damaged = text.substring(0, at) + '~' + text.substring(at + 1);
      assertThatThrownBy(() -> Manifest.decode(damaged, "it")).isInstanceOf(BackupException.class);
    }
    for (int end = 0; end < text.length(); end++) {
      String cut = text.substring(0, end);
      assertThatThrownBy(() -> Manifest.decode(cut, "it")).isInstanceOf(BackupException.class);
    }
  }

  @Test
  void aNewerVersionIsNamed() {
    assertThatThrownBy(() -> Manifest.decode(signed(LINES.replace("backup 1", "backup 3")), "M"))
        .hasMessage("M is of version 3, this program knows versions up to 2");
  }

  @ParameterizedTest
  @CsvSource({
    "db/000012.sst, ../x, invalid file entry",
    "db/000012.sst, db/../../x, invalid file entry",
    "db/000012.sst, /etc/passwd, invalid file entry",
    "file 10, file ten, damaged",
    "epoch, epoche, is missing the line 'epoch'"
  })
  void nonsenseUnderARightChecksumIsRefused(String from, String to, String message) {
    assertThatThrownBy(() -> Manifest.decode(signed(LINES.replace(from, to)), "M"))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining(message);
  }
}
