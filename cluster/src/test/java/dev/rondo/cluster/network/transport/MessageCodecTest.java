package dev.rondo.cluster.network.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.ClockMessages.Clock;
import dev.rondo.cluster.network.transport.ClockMessages.ClockReply;
import dev.rondo.cluster.network.transport.ForwardMessages.ForwardBatch;
import dev.rondo.cluster.network.transport.ForwardMessages.ForwardBatchReply;
import dev.rondo.cluster.network.transport.ForwardMessages.ForwardReply;
import dev.rondo.cluster.network.transport.LeaseMessages.LeaseReply;
import dev.rondo.cluster.network.transport.LeaseMessages.LeaseRequest;
import dev.rondo.cluster.network.transport.Message.Gossip;
import dev.rondo.cluster.network.transport.Message.ReadKind;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.ReadMessages.Read;
import dev.rondo.cluster.network.transport.ReadMessages.ReadReply;
import dev.rondo.cluster.network.transport.RepairMessages.Hashes;
import dev.rondo.cluster.network.transport.RepairMessages.HashesReply;
import dev.rondo.cluster.network.transport.RepairMessages.Promise;
import dev.rondo.cluster.network.transport.RepairMessages.PurgeRow;
import dev.rondo.cluster.network.transport.RepairMessages.RepairRow;
import dev.rondo.cluster.network.transport.RepairMessages.Settle;
import dev.rondo.cluster.network.transport.RepairMessages.Versions;
import dev.rondo.cluster.network.transport.RepairMessages.VersionsReply;
import dev.rondo.cluster.network.transport.RingMessages.FetchRows;
import dev.rondo.cluster.network.transport.RingMessages.FetchRowsReply;
import dev.rondo.cluster.network.transport.RingMessages.TopologyReply;
import dev.rondo.cluster.network.transport.RingMessages.TopologyUpdate;
import dev.rondo.cluster.network.transport.WriteMessages.HintsDelivered;
import dev.rondo.cluster.network.transport.WriteMessages.Write;
import dev.rondo.cluster.network.transport.WriteMessages.WriteReply;
import dev.rondo.cluster.simulation.Frames;
import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.key.Key;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.support.ReflectionSupport;

final class MessageCodecTest {
  /** A message and its bytes, head / tail, in hexadecimal digits. */
  record Golden(Message message, String bytes) {}

