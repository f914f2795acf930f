package dev.rondo.server.admin.metrics;

import dev.rondo.server.acl.AccessLog.Reason;
import dev.rondo.server.admin.metrics.NodeStats.Clients;
import dev.rondo.server.admin.metrics.NodeStats.Database;
import dev.rondo.server.admin.metrics.NodeStats.Limits;
import dev.rondo.server.admin.metrics.NodeStats.Node;
import dev.rondo.server.admin.metrics.NodeStats.StoredData;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.edge.tls.TlsReport;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.store.Compression;
import dev.rondo.storage.store.StoreStatistics;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Statistics with a different number in every place. */
final class NodeStatsFixture {
  private static final long MB = 1L << 20;

  private NodeStatsFixture() {}

  static NodeStats stats() {
    return stats(null);
  }

  static NodeStats stats(@Nullable TlsReport certificates) {
    CommandStatistics commands = new CommandStatistics();
    commands.completed("get", 2_000, false);
    commands.completed("get", 3_000, true);
    commands.completed("config|set", 70_000, false);
    commands.rejected("set");
    ErrorStatistics errors = new ErrorStatistics();
    errors.count("WRONGTYPE no");
    errors.count("ERR no");
    errors.count("ERR no");
    return new NodeStats(
        node(),
        1_700_000_090_123_456L,
        new Clients(11, 12, 0, 13, 14, 15, 0, 0, 0, 0, 16, 17, 18, 19),
        new Limits(10_000, 10, "7.2.5"),
        new StoredData(90 * MB, 100 * MB, "allkeys-lru", true, 301, 302),
        new ProcessStats(
            100 * MB, 200 * MB, 400 * MB, 50 * MB, 60 * MB, 600 * MB, 24_000 * MB, 1.25, 0.5),
        new ServerStats(
            101,
            102,
            103,
            104,
            105,
            106,
            107,
            108,
            109,
            110,
            303,
            111.6,
            2_048,
            3_072,
            500 * MB,
            304,
            305,
            306,
            1_700_000_080_000L,
            307,
            0,
            308),
        store(),
        new NodeStats.Saves(
            true, 1_700_000_089_000L, false, 3_456, 1_700_000_088_000L, 7, 1, 501, true, 502, 503),
        new NodeStats.Scripts(601, 2048, 602, 603, 1024),
        commands.stats(),
        errors.stats(),
        Map.of(Reason.AUTH, 401L, Reason.COMMAND, 402L, Reason.KEY, 403L, Reason.CHANNEL, 404L),
        Config.defaults().get(MonitoringSettings.LATENCY_TRACKING_INFO_PERCENTILES),
        List.of(
            new Database(0, 1_000, 900, 60_000, sample()),
            new Database(3, 5, 0, 0, new KeySample()),
            new Database(4, 0, 0, 0, sample())),
        List.of(new NodeStats.EventLoop(5, 51, 52), new NodeStats.EventLoop(6, 56, 56)),
        certificates);
  }

  private static KeySample sample() {
    KeySample sample = new KeySample();
    Dot dot = new Dot(1, 1, 1);
    for (int length : List.of(0, 5, 7, 3000)) {
      sample.add(entry(DataType.STRING, SingleElement.of(dot, new byte[length])), 0);
    }
    ElementEdits fields = new ElementEdits();
    fields.put(new byte[1], HashFields.encode(new byte[1], 1_800_000_000_000L));
    sample.add(entry(DataType.HASH, MapElements.of(fields, dot)), 0);
    return sample;
  }

  private static Entry entry(DataType type, Elements elements) {
    return new Entry(type, RowVersion.EMPTY, Entry.NO_EXPIRY, 0, elements);
  }

  static Node node() {
    return new Node(
        "1.2.3",
        "Linux 6.1 amd64",
        "0123456789abcdef0123456789abcdef01234567",
        4_242,
        6379,
        0,
        List.of("*", "-::*"),
        "",
        1_699_900_000_000L,
        "epoll",
        2,
        "/usr/bin/java",
        "/etc/rondo.conf",
        false,
        false);
  }

  static StoreStatistics store() {
    return new StoreStatistics(
        201,
        202,
        20 * MB,
        10 * MB,
        30 * MB,
        2 * MB,
        900 * MB,
        1_005,
        211,
        206,
        3,
        207,
        208,
        209,
        210,
        true,
        new Compression.Stats(3.25, 2048 * MB, 2, 7, false));
  }
}
