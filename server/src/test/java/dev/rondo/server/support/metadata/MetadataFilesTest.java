package dev.rondo.server.support.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.node.LocalNode;
import dev.rondo.storage.files.Inventory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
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
  void conversionKeepsEveryByte(LegacyFormat format) throws IOException {
    Items converted = MetadataCodec.decode(MetadataCodec.encode(format.decode(fixed(format))));
    assertThat(format.encode(converted)).isEqualTo(fixed(format));
  }

  @Test
  void nodeServesWhatThePreviousReleaseStored() throws IOException {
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
        LocalNode.await().until(() -> Files.notExists(data.resolve("USERS")));
      }
    }
  }

  @Test
  void changesSurviveARollbackAndASecondUpgrade() throws IOException {
    install(directory);
    Metadata upgraded = new Metadata(new MetadataFiles(directory), () -> 5, 1);
    upgraded.put(Namespace.USERS, "shop", "off");
    upgraded.initialize(Namespace.USERS, "of-a-file", "on");
    upgraded.save();

    Path file = directory.resolve("USERS");
    Items rolledBack = LegacyFormat.USERS.decode(Files.readAllBytes(file));
    assertThat(rolledBack.in(Namespace.USERS)).containsOnlyKeys("former", "shop");
    assertThat(rolledBack.in(Namespace.USERS).get("shop").text()).isEqualTo("off");
    Files.write(
        file,
        LegacyFormat.USERS.encode(
            rolledBack.merge(Namespace.USERS, Map.of("later", new Item(6, 1, "on", null)))));

    MetadataFiles files = new MetadataFiles(directory);
    files.supportRollbackWhile(() -> false);
    files.save(files.load());
    assertThat(file).doesNotExist();
    assertThat(new MetadataFiles(directory).load().in(Namespace.USERS))
        .containsOnlyKeys("former", "shop", "of-a-file", "later");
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
