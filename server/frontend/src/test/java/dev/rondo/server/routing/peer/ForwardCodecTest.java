package dev.rondo.server.routing.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.BatchLocks;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.resp.RequestLimits;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.keyspace.blocking.WaitTarget;
import dev.rondo.server.keyspace.events.KeyNotification;
import dev.rondo.server.routing.NoLoopForwarder;
import dev.rondo.server.routing.peer.ForwardRequest.Caller;
import dev.rondo.server.session.OwnChange;
import dev.rondo.server.session.SubscriptionKind;
import dev.rondo.server.session.WatchedKeys;
import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.WriteOutcome;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.VectorClock;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bytes of {@code server/FORWARD.md}. */
final class ForwardCodecTest {
  private static final Caller CALLER =
      new Caller(
          5,
          RespVersion.RESP3,
          new Consistency(Level.Named.QUORUM, new Level.Count(2)),
          "bob",
          "[::1]:9",
          "",
          0,
          false);
  private static final byte[][] SET = {Bytes.of("set"), Bytes.of("k"), {}};
  private static final byte[][] GET = {Bytes.of("get"), Bytes.of("k")};
  private static final String CALLER_HEX = "0503" + "0382" + "03626f62" + "075b3a3a315d3a39";
  private static final String SET_HEX = "03" + "03736574" + "016b" + "00";

  private static final ForwardRequest COMMAND = new ForwardRequest.Command(CALLER, SET);
  private static final ForwardRequest TRANSACTION =
      new ForwardRequest.Transaction(CALLER, List.of(SET, GET), watched());

  private static final ForwardRequest PUBLISH =
      new ForwardRequest.Publish(SubscriptionKind.SHARD_CHANNEL, Bytes.of("ch"), new byte[0]);

  private static final ForwardRequest AWAIT =
      new ForwardRequest.Await(
          new WaitTarget(new Key(5, Bytes.of("k")), DataType.SORTED_SET), 7, 1000);

  private static final ForwardRequest EVENTS =
      new ForwardRequest.Events(
          List.of(
              new KeyNotification(new Key(0, Bytes.of("k")), "set", true, false),
              new KeyNotification(new Key(5, Bytes.of("")), "del", true, true)));

  private static final ForwardRequest WATCH = new ForwardRequest.Watch(new NodeId(7));
  private static final ForwardRequest LEASE = new ForwardRequest.LeaseFilter(new NodeId(7));
  private static final ForwardRequest REVOKE = new ForwardRequest.RevokeFilter(new NodeId(7));
  private static final ForwardRequest CHANGED =
      new ForwardRequest.Changed(List.of(Bytes.of("k"), new byte[0]));

  private static final ForwardRequest FOR_USER =
      new ForwardRequest.Command(
          new Caller(
              5,
              RespVersion.RESP3,
              new Consistency(Level.Named.QUORUM, new Level.Count(2)),
              "bob",
              "[::1]:9",
              "al ~a",
              0,
              false),
          SET);

  private static final ForwardRequest SUBSCRIBERS =
      new ForwardRequest.Subscribers(SubscriptionKind.PATTERN, List.of("a*", ""));

