package dev.rondo.server.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.node.LocalNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs each workload at a hundredth of its size. No assertion depends on a measured time. */
class LoadTest {
  private static final String CELLS =
      "( \\| [\\d.]+ ms){2} \\| [\\d.]+ \\| [\\d.]+ - [\\d.]+ \\|\n";

  private static final int TLS_PORT = LocalNode.freePort();

  @TempDir static Path directory;
  private static LocalNode node;

  @BeforeAll
  static void start() throws Exception {
    String certificate = directory.resolve("client.crt").toString();
    String key = directory.resolve("client.key").toString();
    writeSelfSigned(certificate, key);
    node = new LocalNode(directory);
    node.start(
        "--cluster-enabled",
        "yes",
        "--flush-undo-time",
        "0",
        "--tls-port",
        "" + TLS_PORT,
        "--tls-cert-file",
        certificate,
        "--tls-key-file",
        key,
        "--tls-ca-cert-file",
        certificate);
    // a new cluster refuses keys until it has a ring and leases
    LocalNode.await().until(() -> node.send("DEL absent").startsWith(":0"));
  }

  @AfterEach
  void flush() throws IOException {
    node.send("FLUSHALL");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static String run(String arguments, String... input) throws Exception {
    return run(List.of(arguments.split(" ", -1)), input);
  }

  private static String run(List<String> arguments, String... input) throws Exception {
    var in = new ByteArrayInputStream(String.join("\n", input).getBytes(ISO_8859_1));
    var out = new ByteArrayOutputStream();
    FutureTask<String> output =
        new FutureTask<>(() -> {
          new Load(arguments, in, out, 100).run();
          return out.toString(ISO_8859_1);
        });
    // On JUnit's thread, a parallel stream would wait for the threads of other tests.
    new Thread(output).start();
    return output.get();
  }

  /** Returns a pattern for table rows with these names. */
  private static String rows(String... names) {
    return "\\| " + String.join(CELLS + "\\| ", names) + CELLS;
  }

  private static void pipe(String requests) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port)) {
      socket.getOutputStream().write((requests + "QUIT\r\n").getBytes(ISO_8859_1));
      assertThat(socket.getInputStream()).asString(ISO_8859_1).matches("(\\+OK\r\n)+");
    }
  }

  @Test
  void fillAndChurnPrintRequests() throws Exception {
    pipe(run("fill key 12 300 SET RANDOM EX 86400"));
    assertThat(node.send("DBSIZE", "STRLEN key:000000000011")).isEqualTo(":12\n:300\n+OK");

    // 20 sessions at once, and one in each of two steps
    pipe(run("churn 20 1"));
    assertThat(node.send("EXISTS session:21", "EXISTS session:22")).isEqualTo(":1\n:0\n+OK");
  }

  @Test
  void checkedCountsWrongReadsFailuresAndRefusedLogins() throws Exception {
    node.send("ACL SETUSER shop on >secret ~* +@all", "ACL SETUSER idle on >secret");
    String checked = "checked 127.0.0.1 " + node.port;

    assertThat(run(checked, "password shop secret", "fill", "report")).startsWith("32 0 0 0 ");
    // New clients have written nothing, so every session that they find is wrong.
    assertThat(run(checked, "password shop other", "report")).matches("16 16 0 [1-9].*\n");
    assertThat(run(checked, "password idle secret", "report")).startsWith("16 16 16 0 ");
  }

  @Test
  void collectionsKeepTheirSizes() throws Exception {
    assertThat(run("collections " + node.port + " 1500 2 3 600"))
        .startsWith("a queue of 600 jobs of 1 KB is filled / emptied||")
        .containsPattern("\nZADD, 1,000 / all elements\\|3 times\\|\\d+ / \\d+ us: ")
        .containsPattern("beside HGETALL\\|5 ms\\|[\\d.]+ ms, longest \\d+\n")
        .doesNotContain("fails")
        .hasLineCount(12);
    for (int size : new int[] {1000, 1500}) {
      for (String length : List.of("LLEN {RPUSH}", "HLEN {HSET}", "ZCARD {ZADD}", "XLEN {XADD}")) {
        assertThat(node.send(length + size)).as(length).startsWith(":" + size + "\n");
      }
    }
    assertThat(node.send("HLEN name7")).startsWith(":3000\n");
  }

  @Test
  void transactionsPrintARowForEachComparison() throws Exception {
    String servers = " 1 " + node.port + " " + node.port;

    assertThat(run("scripts" + servers)).matches(rows("1,000 SADDs", "100 SETs"));
    assertThat(node.send("DBSIZE")).startsWith(":100\n");
    assertThat(run("several" + servers))
        .matches(rows("MSET of two slots", "DEL of two slots", "MULTI of two keys in one slot"));
    assertThat(run("multi" + servers)).matches(rows("node 1", "node 2"));
    assertThat(node.send("EXISTS {9}:a {9}:b a:9 b:9 c:9")).startsWith(":5\n");
  }

  @Test
  void movesLoseNothing() throws Exception {
    String servers = " 1 " + node.port + " " + node.port;

    assertThat(run("queue" + servers)).matches(rows("20 jobs"));
    assertThat(node.send("LLEN key:0", "LLEN key:1")).startsWith(":0\n:20\n");
    assertThat(run("rename" + servers)).matches(rows("node 1", "node 2"));
    assertThat(node.send("HLEN key:0", "HLEN key:1")).startsWith(":20\n:0\n");
  }

  @Test
  void reconnectCountsTheServedClients() throws Exception {
    assertThat(run(List.of("reconnect", "" + TLS_PORT, "3", directory.toString())))
        .startsWith("3 of 3 served in ");
  }

  private static void writeSelfSigned(String certificate, String key) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    KeyPair pair = generator.generateKeyPair();
    X500Name name = new X500Name("CN=client");
    Date from = Date.from(Instant.EPOCH);
    Date to = Date.from(Instant.now().plus(Duration.ofDays(365)));
    writePem(
        certificate,
        new JcaX509v3CertificateBuilder(name, BigInteger.ONE, from, to, name, pair.getPublic())
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate())));
    writePem(key, new JcaPKCS8Generator(pair.getPrivate(), null));
  }

  private static void writePem(String file, Object content) throws IOException {
    try (JcaPEMWriter writer = new JcaPEMWriter(Files.newBufferedWriter(Path.of(file)))) {
      writer.writeObject(content);
    }
  }
}
