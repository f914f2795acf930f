package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.lettuce.core.api.StatefulRedisConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.SslVerifyMode;
import redis.clients.jedis.exceptions.JedisConnectionException;

/** Clients and nodes that encrypt their connections, with certificates of an own authority. */
class TlsClientsTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @TempDir Path certificates;

  @BeforeEach
  void prepare() {
    RondoProcess.requirePackaged();
    certify("node", "app");
  }

  private void certify(String... names) {
    List<String> command =
        new ArrayList<>(List.of("../scripts/certificates", certificates.toString()));
    command.addAll(List.of(names));
    assertThat(Program.run(LIMIT, "", command).exitCode()).isZero();
  }

  private String file(String name) {
    return certificates.resolve(name).toString();
  }

  private String[] options(int port, String... further) {
    List<String> all =
        new ArrayList<>(
            List.of(
                "--tls-port", Integer.toString(port),
                "--tls-cert-file", file("node.crt"),
                "--tls-key-file", file("node.key"),
                "--tls-ca-cert-file", file("ca.crt")));
    all.addAll(List.of(further));
    return all.toArray(String[]::new);
  }

  private static int freePort() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private Program.Result redisCli(int port, String... words) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "redis-cli", "-p", Integer.toString(port), "--tls", "--cacert", file("ca.crt")));
    command.addAll(List.of(words));
    return Program.run(LIMIT, "", command);
  }

  private Jedis jedis(int port) {
    return new Jedis(
        "127.0.0.1",
        port,
        DefaultJedisClientConfig.builder()
            .sslOptions(
                redis.clients.jedis.SslOptions.builder()
                    .sslVerifyMode(SslVerifyMode.INSECURE)
                    .build())
            .build());
  }

  @Test
  void clientsWithACertificateAreServed() {
    int port = freePort();
    try (RondoProcess node = RondoProcess.start(options(port))) {
      assertThat(node.port()).isEqualTo(port);
      assertThat(redisCli(port, "PING").output()).doesNotContain("PONG");
      String[] asApp = {"--cert", file("app.crt"), "--key", file("app.key")};
      assertThat(redisCli(port, with(asApp, "SET", "k", "v")).output()).isEqualTo("OK\n");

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
        String large = "x".repeat(5 << 20);
        connection.sync().set("large", large);
        assertThat(connection.sync().get("large")).isEqualTo(large);
      } finally {
        lettuce.shutdown();
      }
      assertThatThrownBy(() -> jedis(port).ping()).isInstanceOf(JedisConnectionException.class);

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
  }

  @Test
  void aCertificateLogsItsUserIn() {
    int port = freePort();
    certify("stranger");
    try (RondoProcess node = RondoProcess.start(options(port, "--tls-auth-clients-user", "CN"))) {
      assertThat(node.port()).isEqualTo(port);
      String[] asApp = {"--cert", file("app.crt"), "--key", file("app.key")};
      String[] asStranger = {"--cert", file("stranger.crt"), "--key", file("stranger.key")};
      assertThat(redisCli(port, with(asApp, "ACL", "WHOAMI")).output()).isEqualTo("default\n");
      redisCli(port, with(asApp, "ACL", "SETUSER", "app", "on", "~app:*", "+@all"));
      assertThat(redisCli(port, with(asApp, "ACL", "WHOAMI")).output()).isEqualTo("app\n");
      assertThat(redisCli(port, with(asApp, "GET", "other")).output())
          .isEqualTo("NOPERM No permissions to access a key\n\n");
      assertThat(redisCli(port, with(asStranger, "ACL", "WHOAMI")).output()).isEqualTo("default\n");
      assertThat(redisCli(port, with(asStranger, "ACL", "LOG")).output())
          .contains("tls-cert", "stranger");
    }
  }

  @Test
  void manyClientsConnectAtOnceAndNeedOneHello() {
    int port = freePort();
    try (RondoProcess node = RondoProcess.start(options(port, "--tls-auth-clients", "no"));
        Jedis connected = jedis(node.port())) {
      String storm = "redis-benchmark --tls --insecure -c 300 -n 300 -p " + port + " INCR served";
      assertThat(Program.run(LIMIT, "", List.of(storm.split(" "))).exitCode()).isZero();
      assertThat(connected.get("served")).isEqualTo("300");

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
    int port = freePort();
    try (RondoProcess node = RondoProcess.start(options(port, "--tls-auth-clients", "no"));
        Jedis before = jedis(port)) {
      assertThat(node.port()).isEqualTo(port);
      String serial = serial(before);
      AtomicBoolean stop = new AtomicBoolean();
      AtomicInteger served = new AtomicInteger();
      AtomicInteger failed = new AtomicInteger();
      Thread load =
          new Thread(
              () -> {
                while (!stop.get()) {
                  try (Jedis client = jedis(port)) {
                    client.set("k", "v");
                    served.incrementAndGet();
                  } catch (RuntimeException e) {
                    failed.incrementAndGet();
                  }
                }
              });
      load.start();
      certify("node");
      Awaitility.await().atMost(LIMIT).until(() -> !serial(before).equals(serial));
      int servedBefore = served.get();
      Awaitility.await().atMost(LIMIT).until(() -> served.get() > servedBefore + 10);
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

  @Test
  void nodesEncryptWhatTheySendEachOther() {
    try (RondoCluster cluster = RondoCluster.start(2, certificateOptions("--tls-cluster", "yes"));
        Jedis first =
            new Jedis(
                cluster.node(0).address().getHostString(), cluster.node(0).address().getPort());
        Jedis second =
            new Jedis(
                cluster.node(1).address().getHostString(), cluster.node(1).address().getPort())) {
      for (int i = 0; i < 50; i++) {
        first.set("key:" + i, "value");
        assertThat(second.get("key:" + i)).isEqualTo("value");
      }
    }
  }

  @Test
  void pagesForMonitoringAreEncrypted() {
    int port = freePort();
    String[] options =
        certificateOptions(
            "--admin-port",
            Integer.toString(port),
            "--admin-tls",
            "yes",
            "--tls-auth-clients",
            "no");
    try (RondoProcess node = RondoProcess.start(options)) {
      assertThat(node.port()).isNotEqualTo(port);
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
                      "127.0.0.1:" + port))
              .output();
      assertThat(page).contains("200 OK").contains("serving");
    }
  }

  private String[] certificateOptions(String... further) {
    return with(
        new String[] {
          "--tls-cert-file", file("node.crt"),
          "--tls-key-file", file("node.key"),
          "--tls-ca-cert-file", file("ca.crt")
        },
        further);
  }
}
