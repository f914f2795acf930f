package dev.rondo.server.admin.autopilot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatefulSetTest {
  @TempDir Path account;
  private HttpServer api;
  private StatefulSet set;
  private volatile int status = 200;
  private volatile String answer =
      "{'metadata': {'creationTimestamp': null}, 'spec': {'replicas': 4}}";
  private volatile String request = "";

  @BeforeEach
  void start() throws IOException {
    Files.writeString(account.resolve("namespace"), "shop");
    Files.writeString(account.resolve("token"), "first");
    api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    api.createContext(
        "/",
        exchange -> {
          try (exchange) {
            request =
                String.join(
                    " ",
                    exchange.getRequestMethod(),
                    exchange.getRequestURI().getPath(),
                    exchange.getRequestHeaders().getFirst("Authorization"),
                    new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(answer.replace('\'', '\042').getBytes(UTF_8));
          }
        });
    api.start();
    set =
        new StatefulSet(
            HttpClient.newHttpClient(),
            "http://127.0.0.1:" + api.getAddress().getPort(),
            account,
            "my-rondo-2");
  }

  @AfterEach
  void stop() {
    api.stop(0);
  }

  @Test
  void readsAndChangesThePodsWithTheLatestToken() throws IOException {
    assertThat(set.wanted()).isEqualTo(4);
    assertThat(request)
        .isEqualTo("GET /apis/apps/v1/namespaces/shop/statefulsets/my-rondo Bearer first ");
    Files.writeString(account.resolve("token"), "second");
    set.scale(4, 5);
    assertThat(request)
        .startsWith("PATCH")
        .containsSubsequence("my-rondo/scale Bearer second", "test", ":4}", "replace", ":5}");
  }

  @Test
  void deletedSetWantsNoPods() throws IOException {
    answer = answer.replace("'creationTimestamp': null", "'deletionTimestamp': 'today'");
    assertThat(set.wanted()).isZero();
    status = 404;
    assertThat(set.wanted()).isZero();
  }

  @Test
  void failureIsNoDeletion() {
    answer = "[";
    assertThatThrownBy(set::wanted).isInstanceOf(IOException.class);
    status = 503;
    assertThatThrownBy(set::wanted).hasMessageContaining("503");
  }

  @Test
  void knowsOnlyItsOwnPods() {
    assertThat(Stream.of("my-rondo-11", "other-3", "").map(set::numberOf))
        .containsExactly(11, -1, -1);
  }

  @ParameterizedTest
  @ValueSource(ints = {401, 403})
  void aLastingDenialIsNoDeletion(int denial) {
    status = denial;
    for (int i = 0; i < 31; i++) {
      assertThatThrownBy(set::wanted).isInstanceOf(Pods.DeniedException.class);
    }
  }
}
