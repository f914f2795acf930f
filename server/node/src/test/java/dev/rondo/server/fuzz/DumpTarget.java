package dev.rondo.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.redis.rdb.BadPayloadException;
import dev.rondo.server.redis.rdb.Crc64;
import dev.rondo.server.redis.rdb.DumpFile;
import dev.rondo.server.redis.rdb.FunctionPayload;
import dev.rondo.server.redis.rdb.RdbPayload;
import dev.rondo.server.redis.rdb.RestoredValue.StringValue;
import dev.rondo.server.redis.rdb.UnsupportedRdbTypeException;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** Payloads of RESTORE and FUNCTION RESTORE, and dump files. The checksums are added here. */
final class DumpTarget implements FuzzTarget {
  private static final int VALUE = 0;
  private static final int FUNCTIONS = 1;
  private static final int FILE = 2;
  private static final int FOOTER_BYTES = Short.BYTES + Long.BYTES;

  /** Whatever RESTORE accepts, the commands of its type must be able to use. */
  private static final Map<String, String> USES =
      Map.of(
          "+string\r\n", "GET k,PFCOUNT k,PFADD k a,PFMERGE m k,INCR k,APPEND k a",
          "+list\r\n", "LRANGE k 0 -1,LINSERT k AFTER a b,RPOP k,LPUSH k a",
          "+set\r\n", "SMEMBERS k,SPOP k,SADD k a",
          "+hash\r\n", "HGETALL k,HTTL k FIELDS 1 a,HRANDFIELD k,HSET k a b",
          "+zset\r\n", "ZRANGE k 0 -1 WITHSCORES,ZPOPMIN k,ZINCRBY k 1 a,GEOPOS k a",
          "+stream\r\n",
              "XINFO STREAM k FULL,XINFO GROUPS k,XPENDING k g,XAUTOCLAIM k g c 0 0,XADD k * a b,"
                  + "XREADGROUP GROUP g c STREAMS k >,XREVRANGE k + -,XTRIM k MAXLEN 1");

  private final DataNode node;
  private final Path file;

  DumpTarget(Path directory) {
    node = new DataNode(directory.resolve("data"));
    file = directory.resolve("dump.rdb");
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    List<byte[]> seeds = new ArrayList<>();
    for (String payloads :
        List.of("redis/rdb/collections.payloads", "redis/rdb/streams.payloads")) {
      for (String line : Inputs.lines(payloads)) {
        byte[] payload = HexFormat.of().parseHex(line.split(" ?[|~] ", -1)[1]);
        seeds.add(Inputs.of(VALUE, withoutEnd(payload, FOOTER_BYTES)));
      }
    }
    byte[] counter = Bytes.of("HYLL\1\0\0\0\0\0\0\0\0\0\0\u0080\u007f\u00ff");
    seeds.add(
        Inputs.of(
            VALUE, withoutEnd(new RdbPayload().dump(new StringValue(counter)), FOOTER_BYTES)));
    byte[] functions = FunctionPayload.dump(List.of(Bytes.of("#!lua name=l\n")));
    seeds.add(Inputs.of(FUNCTIONS, withoutEnd(functions, FOOTER_BYTES)));
    byte[] dump =
        HexFormat.of().parseHex(String.join("", Inputs.lines("redis/rdb/redis-8.8.dump")));
    seeds.add(Inputs.of(FILE, withoutEnd(dump, Long.BYTES)));
    return seeds;
  }

  private static byte[] withoutEnd(byte[] bytes, int count) {
    return Arrays.copyOf(bytes, bytes.length - count);
  }

  @Override
  public void run(byte[] input) throws IOException {
    byte[] body = Inputs.rest(input);
    switch (Inputs.choice(input, FILE + 1)) {
      case VALUE -> restore(withFooter(body));
      case FUNCTIONS -> parse(() -> FunctionPayload.restore(withFooter(body)));
      default -> readFile(body);
    }
  }

  private static byte[] withFooter(byte[] body) {
    ByteBuffer payload = ByteBuffer.allocate(body.length + FOOTER_BYTES);
    payload.order(ByteOrder.LITTLE_ENDIAN).put(body).putShort((short) RdbPayload.REDIS_7_4_VERSION);
    return payload.putLong(Crc64.continued(0, payload.array(), 0, payload.position())).array();
  }

  private void restore(byte[] payload) {
    if (RdbPayload.isCollection(payload)) {
      parse(() -> new RdbPayload().restoreInParts(payload, _ -> {}));
    }
    if (!restores(payload)) {
      return;
    }
    String type = node.run("TYPE k");
    if (USES.containsKey(type)) {
      String dumped = node.run("DUMP k");
      Arrays.stream(USES.get(type).split(",")).forEach(node::run);
      byte[] again = Bytes.of(dumped.substring(dumped.indexOf('\n') + 1, dumped.length() - 2));
      assertThat(restores(again)).as("RESTORE takes what DUMP gave").isTrue();
    }
    node.run("DEL k m");
  }

  private boolean restores(byte[] payload) {
    return node.run(Bytes.of("RESTORE"), Bytes.of("k"), Bytes.of("0"), payload, Bytes.of("REPLACE"))
        .startsWith("+OK");
  }

  private static void parse(Runnable parser) {
    try {
      parser.run();
    } catch (BadPayloadException | UnsupportedRdbTypeException refused) {
      assertThat(refused.getMessage()).isNotBlank();
    }
  }

  private void readFile(byte[] body) throws IOException {
    Files.write(file, Arrays.copyOf(body, body.length + Long.BYTES)); // 0 stands for no checksum
    DumpFile.Receiver receiver =
        new DumpFile.Receiver() {
          @Override
          public void key(Key key, byte[] payload, long expireAtMillis) {
            parse(() -> new RdbPayload().restore(payload));
          }

          @Override
          public void functions(byte[] payload) {
            parse(() -> FunctionPayload.restore(payload));
          }
        };
    try {
      DumpFile.open(file).read(receiver, _ -> {});
    } catch (IOException refused) {
      assertThat(refused.getMessage()).isNotBlank();
    }
  }

  @Override
  public void close() {
    node.close();
  }
}
