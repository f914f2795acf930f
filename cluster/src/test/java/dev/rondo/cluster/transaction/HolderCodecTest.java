package dev.rondo.cluster.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.Claims;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.UsedKey;
import dev.rondo.cluster.transaction.HolderRequest.Claimant;
import dev.rondo.cluster.transport.MalformedMessageException;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Mark;
import dev.rondo.storage.version.VectorClock;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The bytes of the requests for holders are fixed: other versions of Rondo read them. */
class HolderCodecTest {
  private static final Claimant CLAIMANT =
      new Claimant(Claims.Kind.COMMAND, new Claims.Age(1, 2), 3, Level.Named.ALL);
  private static final Key KEY = new Key(5, new byte[] {'k'});
  private static final String HEAD =
      "41 00 0000000000000001 0000000000000002 0000000000000003 03414c4c";
  private static final String OF_KEY = "05 016b";

  private static void assertBytes(HolderRequest request, String body) {
    byte[] bytes = HexFormat.of().parseHex((HEAD + body).replace(" ", ""));
    assertThat(HolderCodec.encode(request)).isEqualTo(bytes);
    assertThat(HolderCodec.encode(HolderCodec.decode(bytes))).isEqualTo(bytes);
    for (int length = 1; length < bytes.length; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> HolderCodec.decode(cut))
          .isInstanceOf(MalformedMessageException.class);
    }
  }

  @Test
  void requests() {

    assertBytes(new HolderRequest.Renew(CLAIMANT), "04");
    assertBytes(new HolderRequest.Release(CLAIMANT), "05");
    assertBytes(new HolderRequest.AwaitEffects(CLAIMANT), "0f");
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
        new HolderRequest.Write(CLAIMANT, KEY, VectorClock.EMPTY.advance(7, 8), effects, true),
        "02"
            + OF_KEY
            + "01 0000000000000007 08 05"
            + "01 02 0176 0000000000000009"
            + ("03" + ofEdits)
            + ("04" + ofEdits + "0000000000000009")
            + "05 0000000000000009 01");
  }

  @Test
  void stepsOfACommit() {
    Mark mark = new Mark(6, 7);
    String ofMark = "0000000000000006 0000000000000007";
    List<UsedKey> used =
        List.of(new UsedKey(KEY, VectorClock.EMPTY.advance(7, 8), 9, List.of(new Change.Delete())));
    String ofUsed = "01" + OF_KEY + "01 0000000000000007 08 0000000000000009 01 01";
    String time = "0000000000000004";

    assertBytes(
        new HolderRequest.Read(CLAIMANT, List.of(KEY), HolderRequest.Claiming.FURTHER, true, false),
        "06 01" + OF_KEY + "02 01 00");
    assertBytes(
        new HolderRequest.Pages(CLAIMANT, KEY, 3, -2), "07" + OF_KEY + "03 fffffffffffffffe");
    assertBytes(
        new HolderRequest.SetMarks(CLAIMANT, mark, 4, used, true),
        "08" + ofMark + time + ofUsed + "01");
    assertBytes(new HolderRequest.Validate(CLAIMANT, used, true), "09" + ofUsed + "01");
    assertBytes(new HolderRequest.Enter(CLAIMANT, mark, new byte[] {1}), "0a" + ofMark + "0101");
    assertBytes(new HolderRequest.Decide(CLAIMANT, mark), "0b" + ofMark);
    assertBytes(new HolderRequest.EndMarks(CLAIMANT, mark, 4, used), "0c" + ofMark + time + ofUsed);
    assertBytes(new HolderRequest.Forget(CLAIMANT, mark), "0d" + ofMark);
    assertBytes(new HolderRequest.WriteAll(CLAIMANT, used, false), "0e" + ofUsed + "00");
  }

  @ParameterizedTest
  @CsvSource({"DONE, 00", "GIVE_WAY, 01", "CONFLICT, 03", "DISK_FULL, 04"})
  void replies(HolderReply.Status status, String code) {
    byte[] bytes = HolderCodec.encode(new HolderReply(status, new byte[] {7}));

    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(code + "0107");
    assertThat(HolderCodec.decodeReply(bytes).status()).isEqualTo(status);
    assertThat(HolderCodec.decodeReply(bytes).bytes()).containsExactly(7);
  }

  @Test
  void requestInARegionHasItsOwnVersionAndNamesTheRegionInItsMark() {
    List<UsedKey> used =
        List.of(
            new UsedKey(
                KEY,
                VectorClock.EMPTY.advance(7, 8),
                9,
                List.of(new Change.PutString(new byte[] {'v'}, 9, true))));
    HolderRequest request = new HolderRequest.SetMarks(CLAIMANT, new Mark(6, 7, 3), 4, used, true);
    String text =
        "42"
            + HEAD.substring(2)
            + "08 0000000000000006 fffffffffffffff9 03 0000000000000004 01"
            + OF_KEY
            + "01 0000000000000007 08 0000000000000009 01 06 0176 0000000000000009 01";
    byte[] bytes = HexFormat.of().parseHex(text.replace(" ", ""));

    assertThat(HolderCodec.encode(request, true)).isEqualTo(bytes);
    assertThat(HolderCodec.encode(HolderCodec.decode(bytes), true)).isEqualTo(bytes);
  }

  @Test
  void rowsEndWithTheirAgeIfItIsKnown() {
    Map.of(0L, "0100", 300L, "0100ac02")
        .forEach(
            (age, hex) -> {
              Rows rows = new Rows(List.of(), true, false, age);
              byte[] bytes = HexFormat.of().parseHex(hex);
              assertThat(rows.encode(null, null, null)).isEqualTo(bytes);
              assertThat(Rows.decode(bytes, List.of(), null)).isEqualTo(rows);
            });
  }
}
