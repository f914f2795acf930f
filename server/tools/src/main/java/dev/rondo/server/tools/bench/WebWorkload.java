package dev.rondo.server.tools.bench;

import static dev.rondo.server.tools.bench.Step.command;
import static dev.rondo.server.tools.bench.Step.loadSession;
import static dev.rondo.server.tools.bench.Step.transaction;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Web requests: each is the sequence of dependent commands that a library sends for it. The
 * commands and field sizes of Spring Session are those that MONITOR shows for its version 4.1.
 */
final class WebWorkload extends Workload {
  static final String CREATED_CHANNEL = "spring:session:event:0:created:";

  private static final int SESSION_BYTES = 2000;
  private static final int CONTEXT_BYTES = 1600;

  /** A Long in Java's serialization. An Integer is one byte shorter. */
  private static final int LONG_BYTES = 82;

  private static final int DAY_SECONDS = 86_400;
  private static final int PHP_SECONDS = 1440;
  private static final int SPRING_MILLIS = 1_800_000;

  /** Spring keeps an expired session five minutes longer, for its listeners. */
  private static final int SPRING_KEPT_MILLIS = SPRING_MILLIS + 300_000;

  private static final int SESSIONS_PER_GROUP = 20;
  private static final int MEMBERS_PER_GROUP = 200;
  private static final int TIMELINE_POSTS = 400;
  private static final int PAGE_POSTS = 50;
  private static final String ACCESSED = "lastAccessedTime";
  private static final String CONTEXT = "sessionAttr:SPRING_SECURITY_CONTEXT";

  private static final Step.Script UNLOCK =
      Step.Script.of(
          """
          if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
          return redis.call('DEL', KEYS[1])
          """);
  private static final Step.Script LIMIT =
      Step.Script.of(
          """
          local count = redis.call('INCR', KEYS[1])
          if count == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end
          return {count, redis.call('PTTL', KEYS[1])}
          """);

  /** Each group of sessions has a timeline, and its share of the members of the large sets. */
  private final int groups;

  /** Which of the two expirations sets has a session. They stand for consecutive minutes. */
  private final BitSet isInOddMinute = new BitSet();

  private final InstantSource clock;
  private long requests;

  WebWorkload(Mix mix, String prefix, int sessions, RandomGenerator random, InstantSource clock) {
    super(mix, prefix, sessions, random);
    this.groups = Math.max(1, sessions / SESSIONS_PER_GROUP);
    this.clock = clock;
  }

  @Override
  int requestBytes() {
    return 8 << 10;
  }

  @Override
  Request next() {
    int session = random.nextInt(sessions);
    String id = id(session);
    boolean changes = requests++ % 4 == 0;
    return new Request(
        switch (mix) {
          case EXPRESS -> List.of(loadExpress(id), changes ? saveExpress(id) : touchExpress(id));
          case SPRING -> spring(id);
          case SPRING_INDEXED -> springIndexed(session, changes);
          case LOGIN -> login(id);
          case PHP -> php(id, changes);
          case LIMITER -> List.of(limit(id));
          case TIMELINE -> readTimeline(session % groups);
          case POST -> List.of(post(session % groups, 1));
          case LIKE -> List.of(like(id));
          case PRESENCE -> List.of(markOnline());
          case COUNTER -> List.of(countView());
          case PAGE ->
              List.of(limit(id), loadExpress(id), markOnline(), countView(), touchExpress(id));
          default -> throw new IllegalStateException(mix + " has no web requests");
        });
  }

  @Override
  List<Iterator<Request>> fill() {
    Iterator<Request> express = each(sessions, i -> saveExpress(id(i)));
    Iterator<Request> spring = each(sessions, i -> createSpring(id(i), CONTEXT, CONTEXT_BYTES));
    Iterator<Request> timelines = each(groups, i -> post(i, TIMELINE_POSTS));
    Iterator<Request> online = each(groups, this::fillOnline);
    Iterator<Request> minutes = each(2 * groups, i -> fillMinute(i % 2 == 1, i / 2));
    return switch (mix) {
      case EXPRESS -> List.of(express);
      case SPRING -> List.of(spring);
      case SPRING_INDEXED ->
          List.of(
              spring,
              minutes,
              each(sessions, i -> command("APPEND", expiryKey(id(i)), "")),
              each(sessions, i -> command("SADD", minuteKey(false), "expires:" + id(i))));
      case LOGIN -> List.of(minutes);
      case PHP -> List.of(each(sessions, i -> command("SET", phpKey(id(i)), value(SESSION_BYTES))));
      case TIMELINE ->
          List.of(timelines, each(sessions, i -> command("SET", postKey(i), value(300))));
      case POST -> List.of(timelines);
      case PRESENCE -> List.of(online);
      case PAGE -> List.of(express, online);
      default -> List.of();
    };
  }

  private static Iterator<Request> each(int count, IntFunction<Step> step) {
    return IntStream.range(0, count).mapToObj(i -> new Request(List.of(step.apply(i)))).iterator();
  }

  private Step loadExpress(String id) {
    return loadSession("GET", prefix + "sess:" + id);
  }

  private Step saveExpress(String id) {
    return command("SET", prefix + "sess:" + id, value(SESSION_BYTES), "EX", DAY_SECONDS);
  }

  private Step touchExpress(String id) {
    return command("EXPIRE", prefix + "sess:" + id, DAY_SECONDS);
  }

  private List<Step> spring(String id) {
    String key = springKey(id);
    return List.of(
        loadSession("HGETALL", key),
        command("EXISTS", key),
        command("HMSET", key, ACCESSED, value(LONG_BYTES)),
        command("PEXPIREAT", key, clock.millis() + SPRING_MILLIS));
  }

