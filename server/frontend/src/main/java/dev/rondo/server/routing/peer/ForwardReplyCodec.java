package dev.rondo.server.routing.peer;

import dev.rondo.cluster.Lists;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Encodes and decodes the replies to a {@link ForwardRequest}: {@code server/FORWARD.md}. The reply
 * to a command is RESP and needs no codec. Pure.
 */
public final class ForwardReplyCodec {
  private static final int TOUCHED = 0;
  private static final int DONE = 1;

  private static final int MAX_ERROR_BYTES = 4096;
  private static final int MAX_KEY_BYTES = 512 << 20;
  private static final int MAX_VERSION_BYTES = 1 << 20;

  private ForwardReplyCodec() {}

  public static byte[] part(ReplyPart part) {
    return begin().i64(part.next()).bytes(part.bytes()).done();
  }

  public static ReplyPart decodePart(byte[] bytes) {
    return decode(bytes, in -> new ReplyPart(in.i64(), in.bytes(bytes.length)));
  }

  public static byte[] touched() {
    return begin().u8(TOUCHED).done();
  }

  /**
   * Encodes the reply to a transaction that ran.
   *
   * @param replies the replies of all commands, concatenated
   * @param lengths the length of each reply
   */
  public static byte[] done(byte[] replies, List<Long> lengths) {
    FieldWriter out = begin().u8(DONE);
    return out.list(lengths, out::varint).raw(replies).done();
  }

  /** Encodes the reply to a transaction that failed. */
  public static byte[] failed(CommandException error) {
    int status = ForwardedErrors.statusOf(error.outcome());
    byte[] text = error.reply().getBytes(StandardCharsets.ISO_8859_1);
    int length = Math.min(text.length, MAX_ERROR_BYTES);
    return begin().u8(status).varint(length).raw(text, length).done();
  }

  static TransactionReply decodeTransaction(byte[] bytes) {
    return decode(bytes, in -> transaction(in.u8(), in));
  }

  private static TransactionReply transaction(int status, FieldReader in) {
    return switch (status) {
      case TOUCHED -> new TransactionReply.Touched();
      case DONE -> new TransactionReply.Done(replies(in));
      case ForwardedErrors.NOT_APPLIED, ForwardedErrors.UNKNOWN ->
          new TransactionReply.Failed(
              ForwardedErrors.failureOf(status, Bytes.text(in.bytes(MAX_ERROR_BYTES))));
      default -> throw new MalformedMessageException("unknown outcome");
    };
  }

  private static List<byte[]> replies(FieldReader in) {
    List<Integer> lengths = in.list(1, Integer.MAX_VALUE, () -> in.varint(Integer.MAX_VALUE));
    return Lists.map(lengths, in::raw);
  }

  public static byte[] chunk(ScanChunk chunk) {
    return chunk(begin(), chunk);
  }

  static byte[] chunk(FieldWriter out, ScanChunk chunk) {
    out.i64(chunk.nextCursor()).varint(chunk.rows().size());
    for (ScanChunk.Row row : chunk.rows()) {
      out.bytes(row.key().bytes()).bytes(EntryCodec.encodeSizedVersion(row.entry()));
    }
    return out.done();
  }

  /** Decodes a scan chunk; its entries have versions but no values. */
  public static ScanChunk decodeChunk(int database, byte[] bytes) {
    return decode(bytes, in -> chunk(database, in));
  }

  static ScanChunk chunk(int database, FieldReader in) {
    long next = RequestReader.cursor(in);
    Supplier<ScanChunk.Row> row =
        () ->
            new ScanChunk.Row(
                new Key(database, in.bytes(MAX_KEY_BYTES)), version(in.bytes(MAX_VERSION_BYTES)));
    return new ScanChunk(next, in.list(2, Integer.MAX_VALUE, row));
  }

  private static Entry version(byte[] bytes) {
    try {
      return EntryCodec.decodeVersion(ByteCursor.wrap(bytes)).entry();
    } catch (StoreException e) {
      throw new MalformedMessageException(String.valueOf(e.getMessage()));
    }
  }

  /** Encodes the numbers of receivers of a batch of messages. */
  public static byte[] receivers(List<Integer> counts) {
    FieldWriter out = begin();
    counts.forEach(out::varint);
    return out.done();
  }

  public static List<Integer> decodeReceivers(int messages, byte[] bytes) {
    return decode(
        bytes, in -> Stream.generate(() -> in.varint(Integer.MAX_VALUE)).limit(messages).toList());
  }

  /** Encodes a number, such as a count of keys or a hybrid time. */
  public static byte[] number(long number) {
    return begin().i64(number).done();
  }

  public static long decodeNumber(byte[] bytes) {
    long number = decode(bytes, FieldReader::i64);
    if (number < 0) {
      throw new MalformedMessageException("a negative number");
    }
    return number;
  }

  public static byte[] filter(ChannelFilter filter) {
    FieldWriter out = begin();
    out.list(filter.channels(), name -> out.bytes(Bytes.of(name)));
    return out.list(filter.patterns(), name -> out.bytes(Bytes.of(name))).done();
  }

  public static ChannelFilter decodeFilter(byte[] bytes) {
    return decode(
        bytes,
        in ->
            new ChannelFilter(
                names(in, ChannelFilter.MAX_CHANNELS), names(in, ChannelFilter.MAX_PATTERNS)));
  }

  private static List<String> names(FieldReader in, int maxNames) {
    return in.list(1, maxNames, () -> Bytes.text(in.bytes(ChannelFilter.MAX_NAME_BYTES)));
  }

  /** Encodes counts by name. */
  public static byte[] counts(Map<String, Long> counts) {
    FieldWriter out = begin().varint(counts.size());
    counts.forEach((name, count) -> out.bytes(Bytes.of(name)).varint(count));
    return out.done();
  }

  public static Map<String, Long> decodeCounts(byte[] bytes) {
    return decode(
        bytes,
        in -> {
          Map<String, Long> counts = new HashMap<>();
          for (int left = in.count(2, Integer.MAX_VALUE); left > 0; left--) {
            counts.put(Bytes.text(in.bytes(MAX_KEY_BYTES)), (long) in.varint(Integer.MAX_VALUE));
          }
          return counts;
        });
  }

  static FieldWriter begin() {
    return new FieldWriter().u8(ForwardCodec.VERSION);
  }

  static <T> T decode(byte[] bytes, Function<FieldReader, T> reader) {
    FieldReader in = new FieldReader(bytes);
    in.expectVersion(ForwardCodec.VERSION);
    T reply = reader.apply(in);
    in.end();
    return reply;
  }
}
