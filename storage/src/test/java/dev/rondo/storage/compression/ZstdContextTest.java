package dev.rondo.storage.compression;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.util.ZstdVersion;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ZstdContextTest {
  /**
   * zstd-jni looks zstd's functions up by name in all loaded libraries, and RocksDB exports its own
   * copy of zstd. Releases 1.5.7-29 and 1.6.0-1 used the same names, so some processes mixed the
   * two copies and crashed. That depends on chance, so this test checks for the cause.
   */
  @Test
  void zstdLooksUpNoNameThatRocksDbExports() throws IOException {
    try (InputStream binding = Zstd.class.getResourceAsStream("ZstdBinding.class")) {
      List<String> constants = new ArrayList<>();
      for (PoolEntry entry : ClassFile.of().parse(binding.readAllBytes()).constantPool()) {
        if (entry instanceof StringEntry string) {
          constants.add(string.stringValue());
        }
      }
      assertThat(constants)
          .contains("zstd_java_compressBound")
          .noneMatch(name -> name.matches("(ZSTD|ZDICT)_\\w+"));
    }
  }

  /** 1.5.7-14 fixed CVE-2026-87795, -87823, -87824, -87825 and -87877. */
  @Test
  void theVersionIsPastItsAdvisories() {
    int[] version =
        Stream.of(ZstdVersion.VERSION.split("[.-]")).mapToInt(Integer::parseInt).toArray();
    assertThat(Arrays.compare(version, new int[] {1, 5, 7, 14}))
        .as(ZstdVersion.VERSION)
        .isNotNegative();
  }
}
