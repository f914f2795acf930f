package dev.rondo.cluster.ring;

import static dev.rondo.cluster.ring.Rings.ALLOCATOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.upgrade.ClusterVersion;
import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.key.Slots;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RingCodecTest {
  private static final Ring SMALL = small();
  private static final String SMALL_BYTES =
      "03" // version
          + "0000000000000007" // epoch
          + "00000000000000aa" // proposer
          + "00000000000000bb" // founder
          + "03" // N
          + "0003" // names
          + ("0172" + "0164" + "0173") // r, d, s
          + "0002" // nodes
          + ("000000000000000a" + "0001" + "0000" + "0001")
          + ("000000000000000b" + "0004" + "0002" + "0001")
          // owner 0, length 5 = 00101; owner 1, length 1 = 1; owner 0, length 16378 = 13 zeros and
          // 11111111111010
          + "170003ffa0";

  private static final Ring FIVE_NODES = ALLOCATOR.create(Rings.nodes(5, Rings.inCentres(2, 2)), 3);

  private static Ring small() {
    int[] owners = new int[Slots.COUNT];
    owners[5] = 1;
    RingNode first = new RingNode(new NodeId(10), 1, "r", "d");
    RingNode second = new RingNode(new NodeId(11), 4, "s", "d");
    return new Ring(
        7,
        new NodeId(0xaa),
        ClusterIdentity.of(new NodeId(0xbb), ClusterVersion.OLDEST),
        3,
        false,
        List.of(first, second),
        owners);
  }

  @Test
  void bytesStayTheSame() {
    assertThat(HexFormat.of().formatHex(RingCodec.encode(SMALL))).isEqualTo(SMALL_BYTES);
    assertThat(RingCodec.decode(HexFormat.of().parseHex(SMALL_BYTES))).isEqualTo(SMALL);
  }

  /** Only the version differs, so that older nodes refuse such a ring. */
  @Test
  void ringThatKeepsSlotsTogetherHasItsOwnVersion() {
    String together = "04" + SMALL_BYTES.substring(2);
    Ring ring = SMALL.withTogether(true);
    assertThat(HexFormat.of().formatHex(RingCodec.encode(ring))).isEqualTo(together);
    assertThat(RingCodec.decode(HexFormat.of().parseHex(together))).isEqualTo(ring);
    assertThat(ring.withTogether(false)).isEqualTo(SMALL);
  }

  @Test
  void leaseNameFollowsTheFounder() {
    String named = SMALL_BYTES.substring(2).replace("00bb", "00bb" + "000000bc");
    Ring ring = SMALL.with(SMALL.identity().upgradedTo(9));
    Ring together = ring.withTogether(true);
    assertThat(HexFormat.of().formatHex(RingCodec.encode(ring))).isEqualTo("05" + named);
    assertThat(HexFormat.of().formatHex(RingCodec.encode(together))).isEqualTo("06" + named);
    assertThat(RingCodec.decode(HexFormat.of().parseHex("05" + named))).isEqualTo(ring);
    assertThat(RingCodec.decode(HexFormat.of().parseHex("06" + named))).isEqualTo(together);
    refused("05" + named.replace("000000bc", "00000000"), "lease name");
    refused("05" + named.replace("000000bc", "80000000"), "lease name");
  }

  @Test
  void identityFollowsTheFounder() {
    String bytes =
        "07" + SMALL_BYTES.substring(2).replace("00bb", "00bb" + "0a" + "0000000000001234" + "03");
    Ring ring =
        SMALL.withTogether(true).with(new ClusterIdentity(new NodeId(0xbb), 10, 0x1234, true));
    assertThat(HexFormat.of().formatHex(RingCodec.encode(ring))).isEqualTo(bytes);
    assertThat(RingCodec.decode(HexFormat.of().parseHex(bytes))).isEqualTo(ring);
    refused(bytes.replace("bb0a", "bb09"), "cluster version");
    refused(bytes.replace("123403", "123408"), "flags");
  }

  @Test
  void firstVersionUsesProposerAsFounder() {
    String first = "01" + SMALL_BYTES.substring(2).replace("00000000000000bb", "");
    Ring ring = RingCodec.decode(HexFormat.of().parseHex(first));
    assertThat(ring.identity().founder()).isEqualTo(ring.proposer());
    assertThat(ring.hasSameSlotsAs(SMALL)).isTrue();
  }

  @Test
  @Tag("heavy")
  void encodedRingsAreReadBack() {
    for (Ring ring :
        List.of(
            ALLOCATOR.create(List.of(Rings.equal(0)), 3),
            ALLOCATOR.create(Rings.nodes(3, Rings::equal), 3),
            ALLOCATOR.create(Rings.nodes(Effort.of(6, 17), Rings::weighted), 2),
            ALLOCATOR.create(Rings.nodes(Effort.of(6, 12), Rings.inCentres(3, 2)), 3))) {
      byte[] bytes = RingCodec.encode(ring);
      Ring back = RingCodec.decode(bytes);
      assertThat(back).isEqualTo(ring);
      assertThat(back.ranges()).isEqualTo(ring.ranges());
    }
  }

  @Test
  void truncatedRingIsRefused() {
    byte[] bytes = RingCodec.encode(FIVE_NODES);
    for (int length = 0; length < bytes.length; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> RingCodec.decode(cut)).isInstanceOf(IllegalArgumentException.class);
    }
    byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
    assertThatThrownBy(() -> RingCodec.decode(longer)).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> RingCodec.decode(new byte[RingCodec.MAX_BYTES + 1]))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void changedBytesAreRingOrRefused() {
    byte[] bytes = RingCodec.encode(FIVE_NODES);
    Random random = new Random(RandomSeed.get(5));
    int refused = 0;
    for (int i = 0; i < Effort.of(300, 3_000); i++) {
      byte[] changed = bytes.clone();
      for (int j = 0; j <= i % 4; j++) {
        changed[random.nextInt(Math.min(150, changed.length))] = (byte) random.nextInt();
      }
      try {
        Ring ring = RingCodec.decode(changed);
        assertThat(RingCodec.decode(RingCodec.encode(ring))).isEqualTo(ring);
      } catch (IllegalArgumentException _) {
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(100);
  }

  @Test
  void refusalNamesReason() {
    refused("02" + SMALL_BYTES.substring(2), "version 2");
    refused(SMALL_BYTES.replace("0000000000000007", "ffffffffffffffff"), "epoch");
    refused(SMALL_BYTES.replace("00000000000000aa", "0000000000000000"), "not 0");
    refused(SMALL_BYTES.replace("bb03", "bb00"), "replicas");
    refused(SMALL_BYTES.replace("bb030003", "bb03ffff"), "names");
    refused(SMALL_BYTES.replace("01730002", "0173ffff"), "nodes");
    refused(SMALL_BYTES.replace("01730002", "01730000"), "nodes");
    refused(SMALL_BYTES.replace("0172", "01ff"), "malformed name");
    refused(SMALL_BYTES.replace("000000000000000b", "000000000000000a"), "order");
    refused(SMALL_BYTES.replace("000400020001", "000000020001"), "weight");
    refused(SMALL_BYTES.replace("000400020001", "000400030001"), "name");
    refused(SMALL_BYTES.replace("170003ffa0", "170003fff0"), "too many slots");
    refused(SMALL_BYTES.replace("170003ffa0", "170003ffa1"), "trailing bytes");
    refused(SMALL_BYTES.replace("170003ffa0", "00010000"), "owns no slot");
    refused(SMALL_BYTES.replace("170003ffa0", "0000000000"), "higher than");
  }

  private static void refused(String hex, String why) {
    assertThatThrownBy(() -> RingCodec.decode(HexFormat.of().parseHex(hex)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(why);
  }

  @Test
  void substitutionsFollowTheFlags() {
    ClusterIdentity before = new ClusterIdentity(new NodeId(0xbb), 11, 0x1234, false);
    Ring ring =
        SMALL.with(before.with(List.of(new Substitution(8, new NodeId(11), new NodeId(12)))));
    String identity = "0b" + "0000000000001234" + "04";
    String substitutions = "01" + "0000000000000008" + "000000000000000b" + "000000000000000c";
    String bytes =
        "07"
            + SMALL_BYTES
                .substring(2)
                .replace("000b0004", "000c0004")
                .replace("00bb", "00bb" + identity + substitutions);

    assertThat(HexFormat.of().formatHex(RingCodec.encode(ring))).isEqualTo(bytes);
    assertThat(RingCodec.decode(HexFormat.of().parseHex(bytes))).isEqualTo(ring);
  }
}