  private static WatchedKeys watched() {
    Map<Key, WatchedKeys.State> versions = new LinkedHashMap<>();
    versions.put(new Key(5, Bytes.of("k")), WatchedKeys.Absence.UNDATED);
    versions.put(
        new Key(0, Bytes.of("l")),
        new WatchedKeys.Version(
            VectorClock.of(new long[] {-1, 7}, new long[] {300, 1}), 0x1122, 0x33));
    return WatchedKeys.of(versions);
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  private static ForwardRequest decode(byte[] bytes) {
    return ForwardCodec.decode(bytes, RequestLimits.DEFAULT);
  }

  @Test
  void keyOfACommandIsGuessedWithoutDecodingIt() {
    byte[] command = ForwardCodec.encode(COMMAND);
    Key key = new Key(5, Bytes.of("k"));

    assertThat(ForwardCodec.guessKey(command)).isEqualTo(key);
    assertThat(ForwardCodec.guessKey(ForwardCodec.idempotent(COMMAND, 7))).isEqualTo(key);
    assertThat(ForwardCodec.guessKey(ForwardCodec.encode(PUBLISH))).isNull();
    for (int length = 0; length < command.length - 1; length++) {
      assertThat(ForwardCodec.guessKey(Arrays.copyOf(command, length))).isNull();
    }
  }

  private static void assertGolden(ForwardRequest request, String expected) {
    byte[] bytes = ForwardCodec.encode(request);
    assertThat(hex(bytes)).isEqualTo(expected);
    assertThat(ForwardCodec.encode(decode(bytes))).isEqualTo(bytes);
  }

  @Test
  void goldenScansAndCounts() {
    BitSet slots = BitSet.valueOf(new long[] {0x0201});
    assertGolden(
        new ForwardRequest.ScanReplica(9, Level.Named.QUORUM, 2, 5, 300),
        "0164" + "0000000000000009" + "03" + "02" + "0000000000000005" + "ac02");
    assertGolden(
        new ForwardRequest.CountSlots(9, Level.Named.QUORUM, 2, slots),
        "0165" + "0000000000000009" + "03" + "02" + "020102");

    SlotSizes sizes = new SlotSizes(slots, List.of(0, 300));
    assertThat(hex(sizes.encode())).isEqualTo("01" + "020102" + "00" + "ac02");
    assertThat(SlotSizes.decode(sizes.encode())).isEqualTo(sizes);
    ReplicaChunk chunk = new ReplicaChunk(new ScanChunk(7, List.of()), slots);
    assertThat(hex(chunk.encode())).isEqualTo("01" + "020102" + "0000000000000007" + "00");
    assertThat(ReplicaChunk.decode(2, chunk.encode())).isEqualTo(chunk);
  }

  @Test
  void goldenAbsence() {
    WatchedKeys absent =
        WatchedKeys.of(
            Map.of(new Key(5, Bytes.of("k")), new WatchedKeys.Absence(VectorClock.EMPTY, 0x33)));
    String start = "0102" + CALLER_HEX + "00" + "01" + "05016b";
    assertGolden(
        new ForwardRequest.Transaction(CALLER, List.of(), absent),
        start + "02" + "00" + "0000000000000033");
    assertGolden(new ForwardRequest.Transaction(CALLER, List.of(), absent.undated()), start + "00");
  }

  @Test
  void goldenMessages() {
    List<ForwardRequest.Message> messages =
        List.of(
            new ForwardRequest.Message.Published(
                new ForwardRequest.Publish(SubscriptionKind.CHANNEL, Bytes.of("c"), Bytes.of("m"))),
            new ForwardRequest.Message.Event(
                new KeyNotification(new Key(5, Bytes.of("k")), "del", true, false)));
    String start = "0166" + "0000000000000007" + "0000000000000009" + "ac02";
    assertGolden(
        new ForwardRequest.Messages(new NodeId(7), 9, 300, null, messages),
        start + "00" + "02" + "00" + "000163016d" + "01" + "05010364656c016b");
    assertGolden(
        new ForwardRequest.Messages(
            new NodeId(7), 9, 300, new ForwardRequest.Gap(7, List.of("c")), List.of()),
        start + "01" + "07" + "010163" + "00");
    assertGolden(
        new ForwardRequest.Receivers(SubscriptionKind.SHARD_CHANNEL, Bytes.of("c")),
        "0167" + "01" + "0163");

    byte[] receivers = ForwardReplyCodec.receivers(List.of(0, 300));
    assertThat(hex(receivers)).isEqualTo("01" + "00" + "ac02");
    assertThat(ForwardReplyCodec.decodeReceivers(2, receivers)).containsExactly(0, 300);
  }

  @Test
  void goldenRequests() {
    List<List<byte[][]>> members = List.of(List.<byte[][]>of(SET), List.of(SET, SET));
    assertThat(hex(ForwardCodec.encode(new ForwardRequest.DivisibleBatch(CALLER, members))))
        .isEqualTo("0152" + CALLER_HEX + "02" + "01" + SET_HEX + "02" + SET_HEX + SET_HEX);
    assertThat(hex(ForwardCodec.encode(COMMAND))).isEqualTo("0101" + CALLER_HEX + SET_HEX);
    assertThat(hex(ForwardCodec.encode(new ForwardRequest.ByHash(new byte[] {1, 2}))))
        .isEqualTo("0153" + "020102");
    assertThat(
            hex(
                ForwardCodec.encode(
                    new ForwardRequest.UnderLock(new BatchLocks.Id(3, 4), new byte[] {1, 2}))))
        .isEqualTo("0154" + "0000000000000003" + "0000000000000004" + "020102");
    assertThat(hex(ForwardCodec.encode(TRANSACTION)))
        .isEqualTo(
            "0102"
                + CALLER_HEX
                + "02"
                + SET_HEX
                + "02"
                + "03676574"
                + "016b"
                + "02"
                + "05016b00"
                + "00016c01"
                + "02"
                + "ffffffffffffffff"
                + "ac02"
                + "0000000000000007"
                + "01"
                + "0000000000001122"
                + "0000000000000033");
    assertThat(hex(ForwardCodec.encode(new ForwardRequest.Scan(1, 0x300000004L, 200, 16383))))
        .isEqualTo("010301" + "0000000300000004" + "c801" + "3fff");
    assertThat(hex(ForwardCodec.encode(new ForwardRequest.Count(15)))).isEqualTo("01040f");
    assertThat(
            hex(
                ForwardCodec.encode(
                    new ForwardRequest.LongRead(new ForwardRequest.Command(CALLER, SET)))))
        .isEqualTo("0114" + CALLER_HEX + SET_HEX);
    assertThat(hex(ForwardCodec.encode(new ForwardRequest.NextPart(7))))
        .isEqualTo("0115" + "0000000000000007");
    assertThat(hex(ForwardReplyCodec.part(new ReplyPart(7, Bytes.of("k")))))
        .isEqualTo("01" + "0000000000000007" + "016b");
    assertThat(hex(ForwardCodec.encode(new ForwardRequest.NoLoop(new byte[] {1, 6}))))
        .isEqualTo("0146" + "020106");
    assertThat(
            hex(
                NoLoopForwarder.encode(
                    List.of(new OwnChange(new Key(0, Bytes.of("k")), 7)), Bytes.of("r"))))
        .isEqualTo("01" + "016b" + "0000000000000007" + "0172");
    assertThat(hex(ForwardCodec.encode(PUBLISH))).isEqualTo("010501" + "026368" + "00");
    assertThat(hex(ForwardCodec.encode(new ForwardRequest.Time()))).isEqualTo("0106");
    assertThat(hex(ForwardCodec.encode(new ForwardRequest.AwaitUnpaused()))).isEqualTo("011e");
    assertThat(
            hex(ForwardCodec.encode(new ForwardRequest.Used(List.of(new Key(2, new byte[] {7}))))))
        .isEqualTo("012801020107");
    assertThat(hex(ForwardCodec.encode(AWAIT)))
        .isEqualTo("0108" + "0504" + "016b" + "0000000000000007" + "e807");
    assertThat(hex(ForwardCodec.encode(EVENTS)))
        .isEqualTo("0109" + "02" + "0001" + "03736574" + "016b" + "0503" + "0364656c" + "00");
    assertThat(hex(ForwardCodec.encode(WATCH))).isEqualTo("010b" + "0000000000000007");
    assertThat(hex(ForwardCodec.encode(LEASE))).isEqualTo("0150" + "0000000000000007");
    assertThat(hex(ForwardCodec.encode(REVOKE))).isEqualTo("0151" + "0000000000000007");
    assertThat(hex(ForwardCodec.encode(CHANGED))).isEqualTo("010c" + "02" + "016b" + "00");
    assertThat(hex(ForwardCodec.encode(SUBSCRIBERS))).isEqualTo("010f02" + "02" + "02612a" + "00");
    assertThat(hex(ForwardCodec.encode(new ForwardRequest.PushMetadata(new byte[] {7}))))
        .isEqualTo("0132" + "01" + "07");
    assertThat(hex(ForwardCodec.encode(new ForwardRequest.PullMetadata(new byte[] {7}))))
        .isEqualTo("0133" + "01" + "07");
    assertThat(hex(ForwardCodec.encode(FOR_USER)))
        .isEqualTo("0112" + "05" + "616c207e61" + "01" + CALLER_HEX + SET_HEX);
  }

  @Test
  void goldenReplies() {
    assertThat(hex(ForwardReplyCodec.touched())).isEqualTo("0100");
    assertThat(hex(ForwardReplyCodec.done(Bytes.of("+OK\r\n:1\r\n"), List.of(5L, 4L))))
        .isEqualTo("0101" + "02" + "0504" + "2b4f4b0d0a" + "3a310d0a");
    CommandException refusal = CommandException.refusal("ERR x");
    CommandException unknown = new CommandException("ERR x", WriteOutcome.UNKNOWN);

    assertThat(hex(ForwardReplyCodec.failed(refusal))).isEqualTo("0103" + "05" + "4552522078");
    assertThat(hex(ForwardReplyCodec.failed(unknown))).isEqualTo("0104" + "05" + "4552522078");
    assertThat(hex(ForwardedErrors.encode(Bytes.of("-E\r\n"), WriteOutcome.NOT_APPLIED)))
        .isEqualTo("03" + "2d450d0a");
    assertThat(hex(ForwardedErrors.encode(Bytes.of("-E\r\n"), WriteOutcome.UNKNOWN)))
        .isEqualTo("04" + "2d450d0a");
    assertThat(hex(ForwardReplyCodec.number(258))).isEqualTo("01" + "0000000000000102");
    assertThat(hex(ForwardReplyCodec.chunk(new ScanChunk(0x200000000L, List.of()))))
        .isEqualTo("01" + "0000000200000000" + "00");
    assertThat(hex(ForwardReplyCodec.counts(Map.of("ch", 300L))))
        .isEqualTo("01" + "01" + "026368" + "ac02");
  }

  @Test
  void requestsComeBackAsTheyWere() {
    for (ForwardRequest request :
        List.of(
            COMMAND,
            TRANSACTION,
            new ForwardRequest.Scan(1, 5, 1000, 7),
            PUBLISH,
            AWAIT,
            EVENTS,
            WATCH,
            LEASE,
            REVOKE,
            CHANGED,
            SUBSCRIBERS,
            new ForwardRequest.PushMetadata(new byte[] {7}),
            new ForwardRequest.PullMetadata(new byte[] {7}),
            FOR_USER,
            new ForwardRequest.Time(),
            new ForwardRequest.AwaitUnpaused(),
            new ForwardRequest.Used(List.of(new Key(2, new byte[] {7}))),
            new ForwardRequest.Count(3))) {
      byte[] bytes = ForwardCodec.encode(request);
      assertThat(ForwardCodec.encode(decode(bytes))).isEqualTo(bytes);
    }
    assertThat(((ForwardRequest.Command) decode(ForwardCodec.encode(COMMAND))).caller())
        .isEqualTo(CALLER);
  }

  @Test
  void retriedRequestSaysSinceWhen() {
    byte[] bytes = ForwardCodec.retried(FOR_USER, 0x1234);
    assertThat(hex(bytes)).startsWith("0113" + "0000000000001234" + "12");
    Caller caller = ((ForwardRequest.Command) decode(bytes)).caller();
    assertThat(caller.since()).isEqualTo(0x1234);
    assertThat(caller.isRetry()).isTrue();
    assertThat(caller.user()).isEqualTo("al ~a");
  }

  @Test
  void firstAttemptSaysSinceWhen() {
    byte[] bytes = ForwardCodec.idempotent(FOR_USER, 0x1234);
    assertThat(hex(bytes)).startsWith("0147" + "0000000000001234" + "12");
    Caller caller = ((ForwardRequest.Command) decode(bytes)).caller();
    assertThat(caller.since()).isEqualTo(0x1234);
    assertThat(caller.isRetry()).isFalse();
  }

  @Test
  void allLevelsTravel() {
    for (Level.Named level : Level.Named.values()) {
      Caller caller =
          new Caller(
              0,
              RespVersion.RESP2,
              new Consistency(level, new Level.Count(99)),
              "",
              "",
              "",
              0,
              false);
      byte[] bytes = ForwardCodec.encode(new ForwardRequest.Command(caller, GET));
      assertThat(((ForwardRequest.Command) decode(bytes)).caller()).isEqualTo(caller);
    }
  }

  @Test
  void chunksComeBackAsTheyWere() {
    Entry entry =
        new Entry(
            DataType.STRING, RowVersion.EMPTY.increment(3), 1_700_000_000_000L, 9, Elements.NONE);
    ScanChunk chunk =
        new ScanChunk(7, List.of(new ScanChunk.Row(new Key(2, Bytes.of("k")), entry)));
    ScanChunk back = ForwardReplyCodec.decodeChunk(2, ForwardReplyCodec.chunk(chunk));
    assertThat(back).isEqualTo(chunk);
  }

  @Test
  void countsComeBackAsTheyWere() {
    Map<String, Long> counts = Map.of("", 1L, "\u00ff", 2L);
    assertThat(ForwardReplyCodec.decodeCounts(ForwardReplyCodec.counts(counts))).isEqualTo(counts);
  }

  @Test
  void repliesOfATransactionComeBackAsTheyWere() {
    byte[] bytes = ForwardReplyCodec.done(Bytes.of("+OK\r\n:1\r\n"), List.of(5L, 4L));
    TransactionReply.Done done = (TransactionReply.Done) ForwardReplyCodec.decodeTransaction(bytes);
    assertThat(done.replies()).containsExactly(Bytes.of("+OK\r\n"), Bytes.of(":1\r\n"));
    byte[] failed = ForwardReplyCodec.failed(CommandException.refusal("ERR x"));
    assertThat(((TransactionReply.Failed) ForwardReplyCodec.decodeTransaction(failed)).error())
        .hasMessage("ERR x");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "01",
        "02040f",
        "01050f",
        "010502" + "0161" + "00", // a pattern that is published to
        "010f03" + "00", // no such kind of subscription
        "01040f00",
        "0103010000000300000004c8014000",
        "010301000000030000000490cf014000",
        "0101050403820362" + "6f62" + "00" + "0100",
        "010105030a82" + "0000" + "0101" + "6b",
        "010105030380" + "0000" + "0101" + "6b",
        "0101050303e4" + "0000" + "0101" + "6b",
        "0101050303820000" + "00",
        "0101050303820000" + "ffffffff0f",
        "0101050303820000" + "01ffffffffffffffffff01",
        "0101050303820000" + "01ffffffffffffffffffff01",
        "0101050303820000" + "018000",
        "0102050303820000"
            + "00"
            + "0105016b01"
            + "01"
            + "0000000000000007"
            + "00"
            + "00000000000000000000000000000000",
        "0102050303820000" + "00" + "0105016b02"
      })
  void malformedBytesAreRefused(String hex) {
    assertThatThrownBy(() -> decode(HexFormat.of().parseHex(hex)))
        .isInstanceOf(MalformedMessageException.class);
  }

