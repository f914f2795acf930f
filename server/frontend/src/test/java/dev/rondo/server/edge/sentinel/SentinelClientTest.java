package dev.rondo.server.edge.sentinel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.audit.AuditLog;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SentinelClientTest {
  private static final String ASK = "sentinel get-master-addr-by-name m";

  private String password = "";
  private final Sentinel sentinel =
      new Sentinel(
          new NodeId(1),
          AuditLog.NONE,
          List.of("m"),
          () -> password,
          () -> "8.4.0",
          Nodes.masters(2, 1));
  private final ReplyWriter out = new ReplyWriter(ReplyBuffer.pooled(), RespVersion.RESP2);
  private SentinelClient client = sentinel.connect("10.1.0.1", "10.0.0.1");

  private String call(String line) {
    client.answer(
        Arrays.stream(line.split(" ")).map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new),
        out);
    return written();
  }

  private String messagesAfter(Masters masters) {
    sentinel.update(masters);
    client.follow(out);
    return written();
  }

  /** The replies in one line, without the lengths of bulk strings. */
  private String written() {
    return new String(out.buffer().takeBytes(), UTF_8)
        .replaceAll("\\$\\d+\r\n", "")
        .replace("\r\n", " ")
        .strip();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      value = {
        "SENTINEL GET-MASTER-ADDR-BY-NAME m; *2 10.0.0.2 6379",
        "SENTINEL GET-PRIMARY-ADDR-BY-NAME m; *2 10.0.0.2 6379",
        "sentinel get-master-addr-by-name other; *-1",
        "sentinel primary other; -ERR No such master with that name",
        "sentinel primaries m; -ERR wrong number of arguments for 'sentinel|primaries' command",
        "sentinel master other; -ERR No such master with that name",
        "sentinel master; -ERR wrong number of arguments for 'sentinel|master' command",
        "sentinel; -ERR wrong number of arguments for 'sentinel' command",
        "sentinel replicas m; *0",
        "sentinel slaves m; *0",
        "sentinel myid; 0000000000000000000000000000000000000001",
        "sentinel failover m; -ERR unknown subcommand 'failover'. Try SENTINEL HELP.",
        "role; *2 sentinel *1 m",
        "ping; +PONG",
        "auth any password; +OK",
        "hello 3; %6 server redis version 8.4.0 proto :3 id :1 mode sentinel modules *0",
        "hello 4; -NOPROTO unsupported protocol version",
        "hello 3 auth x; -ERR Syntax error in HELLO option 'auth'",
        "unsubscribe; *3 unsubscribe $-1 :0",
        "publish a b; -ERR unknown command 'publish', with args beginning with: 'a' 'b'"
      })
  void answers(String request, String reply) {
    assertThat(call(request)).isEqualTo(reply);
  }

  @Test
  void describesTheMasterAndTheOtherSentinels() {
    assertThat(call("sentinel masters"))
        .isEqualTo("*1 " + call("sentinel master m"))
        .contains("name m ip 10.0.0.2 port 6379", "flags master", "num-other-sentinels 1");
    assertThat(call("sentinel sentinels m")).startsWith("*1").contains("ip 10.0.0.2 port 26379");
    assertThat(call("info")).contains("redis_mode:sentinel", "address=10.0.0.2:6379");
    assertThat(call("info server")).doesNotContain("# Sentinel");
  }

  @Test
  void aSingleNodeNamesTheAddressThatTheClientHasUsed() {
    sentinel.update(new Masters(List.of(new Candidate(new NodeId(1), "", 7000, 0)), null));

    assertThat(call(ASK)).isEqualTo("*2 10.0.0.1 7000");
  }

  @Test
  void aPasswordGuardsQuestionsAndMessages() {
    password = "secret";
    client = sentinel.connect("10.1.0.1", "10.0.0.1");

    assertThat(call("auth wrong")).startsWith("-WRONGPASS");
    assertThat(call("hello 3 auth default wrong")).startsWith("-WRONGPASS");
    assertThat(List.of(call(ASK), call("psubscribe *"), call("info"), call("hello 3")))
        .allMatch(reply -> reply.startsWith("-NOAUTH"));
    assertThat(call("hello 3 auth default secret")).startsWith("%6");
    assertThat(call(ASK)).startsWith("*2");
  }

  @Test
  void publishesEachMoveOfTheMaster() {
    assertThat(call("psubscribe *")).isEqualTo("*3 psubscribe * :1");

    assertThat(messagesAfter(Nodes.masters(1)))
        .isEqualTo(
            "*4 pmessage * +switch-master m 10.0.0.2 6379 10.0.0.1 6379"
                + " *4 pmessage * +sdown master m 10.0.0.2 6379");
    assertThat(messagesAfter(Nodes.masters(2, 1)))
        .isEqualTo(
            "*4 pmessage * +switch-master m 10.0.0.1 6379 10.0.0.2 6379"
                + " *4 pmessage * -sdown master m 10.0.0.2 6379");
  }

  @Test
  void repeatsTheMasterOnlyWhenANodeIsLostShortlyAfterAMove() {
    call("subscribe +switch-master");
    assertThat(messagesAfter(Nodes.masters(2, 1, 3))).isEmpty();
    assertThat(messagesAfter(Nodes.masters(2, 1))).isEmpty();

    assertThat(messagesAfter(Nodes.masters(1, 2, 3))).isNotEmpty();
    assertThat(messagesAfter(Nodes.masters(1, 3)))
        .isEqualTo("*3 message +switch-master m 10.0.0.1 6379 10.0.0.1 6379");

    for (int i = 0; i < SentinelClient.DOUBT_TICKS; i++) {
      sentinel.update(Nodes.masters(1, 3));
    }
    assertThat(messagesAfter(Nodes.masters(1))).isEmpty();
  }

  @Test
  void aMoveBetweenQuestionAndSubscriptionIsPublished() {
    call("hello 3");
    call(ASK);
    assertThat(messagesAfter(Nodes.masters(1))).isEmpty();

    assertThat(call("subscribe +switch-master"))
        .endsWith(":1 >3 message +switch-master m 10.0.0.2 6379 10.0.0.1 6379");
  }

  @Test
  void aSubscriberOfResp2MayOnlyPing() {
    call("subscribe a");

    assertThat(call("ping")).isEqualTo("*2 pong");
    assertThat(call(ASK)).startsWith("-ERR Can't execute 'sentinel'");
    assertThat(call("unsubscribe")).isEqualTo("*3 unsubscribe a :0");
    assertThat(call(ASK)).startsWith("*2");
  }

  @Test
  void subscriptionsAreBounded() {
    assertThat(call("subscribe " + "x".repeat(SentinelSubscriptions.MAX_NAME_BYTES + 1)))
        .startsWith("-ERR too many");
    for (int i = 0; i < SentinelSubscriptions.MAX_NAMES; i++) {
      assertThat(call("subscribe c" + i)).startsWith("*3");
    }

    assertThat(call("psubscribe more")).startsWith("-ERR too many");
  }

  @Test
  void trackedPrefixesAreBounded() {
    for (int i = 0; i < ClientOptions.MAX_PREFIXES; i++) {
      assertThat(call("client tracking on bcast prefix p" + i + ":")).isEqualTo("+OK");
    }
    assertThat(call("client tracking on bcast prefix more")).startsWith("-ERR too many");
  }

  @Test
  void describesTheConnectionAndEachCommandThatItKnows() {
    call("hello 2 setname shop");
    call("client setinfo LIB-NAME rueidis");
    assertThat(call("client info")).contains("id=1 name=shop ", " lib-name=rueidis ");
    assertThat(call("command info role get"))
        .isEqualTo("*2 *10 role :1 *0 :0 :0 :0 *0 *0 *0 *0 $-1");
    assertThat(Arrays.stream(call("command list").split(" ")).skip(1).map(this::call))
        .hasSize(14)
        .noneMatch(reply -> reply.contains("unknown command"));
  }
}