  static List<Golden> golden() {
    Key key = new Key(2, ascii("k1"));
    ForwardBatch commands =
        new ForwardBatch(1, 3, 1000, List.of(ascii("ab"), ascii(""), ascii("c")));
    ForwardBatchReply replies =
        new ForwardBatchReply(
            1,
            List.of(
                new ForwardReply(2, Status.OK, ascii("r")),
                new ForwardReply(0, Status.NOT_READY, ascii("no"))));
    return List.of(
        new Golden(new Gossip(ascii("abc")), "0101/616263"),
        new Golden(new Read(300, 7, key, ReadKind.FULL), "0102ac020700026b31/"),
        new Golden(new Read(1, 0, key, ReadKind.VERSION), "0102010001026b31/"),
        new Golden(new ReadReply(5, Status.OK, ascii("row")), "0103050001/726f77"),
        new Golden(new ReadReply(5, Status.OK, ascii("")), "0103050001/"),
        new Golden(new ReadReply(5, Status.OVERLOADED, null), "0103050200/"),
        new Golden(
            new Write(-1, 9, key, ascii("row"), null), "0104ffffffffffffffffff010900026b31/726f77"),
        new Golden(new Write(1, 9, key, ascii("r"), new NodeId(130)), "010401098201026b31/72"),
        new Golden(new ReadMessages.ReadRanges(1, 9, key, ascii("r")), "011c0109026b31/72"),
        new Golden(new ReadMessages.RangesReply(1, Status.OK, 9, ascii("r")), "011d010009/72"),
        new Golden(new Read(1, 9, key, ReadKind.FULL_OR_OFFER), "0102010902026b31/"),
        new Golden(new ReadMessages.ReadChanges(1, 9, key, ascii("v")), "010f0109026b31/76"),
        new Golden(new ReadMessages.ReadRest(1, 9, key, ascii("d")), "01620109026b31/64"),
        new Golden(
            new Write(1, 9, key, ascii("r"), null, Write.WITHOUT_LEASE), "010b01090000026b31/72"),
        new Golden(new Write(1, 9, key, ascii("r"), null, 300), "010b010900ac02026b31/72"),
        new Golden(new LeaseRequest(1, 2, 300, 5, ascii("s"), ascii("")), "010c0102ac0205/73"),
        new Golden(
            new LeaseRequest(1, 2, 300, 5, ascii("s"), ascii("tt")), "010c0102ac020501/737474"),
        new Golden(new ReadReply(5, Status.OK, ascii("row"), 300), "0103050005ac02/726f77"),
        new Golden(
            new ReadMessages.ReadConfirmed(1, 9, key, ReadKind.VERSION), "0128010901026b31/"),
        new Golden(new LeaseReply(1, 300, 4, ascii("s")), "010d01ac0204/73"),
        new Golden(new LeaseMessages.LeaseRenewal(1, 2, 300, 5, 4), "01680102ac020504/"),
        new Golden(new LeaseMessages.LeasesRenewed(1, 300), "016901ac02/"),
        new Golden(new LeaseMessages.AskOpenWrites(1, 300), "012901ac02/"),
        new Golden(new LeaseMessages.OpenWrites(1, ascii("s")), "012a01/73"),
        new Golden(new WriteMessages.CloseRecords(1, 300), "012b01ac02/"),
        new Golden(new WriteReply(1, Status.IN_DOUBT), "0105010c/"),
        new Golden(new WriteMessages.Batch(1, 300, 2, ascii("r")), "011001ac0202/72"),
        new Golden(new WriteMessages.BatchReply(1, ascii("x")), "011101/78"),
        new Golden(new WriteReply(1, Status.SUPERSEDED), "01050107/"),
        new Golden(new WriteReply(1, Status.OK_LEASED), "01050108/"),
        new Golden(new WriteReply(1, Status.OK_LEASEHOLDER), "01050109/"),
        new Golden(new WriteReply(128, Status.NOT_MINE), "0105800101/"),
        new Golden(new WriteReply(1, Status.NOT_READY), "01050103/"),
        new Golden(new ForwardReply(1, Status.FAILED, ascii("")), "01070104/"),
        new Golden(new ForwardMessages.ForwardRenewal(1, 2), "01320102/"),
        new Golden(new ForwardMessages.ForwardRenewalReply(1, 3), "01330103/"),
        new Golden(commands, "01120103e80703020001/616263"),
        new Golden(replies, "01130102020001000302/726e6f"),
        new Golden(
            new RelayMessages.Relay(
                1, new NodeId(2), new NodeId(3), ConnectionClass.DATA, 4, 5, commands),
            "0150010203000405" + "120103e80703020001/616263"),
        new Golden(
            new RelayMessages.RelayReply(1, new NodeId(3), Status.OK, replies),
            "0151010300" + "130102020001000302/726e6f"),
        new Golden(new HintsDelivered(6), "010806/"),
        new Golden(new RecoveryMessages.RollbackCounter(1, 300), "013c01ac02/"),
        new Golden(
            new RecoveryMessages.RollbackCounterReply(1, 2, true, false, 3, List.of(0L, 4L)),
            "013d0102010003020004/"),
        new Golden(
            new RecoveryMessages.Recover(new Read(1, 9, key, ReadKind.FULL_OR_OFFER)),
            "013e01" + "02010902026b31/"),
        new Golden(
            new RegionMessages.InRegion(new Read(1, 9, key, ReadKind.FULL_OR_OFFER)),
            "015a01" + "02010902026b31/"),
        new Golden(
            new RegionMessages.Import(new WriteMessages.Batch(1, 9, 1, new byte[] {7})),
            "015b01" + "10010901/07"),
        new Golden(
            new RegionMessages.AskReport(1, List.of(new RegionMessages.Doubt(2, new NodeId(3)))),
            "015e01010203/"),
        new Golden(
            new RegionMessages.Report(
                1,
                10,
                new RegionMessages.StreamState(2, true, 3),
                new RegionMessages.StreamState(4, false, 5),
                false,
                true,
                true,
                List.of(new RegionMessages.Lag(6, 7)),
                List.of(new RegionMessages.Evidence(8, -1, 9))),
            "015f010a" + "020103" + "040005" + "000101" + "010607" + "01080009/"),
        new Golden(
            new RegionMessages.CompareSlots(1, 2, 3, List.of(new NodeId(4)), new byte[] {5}),
            "01600102030104/05"),
        new Golden(new RegionMessages.ComparedSlots(1, new byte[] {5}), "016101/05"),
        new Golden(
            new RelayMessages.Relay(
                1,
                new NodeId(2),
                new NodeId(3),
                ConnectionClass.BULK,
                4,
                300,
                new HintsDelivered(6)),
            "01500102030204ac020806/"),
        new Golden(
            new RelayMessages.Relay(
                1,
                new NodeId(2),
                new NodeId(3),
                ConnectionClass.DATA,
                4,
                5,
                new Write(7, 9, key, ascii("r"), null)),
            "015001020300040504070900026b31/72"),
        new Golden(
            new RelayMessages.RelayReply(
                1, new NodeId(3), Status.OK, new ReadReply(5, Status.OK, ascii("r"))),
            "015101030003050001/72"),
        new Golden(
            new RelayMessages.RelayReply(1, new NodeId(3), Status.NOT_READY, null), "0151010303/"),
        new Golden(new Clock(300), "0109ac02/"),
        new Golden(new ClockReply(1, 300, 5, true, 9), "010a01ac02050109/"),
        new Golden(
            new ClockReply(1, 0, 0, false, 1L << 58), "010a01000000" + "808080808080808004/"),
        new Golden(new TopologyUpdate(5, ascii("t")), "011e05/74"),
        new Golden(new RingMessages.HandOver(5, new Key(2, ascii("k"))), "012505026b/"),
        new Golden(new TopologyReply(5, 7, true), "011f050701/"),
        new Golden(new TopologyReply(5, 7, false), "011f050700/"),
        new Golden(
            new FetchRows(1, 9, ReadKind.VERSION, 0, 16383, 4, 1024), "012001090100ff7f048008/"),
        new Golden(
            new RingMessages.FetchUnloggedRows(
                new FetchRows(1, 9, ReadKind.FULL_OR_OFFER, 0, 3, 4, 5)),
            "012401090200030405/"),
        new Golden(new FetchRowsReply(1, Status.OK, 300, ascii("r")), "01210100ac02/72"),
        new Golden(new RingMessages.FetchBodies(1, 300, new byte[] {5}), "012201ac02/05"),
        new Golden(
            new RingMessages.FetchBodiesReply(1, Status.OK, 300, 7, 8, ascii("r")),
            "01230100ac020708/72"),
        new Golden(new Hashes(1, 9, false, 3, 300), "011401090003ac02/"),
        new Golden(new Hashes(1, 9, true, 3, 3), "011401090103" + "03/"),
        new Golden(new HashesReply(1, Status.OK, ascii("hash")), "01150100/68617368"),
        new Golden(new Versions(1, 9, 300, 63, 130), "01160109ac023f8201/"),
        new Golden(new VersionsReply(1, Status.OK, 130, 7, ascii("r")), "01170100820107/72"),
        new Golden(new Promise(1, 130), "0118018201/"),
        new Golden(new FlushMessages.DrainForFlush(1, 300), "014b01ac02/"),
        new Golden(new UndoMessages.Undo(1, new byte[] {1, 0}), "014c01/0100"),
        new Golden(new UndoMessages.UndoReply(1, Status.FAILED, new byte[] {7}), "014d0104/07"),
        new Golden(new FlushMessages.HoldForFlush(1, 300), "014601ac02/"),
        new Golden(new FlushMessages.ApplyFlush(1, 300, 7, List.of(0, 5)), "014701ac0207020005/"),
        new Golden(new FlushMessages.EndFlush(1, 300), "014801ac02/"),
        new Golden(new FlushMessages.AskFlushState(1), "014901/"),
        new Golden(
            new FlushMessages.FlushState(1, true, 6, 7, List.of(0L, 300L)),
            "014a010106070200ac02/"),
        new Golden(new Settle(1, 9, 130, ascii("ab")), "011901098201/6162"),
        new Golden(new RepairRow(1, 9, 130, key, ascii("r")), "011a01098201026b31/72"),
        new Golden(new PurgeRow(1, 9, 130, key), "011b01098201026b31/"));
  }

