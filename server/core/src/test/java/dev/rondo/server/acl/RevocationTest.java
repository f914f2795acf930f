package dev.rondo.server.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.json.Json;
import dev.rondo.server.metadata.Exchange;
import dev.rondo.server.metadata.MemoryDisk;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.metadata.MetadataCodec;
import dev.rondo.server.metadata.Namespace;
import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes change one user without knowing of each other's changes. Their clocks are far apart. */
final class RevocationTest {
  private static final String START = "on >old ~a &a +get +set";

  private static final class Node {
    final Users users = new Users(() -> "", () -> false);
    final Metadata metadata;

    Node(long number, long time) {
      metadata = new Metadata(new MemoryDisk(), new AtomicLong(time)::incrementAndGet, number);
      SharedUsers shared = new SharedUsers(users, metadata, Runnable::run, Exchange.ALONE);
      shared.start(false, false);
      shared.confirm();
    }

    Node run(String commands) throws RuleException {
      for (String rules : commands.split("; ", -1)) {
        if (rules.equals("delete")) {
          users.delete(List.of("u"));
        } else {
          users.change("u", Rules.words(rules), CommandNames.ANY);
        }
      }
      return this;
    }

    Node pull(Node other) {
      metadata.merge(
          MetadataCodec.decode(MetadataCodec.encode(other.metadata.items())), metadata.joins());
      return this;
    }

    /** What the user may do; "u" stands for its existence. */
    Set<String> rights() {
      Account account = users.find("u");
      if (account == null) {
        return Set.of();
      }
      User user = account.user();
      Selector own = user.selectors().getFirst();
      return Stream.of(
              Stream.of("u"),
              user.flags().stream().filter(Set.of("on", "nopass")::contains),
              Stream.of("old", "new", "other")
                  .filter(each -> Passwords.match(Text.bytes(each), user.passwords())),
              Stream.of("~a", "~b").filter(key -> user.mayRead(Text.bytes(key.substring(1)))),
              Stream.of("&a", "&b")
                  .filter(name -> own.allowsChannel(Text.bytes(name.substring(1)), false)),
              Stream.of("get", "set", "del")
                  .filter(name ->
                      own.commands()
                          .allow(
                              name,
                              () -> Set.of(name.equals("get") ? "read" : "write"),
                              new byte[0])))
          .flatMap(Function.identity())
          .collect(Collectors.toSet());
    }
  }

  private static Set<String> setOf(String words) {
    return words.isEmpty() ? Set.of() : Set.of(words.split(" "));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          off; on,                    true
          >new <old; >old <new,       true
          nopass; >old,               true
          delete; on >old,            true
          off; on; +del,              true
          -set; resetkeys,            false
          on >old,                    false
          reset on >old ~a +get,      false
          """)
  void aNodeLearnsOfChangedCredentialsEvenIfTheChangeWasUndoneBeforeItArrived(
      String commands, boolean endsLogins) throws RuleException {
    Node changing = new Node(1, 1000).run(START);
    Node other = new Node(2, 9000).pull(changing);
    Account account = Objects.requireNonNull(other.users.find("u"));
    long before = account.credentialChanges();

    other.pull(changing.run(commands));
    long after = account.credentialChanges();
    assertThat(after != before).isEqualTo(endsLogins);

    other.pull(changing.run("&b")).pull(changing.pull(other.run("~b")));
    assertThat(account.credentialChanges()).isEqualTo(after);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          >new <old,          +del,                   u on new ~a &a get set del
          <old,               >old >new,              u on new ~a &a get set
          <old; >old,         ~b,                     u on old ~a ~b &a get set
          resetpass >new,     >other,                 u on new ~a &a get set
          resetpass >new,     resetpass >other,       u on new other ~a &a get set
          resetpass >new,     nopass,                 u on new ~a &a get set
          resetpass,          resetpass >other,       u on ~a &a get set
          >new; <old,         reset on >old ~a +get,  u on new ~a get
          off,                off; on,                u old ~a &a get set
          -set,               +@all,                  u on old ~a &a get
          -set,               -get,                   u on old ~a &a
          -@write +del,       &b,                     u on old ~a &a &b get del
          resetkeys ~b,       allkeys,                u on old ~b &a get set
          clearselectors,     (~b +get),              u on old ~a &a get set
          reset +@all -set,   reset +@all -set,       u get del
          delete,             +del,                   ''
          delete; on >new,    +del,                   u on new
          """)
  void concurrentChangesMergeWhateverTheClocksSay(String first, String second, String expected)
      throws RuleException {
    for (int order = 0; order < 4; order++) {
      Node one = new Node(order % 2 == 0 ? 1 : 3, 1000).run(START);
      Node two = new Node(2, order < 2 ? 0 : 9000).pull(one);
      one.run(first).pull(two.run(second));
      assertThat(one.rights()).isEqualTo(setOf(expected)).isEqualTo(two.pull(one).rights());
      assertThat(one.pull(two.run("reset " + START)).rights())
          .isEqualTo(setOf("u on old ~a &a get set"));
    }
  }

