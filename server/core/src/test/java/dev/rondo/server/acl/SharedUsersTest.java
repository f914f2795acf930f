package dev.rondo.server.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.metadata.Exchange;
import dev.rondo.server.metadata.MemoryDisk;
import dev.rondo.server.metadata.Metadata;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Commands and edited files change the users of every node, and old files do not. */
final class SharedUsersTest {
  private static final String[] FIRST_FILE = {"shop on >first", "former on >first"};

  private final AtomicLong time = new AtomicLong();
  private final Node one = new Node(1);
  private final Node two = new Node(2);

  /** A node that can be started again. */
  private final class Node implements Users.Listener {
    final long number;
    final MemoryDisk disk = new MemoryDisk();
    final List<String> disconnected = new ArrayList<>();
    boolean wasMember;
    Metadata metadata;
    Users users;
    SharedUsers shared;

    Node(long number) {
      this.number = number;
    }

    /** Starts without contact to the other node. */
    void boot(String requirepass, String... lines) throws RuleException {
      metadata = new Metadata(disk, time::incrementAndGet, number);
      users = new Users(() -> requirepass, () -> false);
      load(lines);
      shared = new SharedUsers(users, metadata, Runnable::run, Exchange.ALONE);
      shared.start(false, wasMember);
      users.listener(this);
    }

    void start(String requirepass, String... lines) throws RuleException {
      boot(requirepass, lines);
      confirm();
    }

    void confirm() {
      exchange();
      shared.confirm();
      exchange();
    }

    void load(String... lines) throws RuleException {
      users.load(List.of(lines), CommandNames.ANY);
    }

    void set(String name, String rules) throws RuleException {
      users.change(name, List.of(rules.split(" ")), CommandNames.ANY);
      metadata.save();
    }

    List<String> passwords(String name) {
      return Stream.of("first", "second", "third")
          .filter(each -> users.authenticate(Text.bytes(name), Text.bytes(each)) != null)
          .toList();
    }

    @Override
    public void changed(Account account) {}

    @Override
    public void deleted(Account account) {
      disconnected.add(account.name());
    }
  }

  private void exchange() {
    if (two.metadata != null) {
      one.metadata.merge(two.metadata.items(), one.metadata.joins());
      two.metadata.merge(one.metadata.items(), two.metadata.joins());
    }
  }

  @BeforeEach
  void startFirstNode() throws RuleException {
    one.start("first", FIRST_FILE);
  }

  private void startSecondNode() throws RuleException {
    two.start("first", FIRST_FILE);
  }

  private void assertValid(String name, String... passwords) {
    exchange();
    assertThat(one.passwords(name)).containsExactly(passwords);
    assertThat(two.passwords(name)).containsExactly(passwords);
  }

  @Test
  void newSecretWinsOverACommandAndAnOldOneRevivesNothing() throws RuleException {
    startSecondNode();
    one.set("default", "resetpass >second -keys");
    two.start("third", FIRST_FILE);
    assertValid("default", "third");
    assertThat(one.users.defaultAccount().user().rules()).endsWith("-keys");
    assertThat(two.shared.outdated()).isEmpty();
    for (String old : List.of("first", "second", "")) {
      two.start(old, FIRST_FILE);
      assertValid("default", "third");
      assertThat(two.shared.outdated()).containsExactly("default");
    }
  }

  @Test
  void bothPasswordsStayValidWhileTheSecretIsRolledOut() throws RuleException {
    startSecondNode();
    one.set("default", ">second");
    one.start("second", FIRST_FILE);
    two.start("second", FIRST_FILE);
    assertValid("default", "first", "second");
    assertThat(one.shared.outdated()).isEmpty();
    one.shared.sharePassword(() -> {});
    assertValid("default", "second");
  }

