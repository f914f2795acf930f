package dev.rondo.server.tools.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.ConnectionLoop;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import javax.xml.parsers.DocumentBuilderFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs against a simulated server, which answers in the tick after each request. */
class BenchTest {
  private static final ServerAddress FIRST = new ServerAddress("first", 1, "", "", null, 3000);
  private static final ServerAddress SECOND = FIRST.at("second", 2);
  private static final RedisValue OK = new RedisValue.Text("OK");

  private final Servers servers = new Servers();
  private Routes routes = Routes.plain(List.of(FIRST, SECOND), 4);
  private Workload.Mix mix = Workload.Mix.STRINGS;
  private int sessions = 5000;
  private int connections = 4;
  private int rate = 1000;

  private static final class Servers implements ConnectionLoop {
    final Map<String, byte[]> values = new HashMap<>();
    final Set<String> keys = new HashSet<>();
    final List<Wire> wires = new ArrayList<>();
    final Map<Long, Runnable> events = new HashMap<>();
    final Set<ServerAddress> down = new HashSet<>();
    BiFunction<Wire, String, @Nullable RedisValue> interception = (_, _) -> null;
    boolean isStalled;
    long millis;

    void after(long delayMillis, Runnable event) {
      events.put(millis + delayMillis, event);
    }

    @Override
    public long nanos() {
      return millis * TICK_NANOS;
    }

    @Override
    public Link connect(ServerAddress address, Listener listener) {
      Wire wire = new Wire(address, listener);
      wires.add(wire);
      return wire;
    }

    @Override
    public void runWhile(BooleanSupplier tick) {
      while (tick.getAsBoolean()) {
        assertThat(++millis).isLessThan(60_000);
        events.getOrDefault(millis, () -> {}).run();
        List.copyOf(wires).forEach(Wire::serve);
      }
    }

    final class Wire implements Link {
      final ServerAddress address;
      final Listener listener;
      final Deque<byte[][]> requests = new ArrayDeque<>();
      int flushed;
      boolean isConnected;
      String previous = "";

      Wire(ServerAddress address, Listener listener) {
        this.address = address;
        this.listener = listener;
      }

      @Override
      public void send(byte[]... words) {
        requests.add(words);
      }

      @Override
      public void flush() {
        flushed = requests.size();
      }

      @Override
      public void close() {
        wires.remove(this);
      }

      void serve() {
        if (down.contains(address)) {
          listener.closed("down");
        } else if (!isConnected) {
          isConnected = true;
          listener.connected();
        } else if (!isStalled) {
          for (int left = flushed; left > 0; left--) {
            flushed--;
            byte[][] words = requests.remove();
            String command = new String(words[0], UTF_8);
            RedisValue reply = words.length == 1 ? OK : interception.apply(this, command);
            previous = command;
            listener.replied(reply == null ? execute(command, words) : reply);
          }
        }
      }

      RedisValue execute(String command, byte[][] words) {
        String key = new String(words[command.startsWith("EVAL") ? 3 : 1], UTF_8);
        keys.add(key);
        if (command.equals("SET") && !key.startsWith("own:n")) {
          values.put(key, words[2]);
        } else if (command.equals("GET")) {
          return values.containsKey(key)
              ? new RedisValue.Text(values.get(key))
              : new RedisValue.Nil();
        }
        return OK;
      }
    }
  }

  private Bench filled() throws IOException {
    Bench.Load load =
        new Bench.Load(
            4,
            connections,
            1,
            rate,
            Duration.ZERO,
            Duration.ofSeconds(5),
            Long.MAX_VALUE,
            Duration.ofSeconds(1),
            Duration.ofSeconds(3));
    Bench bench =
        new Bench(
            servers,
            routes,
            mix.isWeb()
                ? Workload.of(mix, "own:", 20, new SplittableRandom(1))
                : new SessionWorkload(
                    mix, "own:", sessions, 20, false, 60, new SplittableRandom(1)),
            load);
    bench.fill();
    return bench;
  }