  @Test
  void limitsOfClientsHold() {
    byte[] bytes = ForwardCodec.encode(COMMAND);
    RequestLimits limits = new RequestLimits(3, 3, 4);
    assertThat(ForwardCodec.decode(bytes, limits)).isNotNull();
    for (RequestLimits tighter :
        List.of(
            new RequestLimits(limits.maxBulkBytes(), 2, limits.maxRequestBytes()),
            limits.withMaxBulkBytes(2),
            limits.withMaxRequestBytes(3))) {
      assertThatThrownBy(() -> ForwardCodec.decode(bytes, tighter))
          .isInstanceOf(MalformedMessageException.class);
    }
  }

  @Test
  void brokenBytesGiveAnExceptionOfTheirOwnOrARequest() {
    Random random = new Random(RandomSeed.get());
    byte[] whole = ForwardCodec.encode(TRANSACTION);
    for (int length = 0; length < whole.length; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> decode(cut)).isInstanceOf(MalformedMessageException.class);
    }
    for (int i = 0; i < Effort.of(3_000, 20_000); i++) {
      byte[] broken = whole.clone();
      for (int n = random.nextInt(4); n >= 0; n--) {
        broken[random.nextInt(broken.length)] = (byte) random.nextInt();
      }
      survives(() -> decode(broken));
      survives(() -> ForwardReplyCodec.decodeTransaction(broken));
      survives(() -> ForwardReplyCodec.decodeChunk(0, broken));
      survives(() -> ForwardReplyCodec.decodeCounts(broken));
    }
  }

  private static void survives(Runnable decode) {
    try {
      decode.run();
    } catch (MalformedMessageException expected) {
      assertThat(expected).hasMessageMatching("(?s).+");
    }
  }
}
