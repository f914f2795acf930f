package dev.rondo.cluster.request.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.cluster.request.transaction.LeaseholderRequest.LockOwner;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Increment;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Subtotal;
import dev.rondo.storage.version.VectorClock;
import dev.rondo.storage.version.WriteIntent;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The bytes of the requests for leaseholders are fixed: other versions of Rondo read them. */
class LeaseholderCodecTest {
  private static final LockOwner LOCK_OWNER =
      new LockOwner(KeyLocks.Kind.COMMAND, new KeyLocks.Age(1, 2), 3, Level.Named.ALL);
  private static final Key KEY = new Key(5, new byte[] {'k'});
  private static final String HEAD =
      "41 00 0000000000000001 0000000000000002 0000000000000003 03414c4c";
  private static final String OF_KEY = "05 016b";

  private static void assertBytes(LeaseholderRequest request, String body) {
    byte[] bytes = HexFormat.of().parseHex((HEAD + body).replace(" ", ""));
    assertThat(LeaseholderCodec.encode(request)).isEqualTo(bytes);
    assertThat(LeaseholderCodec.encode(LeaseholderCodec.decode(bytes))).isEqualTo(bytes);
    for (int length = 1; length < bytes.length; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> LeaseholderCodec.decode(cut))
          .isInstanceOf(MalformedMessageException.class);
    }
  }

  @Test
  void requests() {

    assertBytes(new LeaseholderRequest.Renew(LOCK_OWNER), "04");
    assertBytes(new LeaseholderRequest.Release(LOCK_OWNER), "05");
    assertBytes(new LeaseholderRequest.AwaitEffects(LOCK_OWNER), "0f");
    assertBytes(
        new LeaseholderRequest.Lock(
            LOCK_OWNER, List.of(new Key(3, new byte[] {'k'})), LeaseholderRequest.LockMode.FURTHER),
        "10 01 03016b 02");
    assertBytes(new LeaseholderRequest.ExpectLocks(LOCK_OWNER, 300), "11 ac02");
    assertBytes(
        new LeaseholderRequest.CheckLock(LOCK_OWNER, KEY, 7), "12" + OF_KEY + "0000000000000007");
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
    String head = "02" + OF_KEY + "01 0000000000000007 08";
    assertBytes(
        write(effects.subList(0, 3), List.of()),
        head + "03 01 02 0176 0000000000000009" + ("03" + ofEdits) + "01");
    assertBytes(
        write(effects.subList(3, 5), List.of()),
        head + "02" + ("04" + ofEdits + "0000000000000009") + "05 0000000000000009 01");
    assertBytes(
        write(effects.subList(0, 1), List.of(new Subtotal(7, 300, 5, BigDecimal.TEN))),
        head + "41 01 01 07 ac02 05 02 3130 01");
  }

  private static LeaseholderRequest write(List<Change.Effect> effects, List<Subtotal> subtotals) {
    UsedKey used = new UsedKey(KEY, VectorClock.EMPTY.advance(7, 8), 9, effects, subtotals);
    return new LeaseholderRequest.Write(LOCK_OWNER, used, true);
  }

  @Test
  void incrementsAndSubtotalsOfCounters() {
    byte[] one = {'1'};
    ElementEdits edits =
        new ElementEdits()
            .put(new byte[] {'a'}, one)
            .put(new byte[] {'b'}, one, new Increment(null, true, true));
    UsedKey used =
        new UsedKey(
            KEY,
            VectorClock.EMPTY,
            9,
            List.of(
                new Change.PutString(new byte[] {'2'}, 9, false, true, Increment.of(one)),
                new Change.Edit(DataType.HASH, edits)),
            List.of(new Subtotal(7, 300, 5, BigDecimal.TEN)));
    assertBytes(
        new LeaseholderRequest.WriteAll(
            LOCK_OWNER, List.of(used), LeaseholderRequest.WriteAll.Basis.NOTHING),
        ("0e 01" + OF_KEY + "00 0000000000000009 42")
            + "c2 0132 0000000000000009 03 0131"
            + "43 05 00 02 0161 0131 00 0162 0131 0d"
            + "01 07 ac02 05 02 3130 00");
  }

  @Test
  void stepsOfACommit() {
    WriteIntent intent = new WriteIntent(6, 7);
    String ofIntent = "0000000000000006 0000000000000007";
    List<UsedKey> used =
        List.of(new UsedKey(KEY, VectorClock.EMPTY.advance(7, 8), 9, List.of(new Change.Delete())));
    String ofUsed = "01" + OF_KEY + "01 0000000000000007 08 0000000000000009 01 01";
    String time = "0000000000000004";

    assertBytes(
        new LeaseholderRequest.Read(
            LOCK_OWNER, List.of(KEY), LeaseholderRequest.LockMode.FURTHER, true, false),
        "06 01" + OF_KEY + "02 01 00");
    assertBytes(
        new LeaseholderRequest.Pages(LOCK_OWNER, KEY, 3, -2),
        "07" + OF_KEY + "03 fffffffffffffffe");
    assertBytes(
        new LeaseholderRequest.SetIntents(LOCK_OWNER, intent, 4, used, true),
        "08" + ofIntent + time + ofUsed + "01");
    assertBytes(new LeaseholderRequest.Validate(LOCK_OWNER, used, true), "09" + ofUsed + "01");
    assertBytes(
        new LeaseholderRequest.Enter(LOCK_OWNER, intent, new byte[] {1}), "0a" + ofIntent + "0101");
    assertBytes(new LeaseholderRequest.Decide(LOCK_OWNER, intent), "0b" + ofIntent);
    assertBytes(
        new LeaseholderRequest.EndIntents(LOCK_OWNER, intent, 4, used),
        "0c" + ofIntent + time + ofUsed);
    assertBytes(new LeaseholderRequest.Forget(LOCK_OWNER, intent), "0d" + ofIntent);
    assertBytes(
        new LeaseholderRequest.WriteAll(
            LOCK_OWNER, used, LeaseholderRequest.WriteAll.Basis.NOTHING),
        "0e" + ofUsed + "00");
  }

  @ParameterizedTest
  @CsvSource({"DONE, 00", "GIVE_WAY, 01", "CONFLICT, 03", "DISK_FULL, 04"})
  void replies(LeaseholderReply.Status status, String code) {
    byte[] bytes = LeaseholderCodec.encode(new LeaseholderReply(status, new byte[] {7}));

    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(code + "0107");
    assertThat(LeaseholderCodec.decodeReply(bytes).status()).isEqualTo(status);
    assertThat(LeaseholderCodec.decodeReply(bytes).bytes()).containsExactly(7);
  }

  @Test
  void effectThatKeepsTheExpiryHasTheHighestBit() {
    FieldWriter out = new FieldWriter();
    LeaseholderCodec.write(new Change.PutString(new byte[] {'v'}, 9, false, true), out);
    byte[] bytes = out.done();
    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo("82" + "0176" + "0000000000000009");
    assertThat(Change.keepsExpiry(LeaseholderCodec.effect(new FieldReader(bytes)))).isTrue();
  }

  @Test
  void requestInARegionHasItsOwnVersionAndNamesTheRegionInItsIntent() {
    List<UsedKey> used =
        List.of(
            new UsedKey(
                KEY,
                VectorClock.EMPTY.advance(7, 8),
                9,
                List.of(new Change.PutString(new byte[] {'v'}, 9, true, false))));
    LeaseholderRequest request =
        new LeaseholderRequest.SetIntents(LOCK_OWNER, new WriteIntent(6, 7, 3), 4, used, true);
    String text =
        "42"
            + HEAD.substring(2)
            + "08 0000000000000006 fffffffffffffff9 03 0000000000000004 01"
            + OF_KEY
            + "01 0000000000000007 08 0000000000000009 01 06 0176 0000000000000009 01";
    byte[] bytes = HexFormat.of().parseHex(text.replace(" ", ""));

    assertThat(LeaseholderCodec.encode(request, true)).isEqualTo(bytes);
    assertThat(LeaseholderCodec.encode(LeaseholderCodec.decode(bytes), true)).isEqualTo(bytes);
  }

  @Test
  void rowsEndWithTheirAgeIfItIsKnown() {
    Map.of(0L, "0100", 300L, "0100ac02")
        .forEach((age, hex) -> {
          Rows rows = new Rows(List.of(), true, false, age);
          byte[] bytes = HexFormat.of().parseHex(hex);
          assertThat(rows.encode(null, null, null)).isEqualTo(bytes);
          assertThat(Rows.decode(bytes, List.of(), null)).isEqualTo(rows);
        });
  }
}