  @Test
  void nodeThatWasDownDoesNotSpreadAPasswordThatWasRevokedMeanwhile() throws RuleException {
    startSecondNode();
    one.set("default", "resetpass >second");
    one.set("default", "resetpass >third");
    two.boot("second", FIRST_FILE);
    assertThat(two.passwords("default")).containsExactly("second");
    two.confirm();
    assertValid("default", "third");
    assertThat(two.disconnected).containsExactly("default");
  }

  @Test
  void commandAfterAStartWinsOverItsConfiguration() throws RuleException {
    startSecondNode();
    two.boot("second", FIRST_FILE);
    one.set("default", "resetpass >third");
    two.confirm();
    assertValid("default", "third");
  }

  @Test
  void newNodeRevivesNothingEvenIfItStartsAlone() throws RuleException {
    one.start("second", "shop on >second");
    two.boot("first", FIRST_FILE);
    two.shared.confirm();
    assertValid("default", "second");
    assertValid("shop", "second");
    assertValid("former");
  }

  @Test
  void newNodeOnlyAddsUsers() throws RuleException {
    two.start("second", "shop on >second", "added on >second");
    assertValid("default", "first");
    assertValid("shop", "first");
    assertValid("former", "first");
    assertValid("added", "second");
    one.start("second", FIRST_FILE);
    assertValid("default", "second");
  }

  @Test
  void editedFileWinsAtARestartAndTheOldFileChangesNothing() throws RuleException {
    startSecondNode();
    one.set("shop", "+ping");
    one.set("former", "+ping");
    one.start("first", "shop on >second", "added on >second");
    one.start("first", FIRST_FILE);
    assertValid("shop", "second");
    assertValid("former");
    assertValid("added", "second");
    two.start("first", "shop on >first +get");
    assertValid("shop", "second");
  }

  @Test
  void startWithoutTheFileDeletesNobody() throws RuleException {
    startSecondNode();
    two.start("first");
    assertValid("shop", "first");
    assertThat(two.shared.outdated()).containsExactly("former", "shop");
  }

  @Test
  void lateRestartDoesNotDeleteARecreatedUser() throws RuleException {
    startSecondNode();
    one.start("first", FIRST_FILE[0]);
    one.set("former", "on >third");
    two.start("first", FIRST_FILE[0]);
    assertValid("former", "third");
  }

  @Test
  void userThatIsRemovedFromASavedFileIsDeleted() throws RuleException {
    startSecondNode();
    one.set("added", "on >second");
    one.users.saved(one.users.all());
    one.start("first", FIRST_FILE);
    assertValid("added");
    assertValid("default", "first");
  }

  @Test
  void aclLoadAlwaysWinsButRevivesNoRequirepass() throws RuleException {
    startSecondNode();
    one.set("default", "resetpass >third");
    one.set("shop", "+ping");
    one.set("added", "on >first");
    one.load("shop on >second");
    assertValid("shop", "second");
    assertValid("former");
    assertValid("added");
    assertValid("default", "third");
    two.load(FIRST_FILE);
    assertValid("shop", "first");
    assertValid("former", "first");
  }

  @Test
  void passwordThatWasOverriddenBeforeTheUpgradeStaysRevoked() throws RuleException {
    two.wasMember = true;
    two.start("second");
    two.start("third");
    two.start("second");
    assertValid("default", "third");
  }

  @Test
  void passwordThatIsRevokedRightAfterAStartStaysRevoked() throws RuleException {
    startSecondNode();
    two.boot("second", FIRST_FILE);
    two.set("default", "resetpass >third");
    two.confirm();
    one.start("second", FIRST_FILE);
    assertValid("default", "third");
  }

  @Test
  void onlyChangesOfThisRunWithoutARingSurviveAJoin() throws RuleException {
    two.boot("first", FIRST_FILE);
    two.set("default", "resetpass >third");
    two.boot("first", FIRST_FILE);
    two.set("shop", "resetpass >second");
    two.users.delete(List.of("former"));
    two.metadata.yieldToCluster(1, false);
    two.metadata.joined();
    two.confirm();
    assertValid("default", "first");
    assertValid("shop", "second");
    assertValid("former");
  }
}
