package dev.rondo.server.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rules and what they come to. The texts were recorded from Redis. */
final class UserEditorTest {
  private static final String PW =
      "#30c952fab122c3f9759f02a6d95c3758b246b4fee239957b2d4fee46e26170c4";

  private static final CommandNames NAMES =
      name ->
          switch (name) {
            case "get", "set", "select" -> CommandNames.Kind.COMMAND;
            case "config" -> CommandNames.Kind.CONTAINER;
            case "config|get", "config|set" -> CommandNames.Kind.SUBCOMMAND;
            default -> CommandNames.Kind.UNKNOWN;
          };

  private static User edited(String... rules) throws RuleException {
    return UserEditor.edit(User.created("u", false), Arrays.asList(rules), NAMES, false);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '=',
      value = {
        "on nopass = on nopass resetchannels -@all",
        "on >pw = on PW resetchannels -@all",
        "nopass >pw >pw = off PW resetchannels -@all",
        ">pw nopass = off nopass resetchannels -@all",
        ">pw <pw = off resetchannels -@all",
        ">pw resetpass = off resetchannels -@all",
        "skip-sanitize-payload = off skip-sanitize-payload resetchannels -@all",
        "~a ~a %R~a %W~a &c &c ~b = off ~a ~b resetchannels &c -@all",
        "%R~x:* %W~y:* %RW~z &ch* = off %R~x:* %W~y:* ~z resetchannels &ch* -@all",
        "%r~x %w~x = off ~x resetchannels -@all",
        "ALLKEYS AllChannels +@ALL = off ~* &* +@all",
        "allkeys resetkeys allchannels resetchannels allcommands = off resetchannels +@all",
        "+GET +Set = off resetchannels -@all +get +set",
        "+@read -get +get = off resetchannels -@all +@read +get",
        "+select|0 +select|1 = off resetchannels -@all +select|0 +select|1",
        "+select|0 -select +select|2 = off resetchannels -@all -select +select|2",
        "+@all -config|set -config = off resetchannels +@all -config",
        "+get nocommands = off resetchannels -@all",
        "(+set ~k*) (%R~q +@all &*) = off resetchannels -@all (~k* resetchannels -@all +set) (%R~q &* +@all)",
        "() = off resetchannels -@all (resetchannels -@all)",
        "(+get) clearselectors = off resetchannels -@all",
        "on >pw ~* +@all (+get) reset = off sanitize-payload resetchannels -@all",
      })
  void rulesComeTo(String rules, String shown) throws RuleException {
    User user = edited(rules.split(" "));

    assertThat(user.rules()).isEqualTo(shown.replace("PW", PW));
    assertThat(user.line()).isEqualTo("user u " + user.rules());
    assertThat(edited(user.rules().split(" ")).rules())
        .as("what is shown makes the same user again")
        .isEqualTo(user.rules());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '=',
      value = {
        "foo = foo = Syntax error",
        "+foo = +foo = Unknown command or category name in ACL",
        "+@foo = +@foo = Unknown command or category name in ACL",
        "-get|x = -get|x = Unknown command or category name in ACL",
        "+config|foo = +config|foo = Unknown command or category name in ACL",
        "+get|x|y = +get|x|y = Unknown command or category name in ACL",
        "+select| = +select| = Syntax error",
        "+config|get|x = +config|get|x = Allowing first-arg of a subcommand is not supported",
        "%X~a = %X~a = Syntax error",
        "%~a = %~a = Syntax error",
        "%RR~a = %RR~a = Syntax error",
        "<pw = <(redacted) = The password you are trying to remove from the user does not exist",
        "(on) = (on) = Syntax error",
        "(>pw) = (>(redacted) = Syntax error",
        "(+foo) = (+foo) = Unknown command or category name in ACL",
        ") = ) = Syntax error"
      })
  void invalidRuleIsNamedWithTheReason(String rule, String shown, String reason) {
    assertThatThrownBy(() -> edited("on", rule))
        .isInstanceOfSatisfying(
            RuleException.class,
            e ->
                assertThat(e.inSetUser())
                    .isEqualTo("Error in ACL SETUSER modifier '%s': %s".formatted(shown, reason)));
  }

  @Test
  void longReasonsAreThoseOfRedis() {
    assertThatThrownBy(() -> edited("allkeys", "~a"))
        .hasMessage(
            "Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and does not"
                + " have any effect. Try 'resetkeys' to start with an empty list of patterns");
    assertThatThrownBy(() -> edited("&*", "&a"))
        .hasMessage(
            "Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid and does"
                + " not have any effect. Try 'resetchannels' to start with an empty list of"
                + " channels");
    assertThatThrownBy(() -> edited("#ABC"))
        .hasMessage(
            "The password hash must be exactly 64 characters and contain only lowercase"
                + " hexadecimal characters");
    assertThatThrownBy(() -> edited("(+get", "~x"))
        .isInstanceOfSatisfying(
            RuleException.class,
            e ->
                assertThat(e.inSetUser())
                    .isEqualTo("Unmatched parenthesis in acl selector starting at '(+get'."));
  }

  @Test
  void theLastRuleThatConcernsACommandDecides() throws RuleException {
    User user = edited("+@read", "-get", "+config", "-config|set", "+select|0");
    CommandRules rules = user.selectors().getFirst().commands();

    assertThat(rules.allow("exists", () -> Set.of("read", "fast"), new byte[0])).isTrue();
    assertThat(rules.allow("get", () -> Set.of("read", "fast"), new byte[0])).isFalse();
    assertThat(rules.allow("config|get", () -> Set.of("slow"), new byte[0])).isTrue();
    assertThat(rules.allow("config|set", () -> Set.of("slow"), new byte[0])).isFalse();
    assertThat(rules.allow("select", () -> Set.of("fast"), Text.bytes("0"))).isTrue();
    assertThat(rules.allow("select", () -> Set.of("fast"), Text.bytes("1"))).isFalse();
  }

  @Test
  void aUserMayDoEverythingOnlyWithoutAnyExclusion() throws RuleException {
    assertThat(edited("~*", "&*", "+@all").mayDoEverything()).isTrue();
    assertThat(edited("~*", "&*", "+@all", "-get").mayDoEverything()).isFalse();
    assertThat(edited("~a", "&*", "+@all").mayDoEverything()).isFalse();
    assertThat(edited("~*", "&a", "+@all").mayDoEverything()).isFalse();
  }

  @Test
  void aUserIsNotPrintedWithItsPasswords() throws RuleException {
    assertThat(List.of(edited("on", ">pw"))).hasToString("[u]");
  }
}
