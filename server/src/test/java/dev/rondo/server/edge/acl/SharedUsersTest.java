package dev.rondo.server.edge.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.edge.acl.UserCatalog.Change;
import dev.rondo.server.support.catalog.CatalogStore;
import dev.rondo.server.support.catalog.Exchange;
import dev.rondo.server.support.catalog.Stamp;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Users of several nodes, and the bytes of {@code server/USERS.md}. */
final class SharedUsersTest {
  private final AtomicLong time = new AtomicLong();
  private final Node one = new Node(1);
  private final Node two = new Node(2);

  /** A node that can be started again. */
  private final class Node implements CatalogStore {
    private final long number;
    private byte @Nullable [] saved;
    private Users users = new Users(() -> "", () -> false);
    private SharedUsers shared;

    Node(long number) {
      this.number = number;
      this.shared = start();
    }

    private SharedUsers start() {
      SharedUsers started =
          new SharedUsers(users, this, time::incrementAndGet, number, Runnable::run);
      started.start();
      return started;
    }

    /** Starts again with these users in its config file. */
    void restart(String... lines) throws RuleException {
      users = new Users(() -> "", () -> false);
      users.load(Arrays.asList(lines), CommandNames.ANY);
      shared = start();
    }

    void set(String name, String rules) throws RuleException {
      users.change(name, List.of(rules.split(" ")), CommandNames.ANY);
      shared.sharing(Exchange.ALONE).publish(Sharing.UNANSWERED);
    }

    void delete(String name) {
      users.delete(List.of(name));
      shared.sharing(Exchange.ALONE).publish(Sharing.UNANSWERED);
    }

    void learnFrom(Node other) {
      shared.merge(other.shared.bytes());
    }

    List<String> names() {
      return users.all().stream().map(User::name).toList();
    }

    String rules(String name) {
      Account account = users.find(name);
      return account == null ? "none" : account.user().rules();
    }

    @Override
    public byte @Nullable [] load() {
      return saved;
    }

    @Override
    public void save(byte[] catalog) {
      saved = catalog;
    }
  }

  @Test
  void theLatestChangeCountsOnEveryNode() throws RuleException {
    one.set("bob", "on >pw ~a +get");
    two.set("bob", "on nopass ~b +get");
    one.learnFrom(two);
    two.learnFrom(one);

    assertThat(one.rules("bob")).isEqualTo("on nopass ~b resetchannels -@all +get");
    assertThat(two.rules("bob")).isEqualTo(one.rules("bob"));
    assertThat(two.shared.digest()).isEqualTo(one.shared.digest());

    two.delete("bob");
    one.learnFrom(two);

    assertThat(one.names()).containsExactly("default");
  }

  @Test
  void changesSurviveRestartsAndFilesCountForOtherUsers() throws RuleException {
    one.set("bob", "on nopass ~new");
    one.set("gone", "on");
    one.delete("gone");

    one.restart("bob on nopass ~old", "gone on", "carol on nopass ~file");

    assertThat(one.names()).containsExactly("bob", "carol", "default");
    assertThat(one.rules("bob")).startsWith("on nopass ~new ");
    assertThat(one.rules("carol")).startsWith("on nopass ~file ");
  }

  @Test
  void aClientSeesAChangeThatAnotherNodeMade() throws RuleException {
    one.set("bob", "on nopass ~* &* +@all");
    two.learnFrom(one);
    Account bob = Objects.requireNonNull(two.users.authenticate(Text.bytes("bob"), new byte[0]));
    assertThat(bob.isUnrestricted()).isTrue();

    one.set("bob", "-@all");
    two.learnFrom(one);

    assertThat(bob.isUnrestricted()).isFalse();
  }

  @Test
  void theCatalogHasTheseBytes() {
    UserCatalog catalog =
        UserCatalog.EMPTY
            .with("b", new Change(new Stamp(258, 7), "on"))
            .with("a", new Change(new Stamp(1, -1), null));
    String hex =
        "01"
            + "00000002"
            + ("00000001" + "61" + "0000000000000001" + "ffffffffffffffff" + "ffffffff")
            + ("00000001" + "62" + "0000000000000102" + "0000000000000007" + "00000002" + "6f6e");

    assertThat(HexFormat.of().formatHex(UserCatalogCodec.encode(catalog))).isEqualTo(hex);
    assertThat(UserCatalogCodec.decode(HexFormat.of().parseHex(hex)).all())
        .isEqualTo(catalog.all());
  }

  @Test
  void damagedBytesAreRefused() {
    byte[] whole =
        UserCatalogCodec.encode(
            UserCatalog.EMPTY.with("b", new Change(new Stamp(258, 7), "on >pw")));
    for (int length = 0; length < whole.length; length++) {
      byte[] part = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> one.shared.merge(part)).isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> one.shared.merge(Arrays.copyOf(whole, whole.length + 1)))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
