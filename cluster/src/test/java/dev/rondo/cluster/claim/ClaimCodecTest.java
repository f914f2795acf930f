package dev.rondo.cluster.claim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.claim.ClaimRequest.Claimant;
import dev.rondo.cluster.coordinator.TestPeers;
import dev.rondo.cluster.forward.MalformedForwardException;
import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.Claims;
import dev.rondo.cluster.keyspace.Insertion;
import dev.rondo.cluster.keyspace.KeyEvent;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes of claims are fixed: other versions of Rondo read them. */
class ClaimCodecTest {
  private static final Claimant CLAIMANT =
      new Claimant(Claims.Kind.COMMAND, new Claims.Age(1, 2), 3, Level.Named.ALL);
  private static final Key KEY = new Key(5, new byte[] {'k'});
  private static final String HEAD =
      "41 00 0000000000000001 0000000000000002 0000000000000003 03414c4c";
  private static final String OF_KEY = "05 016b";

  private static void assertBytes(ClaimRequest request, String body) {
    byte[] bytes = HexFormat.of().parseHex((HEAD + body).replace(" ", ""));
    assertThat(ClaimCodec.encode(request)).isEqualTo(bytes);
    assertThat(ClaimCodec.encode(ClaimCodec.decode(bytes))).isEqualTo(bytes);
    for (int length = 1; length < bytes.length; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> ClaimCodec.decode(cut))
          .isInstanceOf(MalformedForwardException.class);
    }
  }

  @Test
  void requests() {
    assertBytes(new ClaimRequest.Acquire(CLAIMANT, KEY, true), "01" + OF_KEY + "01");
    Insertion push =
        new Insertion(
            Insertion.Place.LIST_TAIL, new byte[] {'v'}, new KeyEvent(KeyEvent.Kind.LIST, "rpush"));
    assertBytes(
        new ClaimRequest.Insert(CLAIMANT, KEY, push), "03" + OF_KEY + "01 0176 057270757368");
    assertBytes(new ClaimRequest.Renew(CLAIMANT), "04");
    assertBytes(new ClaimRequest.Release(CLAIMANT), "05");
  }

  @Test
  void writeWithEachEffect() {
    ElementEdits edits =
        new ElementEdits().remove(new byte[] {'a'}).put(new byte[] {'b'}, new byte[] {'v'});
    String ofEdits = "%02x 01 0161 01 0162 0176".formatted(DataType.HASH.code());
    List<Change.Effect> effects =
        List.of(
            new Change.Delete(),
            new Change.PutString(new byte[] {'v'}, 9),
            new Change.Edit(DataType.HASH, edits),
            new Change.PutCollection(DataType.HASH, edits, 9),
            new Change.Expire(9));
    assertBytes(
        new ClaimRequest.Write(CLAIMANT, KEY, VectorClock.EMPTY.advance(7, 8), effects, true),
        "02"
            + OF_KEY
            + "01 0000000000000007 08 05"
            + "01 02 0176 0000000000000009"
            + ("03" + ofEdits)
            + ("04" + ofEdits + "0000000000000009")
            + "05 0000000000000009 01");
  }

  @Test
  void replies() {
    ClaimReply refusal = new ClaimReply(ClaimReply.Status.GIVE_WAY, null);
    assertThat(HexFormat.of().formatHex(ClaimCodec.encode(refusal))).isEqualTo("0100");
    assertThat(ClaimCodec.decodeReply(ClaimCodec.encode(refusal))).isEqualTo(refusal);
    Entry stored = TestPeers.written(1, 10, "value");
    byte[] granted = ClaimCodec.encode(new ClaimReply(ClaimReply.Status.DONE, stored));
    assertThat(Entry.clockOf(ClaimCodec.decodeReply(granted).stored())).isEqualTo(stored.clock());
  }
}