  private static BenchReport measure(Bench bench) throws IOException {
    List<IntervalStats> printed = new ArrayList<>();
    List<String> bounds = new ArrayList<>();
    Bench.Period period =
        new Bench.Period() {
          @Override
          public void began() {
            bounds.add("began");
          }

          @Override
          public void ended() {
            bounds.add("ended");
          }
        };
    BenchReport report = bench.measure(printed::add, period);
    assertThat(bounds).containsExactly("began", "ended");
    assertThat(printed).isEqualTo(report.intervals());
    assertThat(printed.stream().mapToLong(IntervalStats::requests).sum())
        .isEqualTo(report.total().requests());
    return report;
  }

  @ParameterizedTest
  @EnumSource(names = {"STRINGS", "HASHES", "GROWING", "CHURN"})
  void keepsItsRateAndItsPrefix(Workload.Mix each) throws IOException {
    mix = each;
    BenchReport report = measure(filled());
    assertThat(report.intervals()).hasSize(5).allMatch(second -> second.requests() == 1000);
    assertThat(report.total().maxMillis()).isEqualTo(1);
    assertThat(servers.keys).isNotEmpty().allMatch(key -> key.startsWith("own:"));
  }

  @ParameterizedTest
  @CsvSource({
    "EXPRESS,2",
    "SPRING,4",
    "SPRING_INDEXED,8",
    "LOGIN,18",
    "PHP,4",
    "LIMITER,1",
    "TIMELINE,2",
    "POST,1",
    "LIKE,1",
    "PRESENCE,1",
    "COUNTER,1",
    "PAGE,5"
  })
  void aWebRequestWaitsForEachStep(Workload.Mix each, int roundTrips) throws IOException {
    mix = each;
    rate = 20;
    IntervalStats total = measure(filled()).total();
    assertThat(total.requests()).isEqualTo(100);
    assertThat(total.maxMillis()).isEqualTo(roundTrips);
    assertThat(total.errors() + total.missing()).isZero();
    assertThat(servers.keys).allMatch(key -> key.startsWith("own:"));
  }

  @Test
  void clientsShareAConnectionWithoutWaitingForEachOther() throws IOException {
    mix = Workload.Mix.PAGE;
    connections = 1;
    rate = 0;
    assertThat(measure(filled()).total().perSecond()).isEqualTo(4 * 1000 / 5);
    assertThat(servers.wires).hasSize(1);
  }

  @Test
  void anErrorInATransactionFailsItsWebRequestOnce() throws IOException {
    mix = Workload.Mix.LIKE;
    servers.interception =
        (_, command) -> command.equals("SADD") ? new RedisValue.Failure("OOM") : null;
    assertThat(measure(filled()).errors()).isEqualTo(Map.of("OOM", 5000L));
  }

  @Test
  void aSessionThatAnEarlyStepLacksIsMissing() throws IOException {
    mix = Workload.Mix.SPRING;
    servers.interception =
        (_, command) -> command.equals("HGETALL") ? new RedisValue.Whole(0) : null;
    assertThat(measure(filled()).total().missing()).isEqualTo(5000);
  }

  @Test
  void aStallCountsForEveryRequestThatWasDue() throws IOException {
    Bench bench = filled();
    servers.after(1002, () -> servers.isStalled = true);
    servers.after(2001, () -> servers.isStalled = false);
    BenchReport report = measure(bench);
    assertThat(report.total().late()).isEqualTo(990);
    assertThat(report.intervals().get(1).p50Millis()).isBetween(500.0, 510.0);
    assertThat(report.intervals().get(1).maxMillis()).isEqualTo(1000);
    assertThat(report.intervals().get(2).late()).isZero();
  }

  @Test
  void withoutARateEachClientWaitsForItsReply() throws IOException {
    rate = 0;
    sessions = 2;
    BenchReport report = measure(filled());
    assertThat(report.total().perSecond()).isEqualTo(4000);
    assertThat(report.writes().lost()).isZero();
  }

  @Test
  void countsEachLostWriteOnce() throws IOException {
    Bench bench = filled();
    Map<String, byte[]> replica = Map.copyOf(servers.values);
    servers.after(5002, () -> servers.values.putAll(replica));
    BenchReport.Writes writes = measure(bench).writes();
    assertThat(writes.lost()).isEqualTo(writes.acknowledged()).isGreaterThan(300);
  }

