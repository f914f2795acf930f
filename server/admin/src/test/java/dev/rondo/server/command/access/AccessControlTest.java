package dev.rondo.server.command.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.acl.Sharing;
import dev.rondo.server.admin.commands.AclCommands;
import dev.rondo.server.admin.commands.MonitorCommand;
import dev.rondo.server.command.Background;
import dev.rondo.server.command.Clients;
import dev.rondo.server.command.Clients.Client;
import dev.rondo.server.command.connection.ConnectionCommands;
import dev.rondo.server.command.geo.GeoCommands;
import dev.rondo.server.command.pubsub.Broadcast;
import dev.rondo.server.command.pubsub.PubSubCommands;
import dev.rondo.server.command.sort.SortCommands;
import dev.rondo.server.command.streams.StreamCommands;
import dev.rondo.server.command.strings.StringCommands;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.transactions.TransactionCommands;
import dev.rondo.server.session.tracking.TrackedKeys;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What users may do, and what becomes of clients whose user may do less than before. */
final class AccessControlTest {
  private final Clients clients = new Clients(AccessControlTest::rows);
  private final Client admin = clients.connect();

  private static List<CommandSpec> rows(Clients clients) {
    return Stream.of(
            new AclCommands(
                    clients.users,
                    Sharing.NONE,
                    null,
                    clients.accessLog,
                    new Background(Runnable::run),
                    clients.clock)
                .rows(),
            new ConnectionCommands(
                    () -> "7.2.5",
                    false,
                    16,
                    clients.users,
                    clients.sessions,
                    new TrackedKeys(clients.sessions, () -> 0, () -> 0, () -> 0, 0),
                    clients.monitors,
                    clients.subscriptions,
                    clients.pause,
                    (_, _) -> false,
                    clients.clock)
                .rows(),
            new MonitorCommand(clients.monitors).rows(),
            new PubSubCommands(clients.subscriptions, Broadcast.NONE, () -> false, false).rows(),
            new TransactionCommands().rows(),
            new StringCommands(() -> 1 << 20).rows(),
            new SortCommands().rows(),
            new GeoCommands().rows(),
            new StreamCommands(clients.clock).rows())
        .flatMap(List::stream)
        .toList();
  }

  private Client logIn(String user) {
    Client client = clients.connect();
    assertThat(client.send("AUTH " + user + " pw")).isEqualTo("+OK");
    return client;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '>',
      value = {
        "+@all ~a > get a > +OK",
        "+@all ~a > get b > User bob has no permissions to access the 'b' key",
        "+@all ~a > mset a 1 b 1 > User bob has no permissions to access the 'b' key",
        "+@read ~* > set a 1 > User bob has no permissions to run the 'set' command",
        "+@all %R~a > get a > +OK",
        "+@all %R~a > set a 1 > User bob has no permissions to access the 'a' key",
        "+@all %R~a > lcs a a > +OK",
        "+@all %W~a > set a 1 > +OK",
        "+@all %W~a > set a 1 get > User bob has no permissions to access the 'a' key",
        "+@all %W~a > getdel a > User bob has no permissions to access the 'a' key",
        "+select|0 > select 0 > +OK",
        "+select|0 > select 1 > User bob has no permissions to run the 'select' command",
        "+client -client|id > client id > User bob has no permissions to run the 'client|id' command",
        "-@all > auth x > +OK",
        "+@all &a > publish a m > +OK",
        "+@all &a* > publish b m > User bob has no permissions to access the 'b' channel",
        "+@all &a* > psubscribe a > User bob has no permissions to access the 'a' channel",
        "+@all &a* > psubscribe a* > +OK",
        "+@all > unsubscribe a > +OK",
        "+@all ~a (~b +get) > get b > +OK",
        "+@all ~a (~b +get) > mget a b > User bob has no permissions to access the 'b' key",
        "+@all ~a > sort a by nosort > +OK",
        "+@all ~a > sort a by x* > BY option of SORT denied due to insufficient ACL permissions.",
        "+@all ~a > sort a get # > GET option of SORT denied due to insufficient ACL permissions.",
        "+@all %R~* > sort a by x* > +OK",
        "+@all ~a > sort a store b > User bob has no permissions to access the 'b' key",
        "+@all ~a ~STORE > georadius a 1 1 1 km STOREDIST STORE STORE b > User bob has no permissions to access the 'b' key",
        "+@all ~a ~STREAMS > xreadgroup count 1 group STREAMS a STREAMS b 0 > User bob has no permissions to access the 'b' key"
      })
  void oneSelectorHasToAllowTheWholeCall(String rules, String call, String answer) {
    admin.send("ACL SETUSER bob " + rules);

    String text = admin.send("ACL DRYRUN bob " + call).replaceFirst("^\\$\\d+ ", "");
    assertThat(text).isEqualTo(answer);
  }

