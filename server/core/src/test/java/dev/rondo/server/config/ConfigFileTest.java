package dev.rondo.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Config files as editors save them, and files that include others. */
class ConfigFileTest {
  private static final String TEXT =
      "# für alle\nPORT\t7000\nrequirepass \"pässword\"\nmaxclients 50\n";

  @TempDir Path directory;

  private Path file = Path.of("");

  @BeforeEach
  void setUp() {
    file = directory.resolve("redis.conf");
  }

  private Config load() {
    return ConfigSources.ofFlags(file.toString()).resolve();
  }

  private void write(String name, String... lines) throws IOException {
    Path path = directory.resolve(name);
    Files.createDirectories(path.getParent());
    Files.write(path, List.of(lines));
  }

  static List<byte[]> savedByEditors() {
    String marked = "\uFEFF" + TEXT;
    return List.of(
        TEXT.getBytes(UTF_8),
        marked.getBytes(UTF_8),
        TEXT.replace("\n", "\r\n").getBytes(UTF_8),
        TEXT.getBytes(UTF_16),
        marked.getBytes(UTF_16LE),
        marked.replace("\n", "\r\n").getBytes(UTF_16LE),
        marked.getBytes(Charset.forName("UTF-32LE")),
        marked.getBytes(Charset.forName("UTF-32BE")));
  }

  @ParameterizedTest
  @MethodSource("savedByEditors")
  void readsEveryUnicodeEncoding(byte[] bytes) throws IOException {
    Files.write(file, bytes);

    Config config = load();

    assertThat(config.get(NetworkSettings.PORT)).isEqualTo(7000);
    assertThat(config.get(NetworkSettings.REQUIREPASS)).isEqualTo("pässword");
    assertThat(config.get(NetworkSettings.MAXCLIENTS)).isEqualTo(50);
  }

  /** Such a file must not be taken for one without a password. */
  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void refusesAWideEncodingWithoutItsMark(String charset) throws IOException {
    Files.writeString(file, "# secret\nrequirepass sesame", Charset.forName(charset));

    assertThatThrownBy(this::load)
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("unknown setting");
  }

  @Test
  void namesLineAndEncodingOfAValueThatIsNotUnicode() throws IOException {
    Files.write(file, TEXT.getBytes(ISO_8859_1));

    assertThatThrownBy(this::load)
        .isInstanceOf(ConfigException.class)
        .hasMessage(
            file
                + " line 3 is not in UTF-8 but, it seems, in ISO-8859-1 or Windows-1252: save the"
                + " file as UTF-8");
  }

  @Test
  void leavesCommentsInAnyEncodingAsTheyAre() throws IOException {
    byte[] comment = "# für alle\n".getBytes(ISO_8859_1);
    Files.write(file, comment);

    Config config = load();
    config.set("requirepass", "pässword");
    config.rewrite();

    assertThat(Files.readAllBytes(file))
        .startsWith(comment)
        .endsWith("requirepass pässword\n".getBytes(UTF_8));
    assertThat(load().get(NetworkSettings.REQUIREPASS)).isEqualTo("pässword");
  }

  @Test
  void includedFilesTakeThePlaceOfTheirLine() throws IOException {
    write("redis.conf", "port 1", "timeout 1", "INCLUDE " + directory + "/more.conf", "timeout 3");
    write("more.conf", "port 2", "timeout 2", "save 10 1", "include " + directory + "/last.conf");
    write("last.conf", "save 20 2");

    Config config = load();

    assertThat(config.get(NetworkSettings.PORT)).isEqualTo(2);
    assertThat(config.get(NetworkSettings.TIMEOUT)).isEqualTo(3);
    assertThat(config.format("save")).contains("10 1 20 2");
  }

  @Test
  void aNameThatIsNoPathOrPatternIsRefused() throws IOException {
    for (String line : List.of("include \"a\\x00\"", "include " + directory + "/[")) {
      write("redis.conf", line);
      assertThatThrownBy(this::load).isInstanceOf(ConfigException.class);
    }
  }

  @Test
  void includesAllFilesThatMatchInTheOrderOfTheirNames() throws IOException {
    write("redis.conf", "include " + directory + "/*.d/[!x]?-*.conf", "include /none/*.conf");
    write("conf.d/10-a.conf", "port 1", "save 1 1");
    write("conf.d/20-{b}.conf", "port 2", "save 2 2");
    write("conf.d/x0-c.conf", "port 3");
    write("conf.d/.30-hidden.conf", "port 4");

    Config config = load();

    assertThat(config.get(NetworkSettings.PORT)).isEqualTo(2);
    assertThat(config.format("save")).contains("1 1 2 2");
  }

  @Test
  void relativeNamesBeginAtTheDataDirectory() throws IOException {
    write("redis.conf", "dir " + directory, "include conf.d/a.conf");
    write("conf.d/a.conf", "port 5");

    assertThat(load().get(NetworkSettings.PORT)).isEqualTo(5);
  }

  @Test
  void refusesAnIncludedFileThatIsMissingOrIncludesItself() throws IOException {
    write("redis.conf", "include " + directory + "/missing.conf");
    assertThatThrownBy(this::load)
        .hasMessageContaining("cannot read config file " + directory + "/missing.conf");

    write("redis.conf", "include " + directory + "/a.conf");
    write("a.conf", "include " + directory + "/a.conf");
    assertThatThrownBy(this::load)
        .hasMessageContaining("a.conf is included again")
        .hasMessageContaining("a.conf line 1");
  }

  @Test
  void aRewriteKeepsIncludesAndWritesWhatDiffersFromThem() throws IOException {
    write("redis.conf", "include " + directory + "/more.conf");
    write("more.conf", "timeout 2", "maxclients 20");
    Config config = load();
    config.set("timeout", "0");

    config.rewrite();

    assertThat(Files.readAllLines(file))
        .containsExactly(
            "include " + directory + "/more.conf", "", ConfigRewriter.SIGNATURE, "timeout 0");
  }

  @Test
  void aRewriteThatAnIncludedFileWouldUndoIsRefused() throws IOException {
    write("redis.conf", "timeout 1", "include " + directory + "/more.conf");
    write("more.conf", "timeout 2");
    Config config = load();
    config.set("timeout", "3");

    assertThatThrownBy(config::rewrite)
        .hasMessageContaining("timeout is set in a file that")
        .hasMessageContaining("change it there");
    assertThat(Files.readAllLines(file)).contains("timeout 1");
  }
}
