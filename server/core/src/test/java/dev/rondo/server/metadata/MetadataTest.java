package dev.rondo.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.RandomSeed;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class MetadataTest {
  private final AtomicLong time = new AtomicLong();
  private final MemoryDisk disk = new MemoryDisk();
  private final Metadata metadata = new Metadata(disk, time::incrementAndGet, 7);

  private static Items one(Namespace namespace, String key, long time, @Nullable String text) {
    return Items.EMPTY.merge(namespace, Map.of(key, new Item(time, 1, text, null)));
  }

  @Test
  void bytesAreFixedAndDamageIsRefused() {
    metadata.append(Namespace.COMMANDS, "\u00e9", "u");
    metadata.put(Namespace.USERS, "a", null);
    byte[] bytes = MetadataCodec.encode(metadata.items());

    assertThat(HexFormat.of().formatHex(bytes))
        .isEqualTo(
            "01"
                + "02"
                + "04"
                + "00000001"
                + "00000003312d37"
                + "0000000000000001"
                + "0000000000000007"
                + "00000002c3a9"
                + "0000000175"
                + "05"
                + "00000001"
                + "0000000161"
                + "0000000000000002"
                + "0000000000000007"
                + "ffffffff"
                + "ffffffff");
    assertThat(MetadataCodec.decode(bytes)).isEqualTo(metadata.items());
    IntStream.rangeClosed(0, bytes.length + 1)
        .filter(length -> length != bytes.length)
        .forEach(length ->
            assertThatThrownBy(() -> MetadataCodec.decode(Arrays.copyOf(bytes, length)))
                .isInstanceOf(IllegalArgumentException.class));
  }

  private static Items random(SplittableRandom random) {
    Items items = Items.EMPTY;
    for (int i = random.nextInt(12); i > 0; i--) {
      int stamp = random.nextInt(60); // a stamp is made once, so it determines the change
      items =
          items.merge(
              one(
                  stamp % 2 == 0 ? Namespace.FUNCTIONS : Namespace.USERS,
                  "k".repeat(stamp % 5),
                  stamp,
                  stamp % 3 == 0 ? null : "v" + stamp));
    }
    return items;
  }

  @Test
  void mergingIsCommutativeAssociativeAndIdempotent() {
    SplittableRandom random = new SplittableRandom(RandomSeed.get(42));
    for (int i = 0; i < 400; i++) {
      Items a = random(random);
      Items b = random(random);
      Items c = random(random);
      assertThat(a.merge(b))
          .isEqualTo(b.merge(a))
          .isEqualTo(a.merge(b).merge(b))
          .isEqualTo(a.merge(b.differingFrom(a.digest())));
      assertThat(a.merge(b).merge(c)).isEqualTo(a.merge(b.merge(c)));
      assertThat(a.merge(b).differingFrom(b.merge(a).digest())).isEqualTo(Items.EMPTY);
    }
  }

  @Test
  void ownChangeWinsOverAClockThatWasAheadAndTransientOnesAreNotSaved() {
    metadata.merge(one(Namespace.TRANSIENT_SETTINGS, "k", 1000, "theirs"), metadata.joins());
    metadata.put(Namespace.TRANSIENT_SETTINGS, "k", "own");
    metadata.save();

    assertThat(metadata.text(Namespace.TRANSIENT_SETTINGS, "k")).isEqualTo("own");
    assertThat(disk.saves()).isZero();
  }

  @Test
  void onlyTombstonesOfUsersAreDropped() {
    Map<String, Item> deleted = new HashMap<>();
    for (int i = 0; i <= Namespace.USERS.limit(); i++) {
      deleted.put("u" + i, new Item(10L + i, 1, null, null));
    }
    assertThat(
            one(Namespace.USERS, "oldest", 1, "on")
                .merge(Namespace.USERS, deleted)
                .in(Namespace.USERS))
        .containsKeys("oldest", "u1")
        .doesNotContainKey("u0");
  }

  @Test
  void fullDiskRefusesACommitButNotAnotherNodesRevocation() {
    disk.fill();
    Items revocation = one(Namespace.USERS, "former", 1, null);

    assertThatThrownBy(() -> metadata.commit(one(Namespace.FUNCTIONS, "l", 1, "x")))
        .isInstanceOf(UncheckedIOException.class);
    assertThatThrownBy(() -> metadata.merge(revocation, metadata.joins()))
        .isInstanceOf(UncheckedIOException.class);

    assertThat(metadata.items()).isEqualTo(revocation);
    assertThat(metadata.isChanged()).isTrue();
  }

  @Test
  void versionsAreDroppedWithTheirUsersTombstone() {
    Items all =
        one(Namespace.USERS, "kept", 1, "on")
            .merge(one(Namespace.USER_VERSIONS, "kept 1", 1, ""))
            .merge(one(Namespace.USER_VERSIONS, "dropped 1", 1, ""));
    assertThat(all.withoutOrphans().in(Namespace.USER_VERSIONS)).containsOnlyKeys("kept 1");
  }

  @Test
  void itemsRequestedBeforeAJoinHasEndedAreDropped() {
    Items former = one(Namespace.SETTINGS, "maxmemory", 5, "1");
    metadata.yieldToCluster(1, true);
    long joins = metadata.joins();
    assertThat(metadata.merge(former, joins)).isFalse();
    metadata.joined();
    assertThat(metadata.merge(former, joins)).isFalse();
    assertThat(metadata.items()).isEqualTo(Items.EMPTY);
    assertThat(metadata.merge(former, metadata.joins())).isTrue();
    assertThat(metadata.items()).isEqualTo(former);
  }
}
