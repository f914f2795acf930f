package dev.rondo.server.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UsersTest {
  private String requirepass = "";
  private final Users users = new Users(() -> requirepass, () -> false);

  private void set(String name, String rules) throws RuleException {
    users.change(name, List.of(rules.split(" ")), CommandNames.ANY);
  }

  private boolean accepts(String name, String password) {
    return users.authenticate(Text.bytes(name), Text.bytes(password)) != null;
  }

  @Test
  void aClientNeedsOneOfThePasswordsOfAnEnabledUser() throws RuleException {
    set("bob", "on >one >two");
    set("eve", "off >one");

    assertThat(accepts("bob", "one")).isTrue();
    assertThat(accepts("bob", "two")).isTrue();
    assertThat(accepts("bob", "")).isFalse();
    assertThat(accepts("eve", "one")).isFalse();
    assertThat(accepts("nobody", "one")).isFalse();
    assertThat(accepts("default", "anything")).isTrue();
  }

  @Test
  void requirepassIsThePasswordOfTheDefaultUser() {
    requirepass = "secret";
    users.passwordRequired();

    assertThat(users.defaultAccount().needsNoPassword()).isFalse();
    assertThat(accepts("default", "secret")).isTrue();
    assertThat(accepts("default", "other")).isFalse();
    assertThat(users.configLines()).as("requirepass says it all").isEmpty();

    requirepass = "";
    users.passwordRequired();

    assertThat(users.defaultAccount().needsNoPassword()).isTrue();
  }

  @Test
  void aMistakeLeavesTheUserAsItWas() throws RuleException {
    set("bob", "on nopass ~a");

    assertThatThrownBy(() -> set("bob", "off ~b nonsense")).isInstanceOf(RuleException.class);
    assertThatThrownBy(() -> set("new", "on nonsense")).isInstanceOf(RuleException.class);

    assertThat(users.all().stream().map(User::line))
        .containsExactly(
            "user bob on nopass ~a resetchannels -@all", "user default on nopass ~* &* +@all");
  }

  @Test
  void clientsOfADeletedUserMayDoNothing() throws RuleException {
    set("bob", "on nopass ~* &* +@all");
    Account bob = Objects.requireNonNull(users.authenticate(Text.bytes("bob"), new byte[0]));
    assertThat(bob.isUnrestricted()).isTrue();

    assertThat(users.delete(List.of("bob", "nobody", "default"))).isEqualTo(1);

    assertThat(bob.isUnrestricted()).isFalse();
    assertThat(users.find("bob")).isNull();
    assertThat(users.find("default")).isNotNull();
  }

  @Test
  void theFileReplacesAllUsersOrNone(@TempDir Path directory) throws Exception {
    Path path = directory.resolve("users.acl");
    UserFile file = new UserFile(path, users);
    set("old", "on");
    Files.writeString(path, "user bob on >pw ~a +get\n\n  user carol off (~k +set)\n");

    file.load(CommandNames.ANY);

    assertThat(users.all().stream().map(User::name)).containsExactly("bob", "carol", "default");

    Files.writeString(path, "usr x\nuser bob on\nuser bob off\nuser dave >pw blub\nuser eve <pw\n");
    assertThatThrownBy(() -> file.load(CommandNames.ANY))
        .hasMessage(
            path
                + ":1: line should start with user keyword followed by the username. WARNING:"
                + " Duplicate user 'bob' found on line 3. "
                + path
                + ":4: Error in applying operation 'blub': Syntax error. "
                + path
                + ":5: Error in applying operation '<(redacted)': The password you are trying to"
                + " remove from the user does not exist. WARNING: ACL errors detected, no change to"
                + " the previously active ACL rules was performed");
    assertThat(users.all().stream().map(User::name)).containsExactly("bob", "carol", "default");
  }

  @Test
  void onlyTheOwnerCanReadASavedFile(@TempDir Path directory) throws IOException, RuleException {
    Path path = directory.resolve("users.acl");
    set("bob", "on >pw ~a +get");

    new UserFile(path, users).save();

    assertThat(Files.readAllLines(path))
        .containsExactly(
            "user bob on #30c952fab122c3f9759f02a6d95c3758b246b4fee239957b2d4fee46e26170c4 ~a"
                + " resetchannels -@all +get",
            "user default on nopass ~* &* +@all");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
        .isEqualTo("rw-------");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
  void readsAFileWithAByteOrderMark(String charset, @TempDir Path directory) throws Exception {
    Path path = directory.resolve("users.acl");
    Files.writeString(path, "\uFEFFuser bob on >caf\u00E9\r\n", Charset.forName(charset));

    new UserFile(path, users).load(CommandNames.ANY);

    assertThat(users.authenticate(Text.bytes("bob"), Passwords.bytes("caf\u00E9"))).isNotNull();
  }

  @Test
  void namesAnInvisibleCauseOfAnError(@TempDir Path directory) throws IOException {
    Path path = Files.writeString(directory.resolve("users.acl"), "user bob on\u00A0nopass\n");

    assertThatThrownBy(() -> new UserFile(path, users).load(CommandNames.ANY))
        .hasMessageContaining(":1 has a non-breaking space or a control character.");
  }
}
