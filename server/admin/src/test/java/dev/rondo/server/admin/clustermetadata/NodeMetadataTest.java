package dev.rondo.server.admin.clustermetadata;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.NodeId;
import dev.rondo.server.admin.doctor.Layouts;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.metadata.LegacyFormat;
import dev.rondo.server.metadata.MemoryDisk;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.metadata.Namespace;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class NodeMetadataTest {
  private final AtomicLong time = new AtomicLong();
  private final MemoryDisk file = new MemoryDisk();
  private final Metadata one = new Metadata(file, time::incrementAndGet, 1);
  private final Metadata two = new Metadata(new MemoryDisk(), time::incrementAndGet, 2);

  private void exchange() {
    one.save();
    two.merge(one.items(), two.joins());
    one.merge(two.items(), one.joins());
    assertThat(one.items()).isEqualTo(two.items());
  }

  private static SharedSettings settings(Metadata metadata, Config config) {
    SharedSettings settings = new SharedSettings(metadata, config, _ -> {});
    settings.start();
    return settings;
  }

  @Test
  void bytesAreFixed() {
    one.put(Namespace.SETTINGS, "hz", null);
    one.append(Namespace.COMMANDS, "FLUSHALL", "ada");
    one.save();
    String legacy =
        """
        {"version":1,"sections":{"commands":{"2-1":{"time":2,"node":1,"text":"FLUSHALL","user":"ada"}},"settings":{"hz":{"time":1,"node":1}}}}\
        """;
    assertThat(LegacyFormat.LOGBOOK.decode(legacy.getBytes(UTF_8))).isEqualTo(file.load());
    assertThat(new Metadata(file, time::get, 1).items()).isEqualTo(one.items());
  }

  @Test
  void manyCommandsPushOutOnlyOlderCommands() {
    new EventList(one).add("a node is down");
    for (int i = 0; i < 3 * Namespace.COMMANDS.limit(); i++) {
      new EventList(i % 2 == 0 ? one : two).addCommand("command " + i, "ada");
    }
    exchange();
    assertThat(new EventList(two).all())
        .extracting(EventList.Event::text)
        .hasSize(Namespace.COMMANDS.limit() + 1)
        .startsWith("command 1499")
        .endsWith("command 1000", "a node is down");
  }

  @Test
  void nextKeeperContinuesTheEvents() {
    new EventList(one).observe(Layouts.of(1, "0u 1u 2d"));
    exchange();
    EventList events = new EventList(two);
    events.observe(Layouts.of(2, "0u 1u 2u"));
    assertThat(events.downSinceMillis(new NodeId(3))).isNotNull();
    events.observe(Layouts.of(2, "0d 1u 2u"));
    assertThat(events.downSinceMillis(new NodeId(3))).isNull();
    assertThat(events.all())
        .extracting(EventList.Event::text)
        .containsExactly(
            "rondo-2 is back.",
            "rondo-0 is down.",
            "Nodes in the ring: 3.",
            "rondo-2 is down.",
            "rondo-1 is up.",
            "rondo-0 is up.");
  }

  @Test
  void sharedSettingIsAppliedOnceAndCanBeTakenBack() {
    Config config = Config.defaults();
    config.set("timeout", "5");
    var _ = settings(two, config);
    SharedSettings first = settings(one, Config.defaults());
    first.share(List.of(new Config.Change("TIMEOUT", "7")), Namespace.SETTINGS, _ -> true);
    one.put(Namespace.SETTINGS, "of-a-later-version", "1");
    exchange();
    assertThat(config.format("timeout")).contains("7");
    config.set("timeout", "8");
    exchange();
    assertThat(config.format("timeout")).contains("8");
    assertThat(first.unshare("timeout")).isTrue();
    exchange();
    assertThat(config.format("timeout")).contains("5");
  }

  private static void share(SharedSettings settings, Namespace namespace, String timeout) {
    settings.share(List.of(new Config.Change("timeout", timeout)), namespace, _ -> true);
  }

  @Test
  void laterOfSetAndShareDecidesWhateverTheClockSays() {
    Config config = Config.defaults();
    config.set("timeout", "5");
    var _ = settings(two, config);
    SharedSettings first = settings(one, Config.defaults());
    List<Namespace> both = List.of(Namespace.SETTINGS, Namespace.TRANSIENT_SETTINGS);
    for (int i = 0; i < 4; i++) {
      time.set(1000 - 100 * i);
      share(first, both.get(i % 2), "1" + i);
      exchange();
      assertThat(config.format("timeout")).contains("1" + i);
    }

    assertThat(first.unshare("timeout")).isTrue();
    exchange();
    assertThat(config.format("timeout")).contains("5");
    assertThat(first.unshare("timeout")).isFalse();
  }

  @Test
  void onlyASharedValueSurvivesARestartOfAllNodes() {
    SharedSettings first = settings(one, Config.defaults());
    share(first, Namespace.SETTINGS, "7");
    share(first, Namespace.TRANSIENT_SETTINGS, "8");
    one.save();

    Config restarted = Config.defaults();
    var _ = settings(new Metadata(file, time::incrementAndGet, 1), restarted);
    assertThat(restarted.format("timeout")).contains("7");
  }

  @Test
  void refusedSettingIsNotShared() {
    SharedSettings first = settings(one, Config.defaults());
    assertThatThrownBy(() ->
            first.share(
                List.of(new Config.Change("timeout", "7"), new Config.Change("hz", "x")),
                Namespace.SETTINGS,
                _ -> true))
        .isInstanceOf(ConfigException.class);
    assertThat(first.values()).isEmpty();
  }
}
