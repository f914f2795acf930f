package dev.rondo.server.edge.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.NetworkSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How many clients a limit of open files allows. */
final class ClientLimitTest {
  private final Config config = Config.defaults();

  @ParameterizedTest
  @CsvSource({
    "1024, false, 512",
    "4096, false, 2816",
    "4096, true, 2216",
    "1048576, true, 1046696",
    "9223372036854775807, false, 2147483647",
  })
  void theNodeKeepsWhatItOpensItself(long maxOpenFiles, boolean isCluster, int clients) {
    assertThat(ClientLimit.maxClients(maxOpenFiles, isCluster)).isEqualTo(clients);
  }

  @Test
  void aSettingThatIsTooHighIsLowered() {
    ClientLimit.enforce(config, 4096, false);
    assertThat(config.get(NetworkSettings.MAXCLIENTS)).isEqualTo(2816);
    assertThat(config.format("maxclients")).contains("2816");
  }

  @Test
  void fittingValueStays() {
    ClientLimit.enforce(config, 20_000, false);
    assertThat(config.get(NetworkSettings.MAXCLIENTS)).isEqualTo(10_000);
  }

  @Test
  void itCannotBeRaisedAboveTheLimitLater() {
    ClientLimit.enforce(config, 4096, false);
    config.set("maxclients", "100");
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> config.set("maxclients", "3000"))
        .satisfies(refused ->
            assertThat(refused.redisError())
                .isEqualTo(
                    "ERR CONFIG SET failed (possibly related to argument 'maxclients') - The"
                        + " operating system is not able to handle the specified number of"
                        + " clients, try with 2816"));
    assertThat(config.get(NetworkSettings.MAXCLIENTS)).isEqualTo(100);
  }

  @Test
  void theSentinelPortSharesTheDescriptorsOfTheClients() {
    ClientLimit limit = ClientLimit.enforce(config, 1024, false);
    assertThat(limit.tryConnectSentinel(511)).isTrue();
    assertThat(limit.tryConnectSentinel(511)).isFalse();
    assertThat(limit.ofDataPorts()).isEqualTo(511);
    limit.sentinelDisconnected();
    assertThat(limit.ofDataPorts()).isEqualTo(512);
  }
}
