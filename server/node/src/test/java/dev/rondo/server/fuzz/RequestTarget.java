package dev.rondo.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.resp.PayloadBudget;
import dev.rondo.resp.ProtocolException;
import dev.rondo.resp.RequestDecoder;
import dev.rondo.resp.RequestLimits;
import dev.rondo.server.command.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** What a client sends: the protocol, and the arguments of the commands for data. */
final class RequestTarget implements FuzzTarget {
  private static final RequestLimits LIMITS = new RequestLimits(1 << 18, 10_000, 1 << 20);
  private static final int COMMANDS_PER_SEED = 12;
  private static final String TRANSCRIPTS =
      """
      bitmaps/bitmaps geo/geo hashes/field-expiry hashes/hashes hyperloglog/hyperloglog keys/copies
      keys/expiry keys/objects keys/scan lists/blocking lists/lists sets/sets sort/sort
      sortedsets/blocking sortedsets/sortedsets streams/streams strings/strings
      transactions/transactions\
      """;

  /**
   * What needs a connection: HTTP closes it without a reply, and a negative count may ask for a
   * reply of any length.
   */
  private static final Pattern SKIPPED =
      Pattern.compile("(?is)(post|host:|(srandmember|zrandmember|hrandfield) .* -\\d{5}).*");

  private final DataNode node;

  RequestTarget(Path directory) {
    node = new DataNode(directory);
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    List<byte[]> seeds = new ArrayList<>();
    seeds.add(Bytes.of("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$0\r\n\r\n*0\r\n*-1\r\nGET 'k'\r\n"));
    seeds.add(Bytes.of("COMMAND GETKEYSANDFLAGS ZINTERSTORE z 2 a b\r\nCOMMAND INFO get\r\n"));
    for (String transcript : TRANSCRIPTS.split("\\s", -1)) {
      List<String> commands =
          Inputs.lines("command/" + transcript + ".transcript").stream()
              .filter(line -> line.contains(" -> ") && line.length() < 300)
              .map(line -> line.substring(0, line.indexOf(" -> ")) + "\r\n")
              .toList();
      for (int i = 0; i < commands.size(); i += COMMANDS_PER_SEED) {
        int end = Math.min(commands.size(), i + COMMANDS_PER_SEED);
        seeds.add(Bytes.of(String.join("", commands.subList(i, end))));
      }
    }
    return seeds;
  }

  @Override
  public void run(byte[] input) {
    List<byte[][]> requests = decode(input, input.length);
    assertThat(Arrays.deepEquals(decode(input, 1 + input.length % 7).toArray(), requests.toArray()))
        .as("the same requests, however the bytes arrive")
        .isTrue();
    node.reset();
    for (byte[][] request : requests) {
      String line = String.join(" ", Arrays.stream(request).map(Bytes::text).toList());
      if (!SKIPPED.matcher(line).matches()) {
        node.run(request);
      }
    }
  }

  private static List<byte[][]> decode(byte[] input, int pieceBytes) {
    List<byte[][]> requests = new ArrayList<>();
    ByteBuf received = Unpooled.wrappedBuffer(input).writerIndex(0);
    try (RequestDecoder decoder = new RequestDecoder(() -> LIMITS, PayloadBudget.UNLIMITED)) {
      decoder.authenticated(true);
      while (received.writerIndex() < input.length) {
        received.writerIndex(Math.min(input.length, received.writerIndex() + pieceBytes));
        decoder.decode(received, requests::add);
      }
      return requests;
    } catch (ProtocolException refused) {
      return requests;
    }
  }

  @Override
  public void close() {
    node.close();
  }
}