  @Test
  void refusalsAreAnsweredAndLogged() {
    admin.send("ACL SETUSER bob on >pw ~a +@all -echo");
    Client bob = logIn("bob");

    assertThat(bob.send("GET secret")).isEqualTo("-NOPERM No permissions to access a key");
    assertThat(bob.send("ECHO x"))
        .isEqualTo("-NOPERM User bob has no permissions to run the 'echo' command");
    bob.send("MULTI");
    assertThat(bob.send("PUBLISH ch m")).isEqualTo("-NOPERM No permissions to access a channel");
    bob.send("DISCARD");
    clients.clock.advanceMillis(1500);

    String log = admin.send("ACL LOG");
    assertThat(log)
        .startsWith(
            "*3 *20 $5 count :1 $6 reason $7 channel $7 context $5 multi $6 object $2 ch $8 username"
                + " $3 bob $11 age-seconds $3 1.5 $11 client-info ")
        .contains(
            "*20 $5 count :1 $6 reason $7 command $7 context $8 toplevel $6 object $4 echo ",
            "*20 $5 count :1 $6 reason $3 key $7 context $8 toplevel $6 object $6 secret ")
        .endsWith(
            " $8 entry-id :0 $17 timestamp-created :1700000000000 $22 timestamp-last-updated"
                + " :1700000000000");
  }

  @Test
  void anUnknownUserAndAWrongPasswordAreLoggedWithoutThePassword() {
    admin.send("AUTH bob hunter2");

    assertThat(admin.send("ACL LOG"))
        .contains("$6 reason $4 auth ", "$6 object $4 AUTH $8 username $3 bob ")
        .doesNotContain("hunter2");
  }

  @Test
  void aClientThatMayNoLongerListenIsDisconnected() {
    admin.send("ACL SETUSER bob on >pw &a &b &p* +@all");
    Client channel = logIn("bob");
    Client pattern = logIn("bob");
    Client monitor = logIn("bob");
    Client other = logIn("bob");
    channel.send("SUBSCRIBE a");
    pattern.send("PSUBSCRIBE p*");
    monitor.send("MONITOR");
    other.send("SUBSCRIBE b");

    admin.send("ACL SETUSER bob resetchannels &b &p* -monitor");

    assertThat(channel.closed).isTrue();
    assertThat(pattern.closed).isFalse();
    assertThat(monitor.closed).isTrue();
    assertThat(other.closed).isFalse();

    admin.send("ACL DELUSER bob");

    assertThat(other.closed).isTrue();
    assertThat(admin.closed).isFalse();
  }

  @Test
  void generatedPasswordsHaveTheLengthAskedFor() {
    assertThat(admin.send("ACL GENPASS")).matches("\\$64 [0-9a-f]{64}");
    assertThat(admin.send("ACL GENPASS 5")).matches("\\$2 [0-9a-f]{2}");
    assertThat(admin.send("ACL GENPASS 4097"))
        .isEqualTo(
            "-ERR ACL GENPASS argument must be the number of bits for the output password, a"
                + " positive number up to 4096");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "+psync +replconf",
        "+@all -sync -module|load -pfdebug",
        "+@all -JSON.SET -@search -commandlog|reset",
        "alldbs (alldbs +get)"
      })
  void rulesMayNameWhatOnlyRedisOrValkeyHave(String rules) {
    assertThat(admin.send("ACL SETUSER bob " + rules)).isEqualTo("+OK");
  }

  @Test
  void aMisspeltCommandAndALimitToDatabasesAreRefused() {
    assertThat(admin.send("ACL SETUSER bob -psynk"))
        .endsWith("Unknown command or category name in ACL");
    assertThat(admin.send("ACL SETUSER bob db=0,1"))
        .contains("cannot be limited to some databases");
    assertThat(admin.send("ACL SETUSER bob resetdbs"))
        .contains("cannot be limited to some databases");
  }

  @Test
  void theLogNamesTheRefusedCommandAsTheClientsLastOne() {
    admin.send("ACL SETUSER bob on >pw +@all -echo");
    logIn("bob").send("ECHO x");

    assertThat(admin.send("ACL LOG")).contains(" cmd=echo ");
  }
}
