package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.Reply;
import java.util.List;

/** Lets all nodes of a shared server require a password for the time of a test. */
final class TemporaryPassword {
  private final List<RawClient> admins;

  TemporaryPassword(RedisUnderTest server, String password) {
    admins = server.nodes().stream().map(RedisUnderTest::connect).toList();
    // a connection that has logged in stays so when the password changes
    admins.forEach(admin -> admin.call("AUTH", "default", "any"));
    set(password);
  }

  private void set(String password) {
    for (RawClient admin : admins) {
      assertThat(admin.call("CONFIG", "SET", "requirepass", password)).isEqualTo(Reply.line("+OK"));
    }
  }

  void remove() {
    set("");
    admins.forEach(RawClient::close);
  }
}