  @ParameterizedTest
  @MethodSource("golden")
  void bytesAreFixed(Golden golden) {
    assertThat(hex(golden.message())).isEqualTo(golden.bytes());
    assertSame(read(golden.bytes()), golden.message());
  }

  @Test
  void everyMessageHasGoldenBytes() {
    Set<Class<?>> tested =
        golden().stream().map(golden -> golden.message().getClass()).collect(Collectors.toSet());
    assertThat(tested).isEqualTo(recordsOf(Message.class).collect(Collectors.toSet()));
  }

  private static Stream<Class<?>> recordsOf(Class<?> type) {
    return type.isRecord()
        ? Stream.of(type)
        : Arrays.stream(type.getPermittedSubclasses()).flatMap(MessageCodecTest::recordsOf);
  }

  @Test
  void theNumbersOfConstantsAreFixed() {
    assertThat(Arrays.toString(Status.values()))
        .isEqualTo(
            "[OK, NOT_MINE, OVERLOADED, NOT_READY, FAILED, NEEDS_ENTRY, UNREADABLE, SUPERSEDED,"
                + " OK_LEASED, OK_LEASEHOLDER, TOO_LONG, SLOW, IN_DOUBT]");
    assertThat(Arrays.toString(Message.ReadKind.values()))
        .isEqualTo("[FULL, VERSION, FULL_OR_OFFER]");
    assertThat(Arrays.toString(ConnectionClass.values())).isEqualTo("[DATA, GOSSIP, BULK]");
  }

