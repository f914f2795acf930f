package dev.rondo.storage.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.version.CausalHistory.Branch;
import dev.rondo.storage.version.CausalHistory.Gap;
import dev.rondo.storage.version.CausalHistory.Yielding;
import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes of versions, which are stored in rows and sent to other nodes. */
final class VersionCodecTest {
  private static final long EAST = LeaseActors.ofRegion(1);
  private static final long WEST = LeaseActors.ofRegion(2);
  private static final RowVersion BOTH = RowVersion.EMPTY.advance(EAST, 20).advance(WEST, 30);
  private static final String WITH_HISTORY =
      "03 7ffffff800000003 01 7ffffff800000008 14 7ffffff800000010 1e";

  private static VectorClock clock(long actor, long counter) {
    return VectorClock.EMPTY.advance(actor, counter);
  }

  private static void assertBytes(RowVersion version, String hex) {
    ByteCursor bytes = ByteCursor.allocate(VersionCodec.sizeOf(version));
    VersionCodec.encode(version, bytes);
    assertThat(HexFormat.of().formatHex(bytes.array())).isEqualTo(hex.replace(" ", ""));
    RowVersion decoded = decode(hex);
    assertThat(decoded).isEqualTo(version);
    assertThat(decoded.with(decoded.undo())).as("packed again from its fields").isEqualTo(version);
  }

  private static RowVersion decode(String hex) {
    return VersionCodec.decode(ByteCursor.wrap(HexFormat.of().parseHex(hex.replace(" ", ""))));
  }

  @Test
  void notesAreCountersUnderReservedIds() {
    RowVersion version =
        Format10Notes.versionOf(VectorClock.EMPTY.advance(7, 9).advance(0x7ffffffc00000007L, 9))
            .withIntent(
                EAST, 20, new WriteIntent(19, 3), region -> region == LeaseActors.regionOf(EAST))
            .with(UndoNotes.NONE.removed(new byte[] {'f'}).replaced())
            .with(
                Format10Notes.withFirmWrite(
                    new GenerationNotes(null, 4, 5, VectorClock.EMPTY), 7, 9));
    assertBytes(
        version,
        "0b"
            + " 0000000000000007 09"
            + " 7ffffff800000007 04"
            + " 7ffffff800000008 14"
            + " 7ffffff800000009 01"
            + " 7ffffff80000000d 13"
            + " 7ffffff80000000e 03"
            + " 7ffffff80000000f 05"
            + " 7ffffff97fcaca07 0a"
            + " 7ffffffc00000007 09"
            + " 7ffffffc0000000f 01"
            + " 7ffffffd5b2441f7 01");
  }

  @Test
  void historyFollowsTheCounters() {
    assertBytes(
        BOTH.with(GenerationNotes.NONE.with(CausalHistory.of(clock(EAST, 20)))),
        WITH_HISTORY + "01 01 0200");
    CausalHistory full =
        new CausalHistory(
            clock(EAST, 18),
            clock(WEST, 3),
            clock(WEST, 4),
            clock(7, 5),
            List.of(new Yielding(WEST, 29, clock(EAST, 18))),
            List.of(new Branch(EAST, 20, clock(EAST, 18), clock(WEST, 29), 100, 19)),
            List.of(new Gap(WEST, 25, 4)),
            List.of(),
            true);
    assertBytes(
        BOTH.with(GenerationNotes.NONE.with(full)),
        WITH_HISTORY
            + "ff01 01 0202 01 031b 01 031a 01 000705"
            + " 01 0301 01 0202"
            + " 01 0305 15"
            + " 01 0200 01 0202 01 0301 64 13");
  }

  @Test
  void resetsOfCountersFollowTheHistory() {
    Reset reset = new Reset(EAST, 20, new Subtotal(7, 300, 5, new BigDecimal("-1.50")));
    assertBytes(
        BOTH.with(
            GenerationNotes.NONE.with(
                CausalHistory.of(clock(EAST, 20)).withResets(List.of(reset)))),
        WITH_HISTORY + "8102 01 0200 01 0200 07 ac02 05 04 2d312e35");
  }

  @Test
  void malformedHistoryIsCorrupt() {
    for (String history :
        List.of(
            "8004",
            "8002 01 0200 010203 0178",
            "01 01 0400",
            "01 01 0214",
            "01 02 0300 0200",
            "01 7f 0200")) {
      assertThatThrownBy(() -> decode(WITH_HISTORY + history))
          .as(history)
          .isInstanceOf(StoreException.class);
    }
  }
}