  private List<Step> springIndexed(int session, boolean isFirstInMinute) {
    String id = id(session);
    List<Step> steps = new ArrayList<>();
    steps.add(loadSession("HGETALL", springKey(id)));
    steps.add(command("HMSET", springKey(id), ACCESSED, value(LONG_BYTES)));
    steps.addAll(renew(id));
    if (isFirstInMinute) {
      steps.add(command("SREM", minuteKey(isInOddMinute.get(session)), "expires:" + id));
      isInOddMinute.flip(session);
    }
    steps.addAll(scheduleExpiry(id, isInOddMinute.get(session)));
    return steps;
  }

  /** The form creates a session. The login gives it another id, against session fixation. */
  private List<Step> login(String user) {
    String before = id(random.nextLong());
    String after = id(random.nextLong());
    List<Step> steps = new ArrayList<>();
    steps.add(createSpring(before, "sessionAttr:csrf", 200));
    steps.add(command("PUBLISH", prefix + CREATED_CHANNEL + before, value(500)));
    steps.addAll(renew(before));
    steps.addAll(scheduleExpiry(before, false));
    steps.add(loadSession("HGETALL", springKey(before)));
    steps.add(command("RENAME", springKey(before), springKey(after)));
    steps.add(command("RENAME", expiryKey(before), expiryKey(after)));
    steps.add(command("HGETALL", springKey(before)));
    steps.add(
        command(
            "HMSET", springKey(after), ACCESSED, value(LONG_BYTES), CONTEXT, value(CONTEXT_BYTES)));
    steps.add(command("SADD", prefix + "spring:session:index:" + user, after));
    steps.addAll(renew(after));
    steps.addAll(scheduleExpiry(after, false));
    return steps;
  }

  private Step createSpring(String id, String attribute, int attributeBytes) {
    return command(
        "HMSET",
        springKey(id),
        "creationTime",
        value(LONG_BYTES),
        "maxInactiveInterval",
        value(LONG_BYTES - 1),
        ACCESSED,
        value(LONG_BYTES),
        attribute,
        value(attributeBytes));
  }

  private List<Step> renew(String id) {
    return List.of(
        command("APPEND", expiryKey(id), ""),
        command("PEXPIRE", expiryKey(id), SPRING_MILLIS),
        command("PEXPIRE", springKey(id), SPRING_KEPT_MILLIS));
  }

  private List<Step> scheduleExpiry(String id, boolean isOdd) {
    return List.of(
        command("PEXPIRE", minuteKey(isOdd), SPRING_KEPT_MILLIS),
        command("SADD", minuteKey(isOdd), "expires:" + id));
  }

  private Step fillMinute(boolean isOdd, int group) {
    return variadic(
        MEMBERS_PER_GROUP, i -> "expires:" + member(group, i), "SADD", minuteKey(isOdd));
  }

  /** The session handler of phpredis, with locking. */
  private List<Step> php(String id, boolean changes) {
    String key = phpKey(id);
    String owner = id(random.nextLong());
    return List.of(
        command("SET", key + "_LOCK", owner, "NX", "PX", 30_000),
        loadSession("GET", key),
        changes
            ? command("SETEX", key, PHP_SECONDS, value(SESSION_BYTES))
            : command("EXPIRE", key, PHP_SECONDS),
        UNLOCK.call(key + "_LOCK", owner));
  }

  private Step limit(String id) {
    return LIMIT.call(prefix + "limit:" + id, "60000");
  }

  private List<Step> readTimeline(int group) {
    return List.of(
        command("LRANGE", prefix + "timeline:" + group, 0, PAGE_POSTS - 1),
        variadic(PAGE_POSTS, _ -> postKey(random.nextInt(sessions)), "MGET"));
  }

  private Step post(int group, int posts) {
    String key = prefix + "timeline:" + group;
    return transaction(
        variadic(posts, _ -> value(16), "LPUSH", key),
        command("LTRIM", key, 0, TIMELINE_POSTS - 1));
  }

  private Step like(String id) {
    String post = prefix + "{" + id + "}";
    return transaction(
        command("SADD", post + ":likers", value(8)),
        command("HINCRBY", post + ":counts", "likes", 1));
  }

  private Step markOnline() {
    String member = member(random.nextInt(groups), random.nextInt(MEMBERS_PER_GROUP));
    return command("ZADD", prefix + "online", clock.millis(), member);
  }

  private Step fillOnline(int group) {
    String score = Long.toString(clock.millis());
    return variadic(
        2 * MEMBERS_PER_GROUP,
        i -> i % 2 == 0 ? score : member(group, i / 2),
        "ZADD",
        prefix + "online");
  }

  private Step countView() {
    return command("INCR", prefix + "views");
  }

  private static Step variadic(int count, IntFunction<Object> argument, Object... head) {
    Object[] words = Arrays.copyOf(head, head.length + count);
    for (int i = 0; i < count; i++) {
      words[head.length + i] = argument.apply(i);
    }
    return command(words);
  }

  private String springKey(String id) {
    return prefix + "spring:session:sessions:" + id;
  }

  private String expiryKey(String id) {
    return springKey("expires:" + id);
  }

  private String minuteKey(boolean isOdd) {
    return prefix + "spring:session:expirations:" + (isOdd ? 1 : 0);
  }

  private String phpKey(String id) {
    return prefix + "php:" + id;
  }

  private String postKey(int post) {
    return prefix + "post:" + id(post);
  }

  private String member(int group, int index) {
    return id(sessions + (long) group * MEMBERS_PER_GROUP + index);
  }

  /** Fibonacci hashing scatters consecutive numbers, so that the ids sort as random ones do. */
  private static String id(long number) {
    return new UUID(number * 0x9e3779b97f4a7c15L, number).toString();
  }
}