  @Test
  void numbersHaveOneEncoding() {
    String clock = "0109";
    String nine = "ff".repeat(9);
    assertThat(read(HexFormat.of().parseHex(clock + nine + "01"), new byte[0]))
        .isEqualTo(new ClockMessages.Clock(-1));
    for (String id : List.of("8000", nine + "00", nine + "02", nine + "03", nine + "8101", "80")) {
      byte[] head = HexFormat.of().parseHex(clock + id);
      assertThatThrownBy(() -> read(head, new byte[0]))
          .as(id)
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void messagesAreReadBack() {
    Random random = new Random(RandomSeed.get(20240607));
    for (int i = 0; i < Effort.of(1_000, 20_000); i++) {
      Message message = randomMessage(random);
      Frame frame = MessageCodec.frame(message);
      assertSame(read(frame.head(), Frames.tailOf(frame)), message);
    }
  }

  @Test
  void tailIsNotCopied() {
    byte[] row = ascii("row");
    Frame frame = MessageCodec.frame(new ReadReply(1, Status.OK, row));
    assertThat(frame.tail()).singleElement().isSameAs(row);
    ReadReply read = (ReadReply) read(frame.head(), row);
    assertThat(read.row()).isSameAs(row);
  }

  /** Whatever comes, it is a message or it is refused; nothing else is thrown. */
  @Test
  void malformedBytesAreRefused() {
    Random random = new Random(RandomSeed.get(7));
    int refused = 0;
    for (int i = 0; i < Effort.of(4_000, 50_000); i++) {
      Frame frame = MessageCodec.frame(randomMessage(random));
      byte[] head = spoil(frame.head(), random);
      byte[] tail = random.nextBoolean() ? Frames.tailOf(frame) : bytes(random, 4);
      try {
        read(head, tail);
      } catch (IllegalArgumentException _) {
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(Effort.of(800, 10_000));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/", // nothing
        "01/", // no type
        "0201/", // another version
        "0100/", // no such type
        "010e/", // nor this
        "010a01808080808080020000" + "00/", // a time after all times
        "011c01/", // nor this
        "0114010902" + "0303/", // neither roots nor leaves
        "01140109010304/", // the leaves of two slots
        "01140109000403/", // slots that do not ascend
        "0114010900808001808001/", // slots that do not exist
        "01160109004000/", // a leaf that does not exist
        "0105/", // no number
        "0105ff/", // half a number
        "01058000/", // a number with a needless byte
        "0105ffffffffffffffffff02/", // a number of more than 64 bits
        "0105010d/", // no such status
        "0105010000/", // a byte too many
        "01050100/00", // a tail where none belongs
        "0102010003026b/", // no such kind
        "0102010000/", // no database
        "0150010203000405050100/", // a reply relayed as a request
        "01510103000901/", // a request relayed as a reply
        "0151010300510103" + "00/", // relayed twice
        "0150010203030405" + "0901/", // no such class of connections
        "0103010002/", // neither found nor not
        "0103010000/61", // not found, and yet a row
        "0112010380808080080100/", // a timeout of 2^31
        "0106010203e807/63", // an unused type
        "010e01ac0204/72", // the other one
        "011201030500/", // a batch without commands
        "01120103050201/61", // fewer lengths than commands
        "01120103050102/61", // a command that is longer than the tail
        "01120103050101/6162", // a tail that is longer than the commands
        "01130100/", // a batch without replies
        "01130101" + "8080808008" + "0000/", // an index of 2^31
      })
  void malformedMessagesAreRefused(String bytes) {
    assertThatThrownBy(() -> read(bytes)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void negativeTimeoutIsRefused() {
    assertThatThrownBy(() ->
            MessageCodec.frame(new ForwardMessages.ForwardBatch(1, 1, -1, List.of(ascii("")))))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static byte[] spoil(byte[] head, Random random) {
    return switch (random.nextInt(3)) {
      case 0 -> Arrays.copyOf(head, random.nextInt(head.length));
      case 1 -> {
        head[random.nextInt(head.length)] = (byte) random.nextInt();
        yield head;
      }
      default -> bytes(random, 40);
    };
  }

  private static Message randomMessage(Random random) {
    long id = number(random);
    long epoch = number(random);
    Key key = new Key(random.nextInt(256), bytes(random, 50));
    Status status = anyOf(Status.values(), random);
    byte[] tail = bytes(random, 300);
    return switch (random.nextInt(22)) {
      case 20 ->
          new ForwardBatch(
              id,
              random.nextLong(),
              random.nextInt(Integer.MAX_VALUE),
              several(random, () -> bytes(random, 200)));
      case 21 -> new ForwardBatchReply(id, several(random, () -> randomReply(random)));
      case 18 ->
          new LeaseRequest(
              id, number(random), number(random), number(random), tail, bytes(random, 3));
      case 19 -> new LeaseReply(id, number(random), number(random), tail);
      case 16 -> new Clock(id);
      case 17 ->
          new ClockReply(
              id,
              random.nextLong(1L << 43),
              random.nextLong(1L << 43),
              random.nextBoolean(),
              random.nextLong(1L << 59));
      case 8 -> new Hashes(id, epoch, false, 0, random.nextInt(16384));
      case 9 -> new HashesReply(id, status, tail);
      case 10 -> new Versions(id, epoch, random.nextInt(16384), random.nextInt(64), number(random));
      case 11 -> new VersionsReply(id, status, number(random), number(random), tail);
      case 12 -> new Promise(id, number(random));
      case 13 -> new Settle(id, epoch, number(random), tail);
      case 14 -> new RepairRow(id, epoch, number(random), key, tail);
      case 15 -> new PurgeRow(id, epoch, number(random), key);
      case 0 -> new Gossip(tail);
      case 1 -> new Read(id, epoch, key, anyOf(ReadKind.values(), random));
      case 2 -> new ReadReply(id, status, random.nextBoolean() ? tail : null);
      case 3 ->
          new Write(
              id,
              epoch,
              key,
              tail,
              random.nextBoolean() ? new NodeId(random.nextLong()) : null,
              number(random));
      case 4 -> new WriteReply(id, status);
      case 5 ->
          new ForwardMessages.ForwardBatch(
              id, random.nextLong(), random.nextInt(Integer.MAX_VALUE), List.of(tail));
      case 6 -> new ForwardReply(id, status, tail);
      default -> new HintsDelivered(id);
    };
  }

  private static ForwardReply randomReply(Random random) {
    return new ForwardReply(
        random.nextInt(200), anyOf(Status.values(), random), bytes(random, 200));
  }

  private static <T> List<T> several(Random random, Supplier<T> item) {
    return Stream.generate(item).limit(random.nextInt(1, 6)).toList();
  }

  private static <T> T anyOf(T[] values, Random random) {
    return values[random.nextInt(values.length)];
  }

  private static long number(Random random) {
    return random.nextLong() >>> random.nextInt(64);
  }

  private static byte[] bytes(Random random, int bound) {
    byte[] bytes = new byte[random.nextInt(bound)];
    random.nextBytes(bytes);
    return bytes;
  }

  private static String hex(Message message) {
    Frame frame = MessageCodec.frame(message);
    HexFormat hex = HexFormat.of();
    return hex.formatHex(frame.head()) + "/" + hex.formatHex(Frames.tailOf(frame));
  }

  private static Message read(String bytes) {
    String[] parts = bytes.split("/", -1);
    HexFormat hex = HexFormat.of();
    return read(hex.parseHex(parts[0]), hex.parseHex(parts[1]));
  }

  private static byte[] ascii(String text) {
    return text.getBytes(US_ASCII);
  }

  private static void assertSame(Message actual, Message expected) {
    assertThat(actual).hasSameClassAs(expected);
    for (RecordComponent field : expected.getClass().getRecordComponents()) {
      Object value = ReflectionSupport.invokeMethod(field.getAccessor(), actual);
      Object wanted = ReflectionSupport.invokeMethod(field.getAccessor(), expected);
      if (value instanceof Message inner && wanted instanceof Message wantedInner) {
        assertSame(inner, wantedInner);
      } else if (value instanceof List<?> && !value.equals(wanted)) {
        assertThat(value).as("%s", field).usingRecursiveComparison().isEqualTo(wanted);
      } else {
        assertThat(value).as("%s", field).isEqualTo(wanted);
      }
    }
  }

  private static Message read(byte[] head, byte[] tail) {
    return MessageCodec.read(head, ByteBuffer.wrap(tail));
  }
}
