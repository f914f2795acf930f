package dev.rondo.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DirectPortSettingTest {
  @ParameterizedTest
  @CsvSource({
    "no, 6379, 0, 0, -1, 0",
    "yes, 6379, 0, 0, -1, 26379",
    "yes, 6379, 0, 26379, -1, 36379",
    "yes, 0, 6380, 0, -1, 26380",
    "yes, 6379, 6380, 0, -1, 26379",
    "yes, 45535, 0, 0, -1, 65535",
    "yes, 45536, 0, 0, -1, 0",
    "yes, 6379, 0, 0, 0, 0",
    "yes, 6379, 0, 0, 6381, 6381"
  })
  void configGetShowsThePortInUse(
      String cluster, int port, int tls, int sentinel, int direct, String expected) {
    SettingValues values =
        SettingValues.DEFAULTS
            .with(ClusterSettings.ENABLED, cluster.equals("yes"))
            .with(NetworkSettings.PORT, port)
            .with(TlsSettings.PORT, tls)
            .with(FailoverSettings.SENTINEL_PORT, sentinel)
            .with(ClusterSettings.DIRECT_PORT, direct);
    assertThat(new Config(values, null, SettingValues.DEFAULTS).find(List.of("direct-port")))
        .containsEntry("direct-port", expected);
  }
}
