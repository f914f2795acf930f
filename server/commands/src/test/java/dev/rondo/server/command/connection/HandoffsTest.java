package dev.rondo.server.command.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.server.command.Clients;
import dev.rondo.server.command.Clients.Client;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HandoffsTest {
  private static final String MOVING = ">4 $6 MOVING :7 :120 $13 10.0.0.2:6379";

  private final Client client =
      new Clients(clients -> ConnectionCommandsTest.rowsWith(clients, Handoffs.row())).connect();

  @BeforeEach
  void askForNotifications() {
    client.send("HELLO 3");
    assertThat(client.send("CLIENT MAINT_NOTIFICATIONS ON moving-endpoint-type internal-ip"))
        .isEqualTo("+OK");
  }

  private String offer(String host) {
    Handoffs.offer(client.session(), 7, _ -> new NodeAddress(host, 6379));
    return client.takePushed();
  }

  @Test
  void aClientIsNotifiedOnce() {
    assertThat(offer("10.0.0.2")).isEqualTo(MOVING);
    assertThat(offer("10.0.0.2")).isEmpty();
  }

  @Test
  void theTypeNoneGetsNoAddress() {
    client.send("CLIENT MAINT_NOTIFICATIONS ON moving-endpoint-type none");

    assertThat(offer("10.0.0.2")).isEqualTo(">4 $6 MOVING :7 :2 _");
  }

  @Test
  void aTransactionDelaysTheNotification() {
    client.send("MULTI");
    assertThat(offer("10.0.0.2")).isEmpty();

    client.send("DISCARD");
    assertThat(offer("10.0.0.2")).isEqualTo(MOVING);
  }

  @Test
  void anAddressOfIpv6IsNotSent() {
    assertThat(offer("fd00::2")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"CLIENT MAINT_NOTIFICATIONS OFF", "HELLO 2", "CLIENT TRACKING ON"})
  void noNotificationFollows(String command) {
    client.send(command);

    assertThat(offer("10.0.0.2")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"MAYBE", "ON x", "ON moving-endpoint-type x", "OFF moving-endpoint-type none"})
  void refusesOtherArguments(String arguments) {
    assertThat(client.send("CLIENT MAINT_NOTIFICATIONS " + arguments))
        .isEqualTo("-ERR syntax error");
  }
}
