package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.compat.support.OrdinaryPairings;
import dev.rondo.compat.support.Pairing;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Transcript;
import io.lettuce.core.FlushMode;
import io.lettuce.core.FunctionRestoreMode;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.args.FunctionRestorePolicy;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.resps.LibraryInfo;

/** FUNCTION and FCALL on each server. */
@OrdinaryPairings({Pairing.NODE, Pairing.CLUSTER, Pairing.REDIS, Pairing.CLUSTER_CLIENT})
class FunctionTest extends JedisTestCase {

  private static final String LIBRARY =
      """
      #!lua name=counting
      local function add(key, by)
        return redis.call('incrby', key, by)
      end
      redis.register_function('add_twice', function(keys, args)
        add(keys[1], args[1])
        return add(keys[1], args[1])
      end)
      redis.register_function{
        function_name = 'look', flags = {'no-writes'}, description = 'Only looks',
        callback = function(keys) return redis.call('get', keys[1]) end}
      """;

  @Override
  protected void prepare(RawClient client) {
    super.prepare(client);
    assertThat(client.call("FUNCTION", "FLUSH").encode()).isEqualTo("+OK\r\n");
  }

  @Test
  void repliesAreThoseThatWereRecorded() throws IOException {
    List<String> lines;
    try (InputStream in = FunctionTest.class.getResourceAsStream("functions.txt")) {
      assertThat(in).isNotNull();
      lines = new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().toList();
    }
    List<String> entries = lines.stream().filter(line -> !line.startsWith("# ")).toList();
    assertThat(entries.size()).isGreaterThan(400);
    SoftAssertions each = new SoftAssertions();
    try (RawClient client = server().connect()) {
      for (int i = 0; i < entries.size(); i += 2) {
        String[] command = entries.get(i).split("  ", -1);
        for (int word = 0; word < command.length; word++) {
          command[word] = Transcript.unescape(command[word]);
        }
        each.assertThat(client.call(command).encode())
            .as(entries.get(i))
            .isEqualTo(withValkeysGlobal(Transcript.unescape(entries.get(i + 1))));
      }
    }
    each.assertAll();
  }

  /** Rondo's list of globals also has {@code server}, as Valkey's has. */
  private String withValkeysGlobal(String recorded) {
    return !isRedis() && recorded.startsWith("*32\r\n$2\r\n_G\r\n")
        ? recorded.replace("*32", "*33").replace("select\r\n", "select\r\n$6\r\nserver\r\n")
        : recorded;
  }

  @Test
  void jedisUsesFunctions() {
    assertThat(jedis().functionLoad(LIBRARY)).isEqualTo("counting");
    assertThatThrownBy(() -> jedis().functionLoad(LIBRARY))
        .isInstanceOf(JedisDataException.class)
        .hasMessage("ERR Library 'counting' already exists");
    assertThat(jedis().functionLoadReplace(LIBRARY)).isEqualTo("counting");
    assertThat(jedis().fcall("add_twice", List.of("k"), List.of("3"))).isEqualTo(6L);
    assertThat(jedis().fcallReadonly("look", List.of("k"), List.of())).isEqualTo("6");
    LibraryInfo info = jedis().functionListWithCode("count*").getFirst();
    assertThat(info.getLibraryName()).isEqualTo("counting");
    assertThat(info.getLibraryCode()).isEqualTo(LIBRARY);
    assertThat(info.getFunctions())
        .extracting(function -> function.get("name"))
        .containsExactlyInAnyOrder("add_twice", "look");
    assertThat(jedis().functionStats().getRunningScript()).isNullOrEmpty();
    byte[] dump = jedis().functionDump();
    assertThat(jedis().functionDelete("counting")).isEqualTo("OK");
    assertThat(jedis().functionList()).isEmpty();
    assertThat(jedis().functionRestore(dump, FunctionRestorePolicy.FLUSH)).isEqualTo("OK");
    assertThat(jedis().fcall("add_twice", List.of("k"), List.of("1"))).isEqualTo(8L);
  }

  @Test
  void lettuceUsesFunctions() {
    RedisClient client = RedisClient.create(RedisURI.create("127.0.0.1", server().port()));
    try {
      RedisCommands<String, String> commands = client.connect().sync();
      assertThat(commands.functionLoad(LIBRARY)).isEqualTo("counting");
      String[] keys = {"l"};
      assertThat(commands.<Long>fcall("add_twice", ScriptOutputType.INTEGER, keys, "2"))
          .isEqualTo(4);
      assertThat(commands.<String>fcallReadOnly("look", ScriptOutputType.VALUE, keys))
          .isEqualTo("4");
      assertThat(commands.functionList("counting")).hasSize(1);
      byte[] dump = commands.functionDump();
      assertThat(commands.functionFlush(FlushMode.SYNC)).isEqualTo("OK");
      assertThat(commands.functionRestore(dump, FunctionRestoreMode.APPEND)).isEqualTo("OK");
      assertThat(commands.<String>fcallReadOnly("look", ScriptOutputType.VALUE, keys))
          .isEqualTo("4");
    } finally {
      client.shutdown();
    }
  }

  @Test
  void functionsRunInTransactions() {
    try (RawClient client = server().connect()) {
      client.call("FUNCTION", "LOAD", LIBRARY);
      client.call("MULTI");
      client.call("SET", "t", "5");
      client.call("FCALL", "add_twice", "1", "t", "1");
      client.call("FCALL_RO", "look", "1", "t");
      client.call("FUNCTION", "DELETE", "counting");
      assertThat(client.call("EXEC").encode()).isEqualTo("*4\r\n+OK\r\n:7\r\n$1\r\n7\r\n+OK\r\n");
      onceCopied(() ->
          assertThat(client.call("FCALL", "look", "1", "t").encode())
              .isEqualTo("-ERR Function not found\r\n"));
    }
  }

  @Test
  void aTransactionSeesItsOwnLibraries() {
    try (RawClient client = server().connect()) {
      client.call("MULTI");
      client.call("FUNCTION", "LOAD", LIBRARY);
      client.call("FUNCTION", "LOAD", LIBRARY);
      client.call("FCALL", "look", "0");
      client.call("FUNCTION", "DELETE", "counting");
      client.call("FCALL", "look", "0");
      client.call("FUNCTION", "LIST");
      assertThat(client.call("EXEC").encode())
          .startsWith("*6\r\n$8\r\ncounting\r\n-ERR Library 'counting' already exists\r\n-ERR ")
          .doesNotContain("counting\r\n-ERR Function not found")
          .endsWith("+OK\r\n-ERR Function not found\r\n*0\r\n");
    }
  }

  @Test
  void transactionSeesTheLibraryThatItHasLoaded() {
    try (RawClient client = server().connect()) {
      client.call("MULTI");
      client.call("FUNCTION", "LOAD", LIBRARY);
      client.call("FUNCTION", "LOAD", LIBRARY);
      assertThat(client.call("EXEC").encode())
          .isEqualTo("*2\r\n$8\r\ncounting\r\n-ERR Library 'counting' already exists\r\n");
    }
  }
}
