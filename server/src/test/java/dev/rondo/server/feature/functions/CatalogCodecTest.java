package dev.rondo.server.feature.functions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.feature.functions.Catalog.Held;
import dev.rondo.server.feature.script.Script;
import dev.rondo.server.redis.lua.LuaState;
import dev.rondo.server.support.catalog.Stamp;
import dev.rondo.storage.Effort;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The bytes and the merging of {@code server/FUNCTIONS.md}. */
class CatalogCodecTest {
  private static Library library(String name, String text, Library.Function... functions) {
    byte[] body = Bytes.of(text);
    return new Library(name, LuaState.sha1(body), body, List.of(functions));
  }

  private static Library.Function plain(String name) {
    return new Library.Function(name, null, Set.of());
  }

  private static String hex(Catalog catalog) {
    return HexFormat.of().formatHex(CatalogCodec.encode(catalog));
  }

  private static Catalog example() {
    Library.Function described =
        new Library.Function(
            "f", "\u00e9", Set.of(Script.Flag.NO_WRITES, Script.Flag.ALLOW_CROSS_SLOT_KEYS));
    Map<String, Held> all = new TreeMap<>();
    all.put("b", new Held(new Stamp(258, -1), library("b", "xyz", described, plain("g"))));
    all.put("a", new Held(new Stamp(257, 3), null));
    return Catalog.of(new Stamp(256, 2), all);
  }

  @Test
  void goldenBytes() {
    assertThat(hex(Catalog.EMPTY))
        .isEqualTo("01" + "8000000000000000" + "8000000000000000" + "00000000");
    assertThat(hex(example()))
        .isEqualTo(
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
    Catalog read = CatalogCodec.decode(CatalogCodec.encode(example()));
    assertThat(hex(read)).isEqualTo(hex(example()));
    assertThat(read.libraries()).extracting(Library::name).containsExactly("b");
    assertThat(read.libraries().get(0).sha()).isEqualTo(LuaState.sha1(Bytes.of("xyz")));
  }

  @Test
  void malformedCatalogIsRefused() {
    byte[] bytes = CatalogCodec.encode(example());
    for (int length = 0; length < bytes.length; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> CatalogCodec.decode(cut))
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> CatalogCodec.decode(Arrays.copyOf(bytes, bytes.length + 1)))
        .isInstanceOf(IllegalArgumentException.class);
    bytes[0] = 2;
    assertThatThrownBy(() -> CatalogCodec.decode(bytes))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static Catalog random(SplittableRandom random) {
    Catalog catalog = Catalog.EMPTY;
    for (int i = random.nextInt(12); i > 0; i--) {
      Stamp stamp = new Stamp(random.nextInt(20), random.nextInt(3));
      String name = "l" + random.nextInt(4);
      // A stamp is made once, so what has the same stamp is the same.
      String text = name + stamp;
      catalog =
          switch (stamp.hashCode() % 5) {
            case 0 -> catalog.merge(Catalog.EMPTY.flushedAt(stamp));
            case 1 -> catalog.with(name, new Held(stamp, null)).merge(catalog);
            default ->
                catalog.merge(
                    Catalog.EMPTY.with(name, new Held(stamp, library(name, text, plain(name)))));
          };
    }
    return catalog;
  }

  @Test
  void mergingIsCommutativeAssociativeAndIdempotent() {
    SplittableRandom random = new SplittableRandom(42);
    for (int i = 0; i < Effort.of(400, 2_000); i++) {
      Catalog a = random(random);
      Catalog b = random(random);
      Catalog c = random(random);
      assertThat(hex(a.merge(b))).isEqualTo(hex(b.merge(a)));
      assertThat(hex(a.merge(b).merge(c))).isEqualTo(hex(a.merge(b.merge(c))));
      assertThat(hex(a.merge(b).merge(b))).isEqualTo(hex(a.merge(b)));
    }
  }
}
