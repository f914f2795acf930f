package dev.rondo.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.node.LocalNode;
import dev.rondo.storage.files.Inventory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The files in the resource directory {@code b733965d} were written by a node of that release. */
final class MetadataFilesTest {
  @TempDir private Path directory;

  private static byte[] fixed(LegacyFormat format) throws IOException {
    try (InputStream in = MetadataFilesTest.class.getResourceAsStream("b733965d/" + format)) {
      return in.readAllBytes();
    }
  }

  private static void install(Path data) throws IOException {
    Files.createDirectories(data);
    for (LegacyFormat format : LegacyFormat.values()) {
      Files.write(data.resolve(format.name()), fixed(format));
    }
  }

  @ParameterizedTest
  @EnumSource
  void conversionKeepsEveryItem(LegacyFormat format) throws IOException {
    Items old = format.decode(fixed(format));

    assertThat(MetadataCodec.decode(MetadataCodec.encode(old)))
        .isEqualTo(old)
        .isNotEqualTo(Items.EMPTY);
  }

  @Test
  void nodeServesWhatLegacyFilesHold() throws IOException {
    try (LocalNode node = new LocalNode(directory)) {
      Path data = directory.resolve("" + node.port);
      install(data);
      Path users =
          Files.writeString(
              directory.resolve("users.acl"), "user former on >first\nuser shop on >first\n");
      for (int start = 0; start < 2; start++) {
        node.start("--seeds", node.address(), "--aclfile", users.toString());
        LocalNode.await()
            .untilAsserted(
                () -> assertThat(node.send("FCALL_RO greet 0")).contains("gr\u00fc\u00df"));
        assertThat(node.send("FUNCTION LIST")).contains("says hello").doesNotContain("gone");
        assertThat(node.send("CONFIG SHARED")).contains("77", "geh\u00e9im").doesNotContain("hz");
        assertThat(node.send("CONFIG GET timeout")).contains("77");
        assertThat(node.send("AUTH shop p\u00e4$$", "GET other")).startsWith("+OK\n-NOPERM");
        assertThat(node.send("AUTH shop first")).startsWith("-WRONGPASS");
        assertThat(node.send("AUTH former first")).startsWith("-WRONGPASS");
        assertThat(data.resolve("USERS")).doesNotExist();
      }
    }
  }

  @Test
  void migrationReplacesTheLegacyFilesAlsoIfItIsRepeated() throws IOException {
    for (int run = 0; run < 2; run++) {
      install(directory); // as after a crash before they were deleted
      Items expected = MetadataMigration.preview(directory);

      MetadataMigration.run(directory);

      assertThat(directory.resolve("USERS")).doesNotExist();
      assertThat(new MetadataFiles(directory).load()).isEqualTo(expected);
      assertThat(expected.in(Namespace.USERS)).containsOnlyKeys("former", "shop");
    }
  }

  @Test
  void fileIsPrivateAndItsDamageOrLossIsNoticed() throws IOException {
    Path file = directory.resolve("METADATA");
    new MetadataFiles(directory).save(Items.EMPTY);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");

    Files.write(file, new byte[] {1});
    assertThatThrownBy(new MetadataFiles(directory)::load)
        .hasMessageContaining("inventory/METADATA");
    Files.delete(file);
    assertThat(new Inventory(directory).missing()).containsExactly(file);
  }
}