  @Test
  void aRevocationThatHasArrivedButIsNotInEffectWasNotSeen() throws RuleException {
    Node one = new Node(1, 0).run(START);
    Node two = new Node(2, 0).pull(one);
    two.metadata.add(one.run("<old").metadata.items());
    assertThat(one.pull(two.run("+del")).rights()).contains("del").doesNotContain("old");
  }

  @Test
  void aChangeWithoutAVersionRevivesNothing() throws RuleException {
    Node late = new Node(1, 0);
    late.metadata.put(Namespace.USERS, "u", START);
    Node other = new Node(2, 0).pull(late).run("<old");
    for (int i = 0; i < 20; i++) { // the stamp must be later than that of the revocation
      late.metadata.put(Namespace.USERS, "u", START + " -set".repeat(i + 1));
    }
    assertThat(other.pull(late).rights()).contains("get").doesNotContain("old", "set");
  }

  @Test
  void aVersionHasFixedBytesAndABoundedSize() throws RuleException {
    assertThat(Json.of(UserVersion.after(List.of(), "a", 7, Set.of("KEYS"), "off")))
        .isEqualTo(
            "{\"node\":\"a\",\"seen\":{\"a\":7},\"revoked\":{\"KEYS\":7},\"rules\":\"off\"}");
    Node one = new Node(1, 0).run(START);
    Node stale = new Node(2, 9000).pull(one).run("resetpass >old");
    for (int i = 0; i < 100; i++) {
      one.run("resetpass >" + i);
    }
    assertThat(one.metadata.text(Namespace.USER_VERSIONS, "u 0000000000000001"))
        .hasSizeBetween(1, 3000);
    assertThat(one.pull(stale).rights()).doesNotContain("old");
  }

  private record Command(String rules, String grants, String revokes) {}

  private static final List<Command> COMMANDS =
      List.of(
          new Command("on", "on", ""),
          new Command("off", "", "on"),
          new Command(">old", "old", ""),
          new Command(">new", "new", ""),
          new Command("<old", "", "old"),
          new Command("resetpass", "", "old new"),
          new Command("+@all", "get set del", ""),
          new Command("+@write", "set del", ""),
          new Command("+set", "set", ""),
          new Command("+get", "get", ""),
          new Command("-set", "", "set"),
          new Command("-@write +del", "del", "set"),
          new Command("-@all +get", "get", "set del"),
          new Command("allkeys", "~a ~b", ""),
          new Command("resetkeys ~a", "~a", "~b"),
          new Command("off; delete", "", "on old new get set del ~a ~b"));

  /** A command, and the numbers of those that its node knew of. */
  private record Ran(Command command, Set<Integer> seen) {}

  @Test
  void inRandomHistoriesOnlyAGrantThatHasSeenARevocationUndoesIt() throws RuleException {
    long firstSeed = RandomSeed.get(0);
    for (long seed = firstSeed; seed < firstSeed + Effort.of(150, 5000); seed++) {
      Random random = new Random(seed);
      List<Node> nodes =
          IntStream.range(1, 5).mapToObj(i -> new Node(i, random.nextInt(9000))).toList();
      List<Set<Integer>> known = nodes.stream().<Set<Integer>>map(_ -> new HashSet<>()).toList();
      List<Ran> history = new ArrayList<>();
      for (int step = 0; step < 40; step++) {
        int at = random.nextInt(nodes.size());
        int from = random.nextInt(nodes.size());
        Command command = COMMANDS.get(random.nextInt(COMMANDS.size()));
        if (random.nextBoolean()) {
          nodes.get(at).pull(nodes.get(from));
          known.get(at).addAll(known.get(from));
        } else if (!command.rules().equals("<old") || nodes.get(at).rights().contains("old")) {
          nodes.get(at).run(command.rules());
          known.get(at).add(history.size());
          history.add(new Ran(command, Set.copyOf(known.get(at))));
        }
        assertThat(nodes.get(at).rights())
            .as("seed %d", seed)
            .noneMatch(right -> isRevoked(right, known.get(at), history));
      }
      nodes.forEach(nodes.getFirst()::pull);
      assertThat(nodes.stream().map(node -> node.pull(nodes.getFirst()).rights()).distinct())
          .as("seed %d", seed)
          .hasSize(1);
    }
  }

  private static boolean isRevoked(String right, Set<Integer> known, List<Ran> history) {
    List<Ran> grants =
        known.stream()
            .map(history::get)
            .filter(ran -> setOf(ran.command().grants()).contains(right))
            .toList();
    return known.stream()
        .filter(number -> setOf(history.get(number).command().revokes()).contains(right))
        .anyMatch(number -> grants.stream().noneMatch(grant -> grant.seen().contains(number)));
  }

  @Test
  void concurrentRevocationsKeepAnExceptionThatBothHave() throws RuleException {
    Node one = new Node(1, 0).run("-@all +get +ping -@write +del");
    Node two = new Node(2, 0).pull(one).run("-ping");
    assertThat(one.run("-get").pull(two).rights()).isEqualTo(setOf("u del"));
  }
}
