package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.compat.support.ThinkTime;
import dev.rondo.storage.Effort;
import dev.rondo.storage.Prerequisites;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.lettuce.core.api.StatefulRedisConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.SslVerifyMode;
import redis.clients.jedis.exceptions.JedisConnectionException;

/** Clients and nodes that encrypt their connections, with certificates of an own authority. */
class TlsClientsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int TIMEOUT_MILLIS = 60_000;

  @TempDir static Path certificates;

  private static int port;
  private static int adminPort;
  private static RondoProcess node;

  @BeforeAll
  static void start() {
    RondoProcess.requirePackaged();
    Prerequisites.requireProgram("openssl");
    certify("node", "app", "stranger");
    List<Integer> ports = RondoCluster.freePorts(2);
    port = ports.get(0);
    adminPort = ports.get(1);
    node =
        RondoProcess.start(
            certificateOptions(
                "--tls-port", "" + port, "--admin-port", "" + adminPort, "--admin-tls", "yes"));
    assertThat(node.port()).isEqualTo(port);
    assertThat(redisCli("PING").output())
        .as("by default, without a certificate")
        .doesNotContain("PONG");
  }

  @AfterAll
  static void stop() {
    if (node != null) {
      node.close();
    }
  }

  @AfterEach
  void restoreDefaults() {
    configure("tls-auth-clients", "yes", "tls-auth-clients-user", "off");
  }

  private static void configure(String... settings) {
    String[] command = {"--cert", file("node.crt"), "--key", file("node.key"), "CONFIG", "SET"};
    assertThat(redisCli(with(command, settings)).output()).isEqualTo("OK\n");
  }

  private static void certify(String... names) {
    List<String> command =
        new ArrayList<>(List.of("../scripts/certificates", certificates.toString()));
    command.addAll(List.of(names));
    assertThat(Program.run(LIMIT, "", command).exitCode()).isZero();
  }

  private static String file(String name) {
    return certificates.resolve(name).toString();
  }

  private static Program.Result redisCli(String... words) {
    Prerequisites.requireProgram("redis-cli");
    List<String> command =
        new ArrayList<>(
            List.of(
                "redis-cli", "-p", Integer.toString(port), "--tls", "--cacert", file("ca.crt")));
    command.addAll(List.of(words));
    return Program.run(LIMIT, "", command);
  }

  private static Jedis jedis() {
    return new Jedis(
        "127.0.0.1",
        port,
        DefaultJedisClientConfig.builder()
            .timeoutMillis(TIMEOUT_MILLIS)
            .sslOptions(
                redis.clients.jedis.SslOptions.builder()
                    .sslVerifyMode(SslVerifyMode.INSECURE)
                    .build())
            .build());
  }

  @Test
  void clientsWithACertificateAreServed() {
    assertThat(redisCli("PING").output()).doesNotContain("PONG");
    String[] asApp = {"--cert", file("app.crt"), "--key", file("app.key")};
    assertThat(redisCli(with(asApp, "SET", "k", "v")).output()).isEqualTo("OK\n");

    RedisClient lettuce =
        RedisClient.create(
            RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(port)
                .withSsl(true)
                .withVerifyPeer(false)
                .build());
    lettuce.setOptions(
        ClientOptions.builder()
            .sslOptions(
                SslOptions.builder()
                    .jdkSslProvider()
                    .trustManager(certificates.resolve("ca.crt").toFile())
                    .keyManager(
                        certificates.resolve("app.crt").toFile(),
                        certificates.resolve("app.key").toFile(),
                        new char[0])
                    .build())
            .build());
    try (StatefulRedisConnection<String, String> connection = lettuce.connect()) {
      assertThat(connection.sync().get("k")).isEqualTo("v");
      String large = "x".repeat(Effort.of(1, 5) << 20);
      connection.sync().set("large", large);
      assertThat(connection.sync().get("large")).isEqualTo(large);
    } finally {
      lettuce.shutdown();
    }
    assertThatThrownBy(() -> jedis().ping()).isInstanceOf(JedisConnectionException.class);

    Program.Result ping =
        RondoProcess.command(
            LIMIT,
            "ping",
            "--port",
            Integer.toString(port),
            "--tls",
            "--cacert",
            file("ca.crt"),
            "--cert",
            file("app.crt"),
            "--key",
            file("app.key"));
    assertThat(ping.output()).endsWith("PONG\n");
  }

  @Test
  void aCertificateLogsItsUserIn() {
    configure("tls-auth-clients-user", "CN");
    String[] asApp = {"--cert", file("app.crt"), "--key", file("app.key")};
    String[] asStranger = {"--cert", file("stranger.crt"), "--key", file("stranger.key")};
    assertThat(redisCli(with(asApp, "ACL", "WHOAMI")).output()).isEqualTo("default\n");
    redisCli(with(asApp, "ACL", "SETUSER", "app", "on", "~app:*", "+@all"));
    assertThat(redisCli(with(asApp, "ACL", "WHOAMI")).output()).isEqualTo("app\n");
    assertThat(redisCli(with(asApp, "GET", "other")).output())
        .isEqualTo("NOPERM No permissions to access a key\n\n");
    assertThat(redisCli(with(asStranger, "ACL", "WHOAMI")).output()).isEqualTo("default\n");
    assertThat(redisCli(with(asStranger, "ACL", "LOG")).output()).contains("tls-cert", "stranger");
  }

  @Test
  void manyClientsConnectAtOnceAndNeedOneHello() {
    configure("tls-auth-clients", "no");
    int clients = Effort.of(50, 300);
    try (Jedis connected = jedis()) {
      String storm =
          "redis-benchmark --tls --insecure -c %d -n %d -p %d INCR served"
              .formatted(clients, clients, port);
      assertThat(Program.run(LIMIT, "", List.of(storm.split(" "))).exitCode()).isZero();
      assertThat(connected.get("served")).isEqualTo(Integer.toString(clients));

      String traced = "openssl s_client -msg -groups P-256:X25519 -connect 127.0.0.1:" + port;
      assertThat(Program.run(LIMIT, "", List.of(traced.split(" "))).output())
          .containsOnlyOnce("ClientHello");
    }
  }

  private static String[] with(String[] first, String... rest) {
    List<String> all = new ArrayList<>(List.of(first));
    all.addAll(List.of(rest));
    return all.toArray(String[]::new);
  }

  @Test
  void aCertificateIsReplacedWhileClientsAreServed() throws InterruptedException {
    configure("tls-auth-clients", "no");
    try (Jedis before = jedis()) {
      String serial = serial(before);
      AtomicBoolean stop = new AtomicBoolean();
      AtomicInteger served = new AtomicInteger();
      AtomicInteger failed = new AtomicInteger();
      Thread load =
          new Thread(() -> {
            while (!stop.get()) {
              try (Jedis client = jedis()) {
                client.set("k", "v");
                served.incrementAndGet();
              } catch (RuntimeException _) {
                failed.incrementAndGet();
              }
              ThinkTime.pass();
            }
          });
      load.start();
      certify("node");
      Awaitility.await().atMost(LIMIT).until(() -> !serial(before).equals(serial));
      int servedBefore = served.get();
      Awaitility.await().atMost(LIMIT).until(() -> served.get() > servedBefore + Effort.of(3, 10));
      stop.set(true);
      load.join();
      assertThat(failed).hasValue(0);
    }
  }

  private static String serial(Jedis client) {
    return client
        .info("tls")
        .lines()
        .filter(line -> line.startsWith("tls_server_cert_serial:"))
        .findFirst()
        .orElseThrow();
  }

  /** The mixed pairs occur while a cluster changes to TLS. */
  @ParameterizedTest
  @CsvSource({"yes, yes", "yes, optional", "optional, no"})
  void nodesEncryptWhatTheySendEachOther(String one, String other) {
    try (RondoCluster cluster =
            RondoCluster.start(
                2,
                i -> List.of("--tls-cluster", i == 0 ? one : other),
                certificateOptions("--cluster-request-timeout", RondoCluster.PATIENCE_MILLIS));
        Jedis first =
            new Jedis(
                cluster.node(0).address().getHostString(), cluster.node(0).port(), TIMEOUT_MILLIS);
        Jedis second =
            new Jedis(
                cluster.node(1).address().getHostString(),
                cluster.node(1).port(),
                TIMEOUT_MILLIS)) {
      for (int i = 0; i < 50; i++) {
        first.set("key:" + i, "value");
        assertThat(second.get("key:" + i)).isEqualTo("value");
      }
    }
  }

  @Test
  void pagesForMonitoringAreEncrypted() {
    configure("tls-auth-clients", "no");
    String page =
        Program.run(
                LIMIT,
                "GET /health HTTP/1.0\r\n\r\n",
                List.of(
                    "openssl",
                    "s_client",
                    "-quiet",
                    "-verify_return_error",
                    "-CAfile",
                    file("ca.crt"),
                    "-connect",
                    "127.0.0.1:" + adminPort))
            .output();
    assertThat(page).contains("200 OK").contains("serving");
  }

  private static String[] certificateOptions(String... further) {
    return with(
        new String[] {
          "--tls-cert-file", file("node.crt"),
          "--tls-key-file", file("node.key"),
          "--tls-ca-cert-file", file("ca.crt")
        },
        further);
  }
}
