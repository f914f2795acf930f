package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.ServerKind;
import dev.rondo.compat.support.SharedServers;
import dev.rondo.compat.support.SharesServers;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Rules for the ACL categories that hold for every row of the command table. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SharesServers
class CategoriesTest {
  private record Row(
      String name, int arity, List<String> flags, List<String> categories, boolean hasKeys) {}

  private final List<Row> rows = new ArrayList<>();
  private RedisUnderTest node;

  @BeforeAll
  void readTheTable(SharedServers servers) {
    node = servers.get(ServerKind.RONDO);
    try (RawClient client = node.connect()) {
      client.call("COMMAND").children().forEach(this::add);
    }
    assertThat(rows).hasSizeGreaterThan(350);
  }

  @AfterAll
  void removeUser() {
    try (RawClient admin = node.connect()) {
      admin.call("ACL", "DELUSER", "reader");
    }
  }

  private void add(Reply command) {
    List<Reply> fields = command.children();
    rows.add(
        new Row(
            fields.get(0).string(),
            (int) fields.get(1).integer(),
            texts(fields.get(2)),
            texts(fields.get(6)),
            !fields.get(8).children().isEmpty()));
    fields.get(9).children().forEach(this::add);
  }

  private static List<String> texts(Reply list) {
    return list.children().stream().map(Reply::string).toList();
  }

  @Test
  void noCommandOfTheCategoryConnectionTouchesData() {
    assertThat(rows)
        .filteredOn(row -> row.categories().contains("@connection"))
        .isNotEmpty()
        .filteredOn(row ->
            row.hasKeys() || row.flags().contains("write") || row.flags().contains("readonly"))
        .isEmpty();
  }

  @Test
  void aUserWhoMayOnlyReadCanRunNothingThatWrites() {
    try (RawClient admin = node.connect()) {
      admin.call(
          "ACL", "SETUSER", "reader", "on", "nopass", "~*", "-@all", "+@read", "+@connection");

      assertThat(rows)
          .filteredOn(row -> row.flags().contains("write"))
          .hasSizeGreaterThan(100)
          .filteredOn(row -> !dryRun(admin, row).contains("has no permissions to run"))
          .isEmpty();

      admin.call("AUTH", "reader", "any");
      assertThat(admin.call("AT", "ONE", "SET", "k", "v").encode()).startsWith("-NOPERM");
    }
  }

  private static String dryRun(RawClient admin, Row row) {
    Stream<String> call =
        Stream.concat(Stream.of(row.name().split("\\|")), Stream.generate(() -> "1"))
            .limit(Math.abs(row.arity()));
    return admin
        .call(Stream.concat(Stream.of("ACL", "DRYRUN", "reader"), call).toArray(String[]::new))
        .encode();
  }

  @Test
  void whatChangesTheClusterOrItsBackupsNeedsAnAdministrator() {
    List<String> onlyShowing =
        List.of(
            "members",
            "plan",
            "ranges",
            "help",
            "countkeysinslot",
            "getkeysinslot",
            "info",
            "keyslot",
            "links",
            "myid",
            "myshardid",
            "nodes",
            "shards",
            "slot-stats",
            "slots");

    assertThat(rows)
        .filteredOn(row -> row.name().matches("(cluster|backup|rebalance)\\|.*"))
        .filteredOn(row -> !onlyShowing.contains(row.name().substring(row.name().indexOf('|') + 1)))
        .isNotEmpty()
        .allSatisfy(row -> assertThat(row.categories()).contains("@admin", "@dangerous"));
  }
}
