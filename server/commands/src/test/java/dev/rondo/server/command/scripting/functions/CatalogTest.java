package dev.rondo.server.command.scripting.functions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.scripting.functions.Catalog.Held;
import dev.rondo.server.command.scripting.runtime.Script;
import dev.rondo.server.metadata.LegacyFormat;
import dev.rondo.server.metadata.Stamp;
import dev.rondo.server.redis.lua.LuaState;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The bytes of libraries in {@code server/METADATA.md}. */
class CatalogTest {
  private static Library library(String name, String text, Library.Function... functions) {
    byte[] body = Bytes.of(text);
    return new Library(name, LuaState.sha1(body), body, List.of(functions));
  }

  private static Library.Function plain(String name) {
    return new Library.Function(name, null, Set.of());
  }

  private static Catalog example() {
    Library.Function described =
        new Library.Function(
            "f", "\u00e9", Set.of(Script.Flag.NO_WRITES, Script.Flag.ALLOW_CROSS_SLOT_KEYS));
    return Catalog.EMPTY
        .flushedAt(new Stamp(256, 2))
        .with("b", new Held(new Stamp(258, -1), library("b", "xyz", described, plain("g"))))
        .with("a", new Held(new Stamp(257, 3), null));
  }

  private static byte[] legacyExample() {
    return HexFormat.of()
        .parseHex(
            "01"
                + "0000000000000100"
                + "0000000000000002"
                + "00000002"
                + "0000000161"
                + "0000000000000101"
                + "0000000000000003"
                + "00"
                + "0000000162"
                + "0000000000000102"
                + "ffffffffffffffff"
                + "01"
                + "00000003"
                + "78797a"
                + "00000002"
                + "0000000166"
                + "00000001e9"
                + "11"
                + "0000000167"
                + "ffffffff"
                + "00");
  }

  @Test
  void catalogsComeBackAsTheyWere() {
    Catalog read = decode(legacyExample());
    assertThat(read.items()).isEqualTo(example().items());
    assertThat(read.libraries()).extracting(Library::name).containsExactly("b");
    assertThat(read.libraries().getFirst().sha()).isEqualTo(LuaState.sha1(Bytes.of("xyz")));
  }

  @Test
  void malformedCatalogIsRefused() {
    byte[] bytes = legacyExample();
    for (int length = 0; length < bytes.length; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> decode(cut)).isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> decode(Arrays.copyOf(bytes, bytes.length + 1)))
        .isInstanceOf(IllegalArgumentException.class);
    bytes[0] = 2;
    assertThatThrownBy(() -> decode(bytes)).isInstanceOf(IllegalArgumentException.class);
  }

  private static Catalog decode(byte[] bytes) {
    return Catalog.EMPTY.updatedTo(LegacyFormat.FUNCTIONS.decode(bytes));
  }
}