  @Test
  void countsMissingSessions() throws IOException {
    sessions = 10;
    Bench bench = filled();
    servers.values.clear();
    servers.interception =
        (_, command) -> command.equals("SET") ? new RedisValue.Failure("OOM full") : null;
    BenchReport report = measure(bench);
    assertThat(report.total().missing()).isGreaterThan(4000);
    assertThat(report.writes().lost()).isEqualTo(10);
    assertThat(report.errors()).isEqualTo(Map.of("OOM full", report.total().errors()));
    assertThatThrownBy(this::filled).hasMessage("cannot create the sessions: OOM full");
  }

  @Test
  void aFailedWriteMayTakeEffectAfterALaterOne() {
    Versions versions = new Versions(1, 7);
    byte[][] values = new byte[3][Versions.STAMP_BYTES];
    for (int i = 0; i < 3; i++) {
      Request write = checked(false, versions.beginWrite(0, values[i]));
      assertThat(versions.check(write, i == 1 ? new RedisValue.Failure("TIMEOUT") : OK)).isZero();
    }
    assertThat(versions.check(checked(true, 3), new RedisValue.Text(values[1]))).isZero();
    assertThat(versions.check(checked(true, 3), new RedisValue.Text(values[0]))).isOne();
  }

  private static Request checked(boolean isRead, int version) {
    Request request =
        new Request(isRead, Workload.bytes(isRead ? "GET" : "SET"), Workload.bytes("key"));
    request.session = 0;
    request.version = version;
    return request;
  }

  @Test
  void aCrashFailsOnlyTheWritesInFlight() throws IOException {
    Bench bench = filled();
    AtomicLong writes = new AtomicLong();
    servers.after(1000, () -> servers.isStalled = true);
    servers.after(
        1200,
        () -> {
          writes.set(
              servers.wires.stream()
                  .filter(wire -> wire.address.equals(FIRST))
                  .flatMap(wire -> wire.requests.stream())
                  .filter(words -> words[0][0] != 'G')
                  .count());
          servers.down.add(FIRST);
          servers.isStalled = false;
        });
    BenchReport report = measure(bench);
    assertThat(report.total().errors()).isEqualTo(writes.get()).isPositive();
    assertThat(report.total().disconnects()).isEqualTo(2);
    assertThat(report.writes().lost()).isZero();
  }

  @Test
  void endsAndSaysWhatIsUnverifiedIfNoServerAnswers() throws IOException {
    Bench bench = filled();
    servers.after(1002, () -> servers.isStalled = true);
    BenchReport report = measure(bench);
    assertThat(report.total().errors()).isEqualTo(4000);
    assertThat(report.writes().unverifiedSessions()).isPositive();
  }

  @ParameterizedTest
  @ValueSource(strings = {"MOVED", "ASK"})
  void onlyAClusterClientFollowsRedirections(String kind) throws IOException {
    servers.interception =
        (wire, _) ->
            wire.address.equals(SECOND) && wire.previous.equals("ASKING") == kind.equals("ASK")
                ? null
                : new RedisValue.Failure(kind + " 1 second:2");
    assertThatThrownBy(this::filled).hasMessageContaining(kind);
    routes =
        new Routes() {
          @Override
          public ServerAddress serverFor(int client, byte[] key) {
            return FIRST;
          }

          @Override
          public boolean uses(int client, ServerAddress server) {
            return true;
          }

          @Override
          public boolean followsRedirections() {
            return true;
          }
        };
    BenchReport report = measure(filled());
    assertThat(report.errors()).isEmpty();
    assertThat(report.writes().lost()).isZero();
  }

  @Test
  void plotsPhasesWithAnyName() throws Exception {
    Bench bench = filled();
    bench.beginPhase("<kill & restart>");
    servers.after(2001, bench::stop);
    BenchReport report = measure(bench);
    assertThat(report.phases()).extracting(IntervalStats::requests).containsExactly(2000L);
    InputStream svg = new ByteArrayInputStream(Plot.svg("a < b", report).getBytes(UTF_8));
    assertThat(
            DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(svg)
                .getDocumentElement()
                .getTextContent())
        .contains("a < b", "<kill & restart>", "1,000 requests per second");
  }
}
