package dev.rondo.cluster.linearizability;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a single Redis does with some command lines, on a few keys. A value is a list of items: one
 * for a string, sorted members for a set, sorted {@code field:value} for a hash. Items are moved
 * and popped from the right, and pushed to the left.
 *
 * <p>In a {@link KeyState} each item is a word {@code key=item}, so keys and fields are prefixes.
 */
public final class Model {
  /** Between the lines of a transaction, from MULTI to EXEC. */
  public static final String THEN = "; ";

  private final Map<String, List<String>> values = new TreeMap<>();
  private final Map<String, Window> expiries;
  private final Window now;
  private final @Nullable String given;

  private Model(KeyState state, Window now, @Nullable String given) {
    this.expiries = new HashMap<>(state.expiries());
    this.now = now;
    this.given = given;
    for (String word : state.words()) {
      int end = word.indexOf('=');
      values
          .computeIfAbsent(word.substring(0, end), _ -> new ArrayList<>())
          .add(word.substring(end + 1));
    }
  }

  /** A command for the checker, to which all keys together are one value. */
  public static Command command(String line) {
    return command(line, UnaryOperator.identity());
  }

  /** As {@link #command}, with an empty reply, for a command whose reply says nothing. */
  public static Command quiet(String line) {
    return command(line, _ -> "");
  }

  private static Command command(String line, UnaryOperator<String> shown) {
    List<List<String>> commands =
        Stream.of(line.split(THEN))
            .filter(each -> !each.equals("MULTI") && !each.equals("EXEC"))
            .map(each -> List.of(each.split(" ")))
            .toList();
    return Command.of(
        line,
        (state, now, given) -> {
          Model model = new Model(state, now, given);
          String reply = commands.stream().map(model::run).collect(Collectors.joining(", "));
          return new Command.Result(shown.apply(reply), model.state());
        });
  }

  /** A reply with its members or fields in the model's order; Redis gives them in any. */
  public static String sorted(String line, String reply) {
    if (line.startsWith("SMEMBERS ")) {
      return Stream.of(reply.split(", ")).sorted().collect(Collectors.joining(", "));
    }
    return line.startsWith("HGETALL ")
        ? sorted("SMEMBERS ", reply.replaceAll("([^, ]+), ([^, ]+)", "$1:$2")).replace(":", ", ")
        : reply;
  }

  private KeyState state() {
    List<String> words = new ArrayList<>();
    values.forEach((key, items) -> items.forEach(item -> words.add(prefix(key) + item)));
    return KeyState.of(words, expiries);
  }

  private static String prefix(String key) {
    return key + "=";
  }

  private static String prefix(String key, String field) {
    return prefix(key) + field + ":";
  }

  private String run(List<String> words) {
    return words.getFirst().equals("FLUSHDB")
        ? flush()
        : run(words.getFirst(), words.subList(1, words.size()));
  }

  private String run(String name, List<String> arguments) {
    String key = arguments.get(0);
    List<String> rest = arguments.subList(1, arguments.size());
    return switch (name) {
      case "GET", "MGET" ->
          arguments.stream().map(each -> single(get(each))).collect(Collectors.joining(", "));
      case "GETDEL" -> single(put(key, List.of()));
      case "SET" -> set(key, rest.get(0), rest.subList(1, rest.size()));
      case "MSET" -> setAll(arguments, "OK");
      case "SETNX", "MSETNX" -> setIfAbsent(arguments);
      case "INCRBY" -> increment(key, Long.parseLong(rest.get(0)));
      case "PAY", "SCRIPTPAY" -> pay(key, rest.get(0), rest.get(1), Long.parseLong(rest.get(2)));
      case "DEL" -> "" + arguments.stream().filter(each -> !put(each, List.of()).isEmpty()).count();
      case "PEXPIRE" -> number(!get(key).isEmpty() && expire(prefix(key), rest.get(0)));
      case "EVICT" -> number(expiries.containsKey(prefix(key)) && !put(key, List.of()).isEmpty());
      case "PERSIST" -> number(expiries.remove(prefix(key)) != null);
      case "PTTL" -> get(key).isEmpty() ? "-2" : timeToLive(prefix(key));
      case "RENAME" -> copy(key, rest.get(0), true, true) ? "OK" : "ERR no such key";
      case "RENAMENX" ->
          get(key).isEmpty() ? "ERR no such key" : number(copy(key, rest.get(0), false, true));
      case "COPY" -> number(copy(key, rest.get(0), rest.contains("REPLACE"), false));
      case "LRANGE", "SMEMBERS" -> String.join(", ", get(key));
      case "LPUSH" -> push(key, rest);
      case "RPOP" -> pop(key);
      case "RPOPLPUSH", "LMOVE", "BLMOVE" -> moveItem(key, rest.get(0));
      case "LMPOP" -> popFirst(rest.subList(0, rest.size() - 1));
      case "SADD" -> "" + rest.stream().filter(member -> add(key, member)).count();
      case "SREM" -> number(remove(key, rest.get(0)::equals));
      case "SMOVE" -> moveMember(key, rest.get(0), rest.get(1));
      case "SUNIONSTORE" -> store(key, rest.stream().flatMap(source -> get(source).stream()));
      case "SDIFFSTORE" ->
          store(
              key, get(rest.get(0)).stream().filter(member -> !get(rest.get(1)).contains(member)));
      case "HSET" -> setFields(key, rest);
      case "HSETNX" -> hasField(key, rest.get(0)) ? "0" : setFields(key, rest);
      case "HDEL" -> number(remove(key, isField(rest.get(0))));
      case "HGETALL" -> String.join(", ", get(key)).replace(":", ", ");
      case "HPEXPIRE", "HPERSIST", "HPTTL" -> onExpiryOfField(name, key, rest);
      default -> throw new IllegalArgumentException("the model does not know " + name);
    };
  }

  private List<String> get(String key) {
    return values.getOrDefault(key, List.of());
  }

  /** Returns what the key held. */
  private List<String> put(String key, List<String> items) {
    List<String> before = get(key);
    values.compute(key, (_, _) -> items.isEmpty() ? null : items);
    if (items.isEmpty()) {
      expiries.keySet().removeIf(prefix -> prefix.startsWith(prefix(key)));
    }
    return before;
  }

  /** Also ends the expiries of the former value. */
  private void replace(String key, List<String> items) {
    put(key, List.of());
    put(key, items);
  }

  private String flush() {
    values.clear();
    return "OK";
  }

  private String set(String key, String value, List<String> options) {
    if (options.contains(get(key).isEmpty() ? "XX" : "NX")) {
      return Command.NIL;
    }
    replace(key, List.of(value));
    if (options.contains("PX")) {
      expire(prefix(key), options.get(options.indexOf("PX") + 1));
    }
    return "OK";
  }

  private String setAll(List<String> pairs, String reply) {
    for (int i = 0; i < pairs.size(); i += 2) {
      replace(pairs.get(i), List.of(pairs.get(i + 1)));
    }
    return reply;
  }

  private String setIfAbsent(List<String> pairs) {
    return pairs.stream().anyMatch(values::containsKey) ? "0" : setAll(pairs, "1");
  }

  private long balance(String key) {
    return get(key).isEmpty() ? 0 : Long.parseLong(get(key).getFirst());
  }

  private String increment(String key, long by) {
    String sum = "" + (balance(key) + by);
    put(key, List.of(sum));
    return sum;
  }

  /** Moves an amount to the account that the number in another key chooses; replies its sum. */
  private String pay(String from, String pointer, String prefix, long amount) {
    String payee = payee(prefix, balance(pointer));
    increment(from, -amount);
    return increment(payee, amount);
  }

  /** One of three accounts. */
  public static String payee(String prefix, long pointer) {
    return prefix + Math.floorMod(pointer, 3);
  }

  private boolean expire(String prefix, String millis) {
    expiries.put(prefix, now.later(Long.parseLong(millis)));
    return true;
  }

  /** Many replies are right. The one that was given narrows down when the expiry is. */
  private String timeToLive(String prefix) {
    Window expiry = expiries.get(prefix);
    if (expiry == null) {
      return "-1";
    }
    if (given != null && given.matches("\\d+")) {
      Window shown = now.later(Long.parseLong(given)).widened(TimeUnit.MILLISECONDS.toNanos(1));
      Window both = shown.overlap(expiry);
      if (both != null) {
        expiries.put(prefix, both);
        return given;
      }
    }
    return "another time";
  }

  /** The field is the last argument. */
  private String onExpiryOfField(String name, String key, List<String> rest) {
    String field = rest.getLast();
    if (!hasField(key, field)) {
      return "-2";
    }
    return switch (name) {
      case "HPEXPIRE" -> number(expire(prefix(key, field), rest.getFirst()));
      case "HPERSIST" -> expiries.remove(prefix(key, field)) == null ? "-1" : "1";
      default -> timeToLive(prefix(key, field));
    };
  }

  /** Only for values without expiry. */
  private boolean copy(String source, String target, boolean replaces, boolean deletes) {
    if (get(source).isEmpty() || (!replaces && !get(target).isEmpty())) {
      return false;
    }
    replace(target, deletes ? put(source, List.of()) : get(source));
    return true;
  }

  private String push(String key, List<String> pushed) {
    List<String> items = new ArrayList<>(get(key));
    pushed.forEach(item -> items.add(0, item));
    put(key, items);
    return "" + items.size();
  }

  private String pop(String key) {
    List<String> items = get(key);
    int last = items.size() - 1;
    return last < 0 ? Command.NIL : put(key, items.subList(0, last)).get(last);
  }

  private String moveItem(String source, String target) {
    String item = pop(source);
    if (!item.equals(Command.NIL)) {
      push(target, List.of(item));
    }
    return item;
  }

  private String popFirst(List<String> keys) {
    return keys.stream()
        .filter(values::containsKey)
        .findFirst()
        .map(key -> key + ", " + pop(key))
        .orElse(Command.NIL);
  }

  private boolean add(String key, String item) {
    boolean isNew = !get(key).contains(item);
    store(key, Stream.concat(get(key).stream(), Stream.of(item)));
    return isNew;
  }

  private boolean remove(String key, Predicate<String> removed) {
    return put(key, get(key).stream().filter(removed.negate()).toList()).stream().anyMatch(removed);
  }

  private String moveMember(String source, String target, String member) {
    boolean moves = remove(source, member::equals);
    if (moves) {
      add(target, member);
    }
    return number(moves);
  }

  private String store(String key, Stream<String> members) {
    put(key, members.distinct().sorted().toList());
    return "" + get(key).size();
  }

  private String setFields(String key, List<String> pairs) {
    int before = get(key).size();
    for (int i = 0; i < pairs.size(); i += 2) {
      String field = pairs.get(i);
      Stream<String> others = get(key).stream().filter(isField(field).negate());
      store(key, Stream.concat(others, Stream.of(field + ":" + pairs.get(i + 1))));
      expiries.remove(prefix(key, field));
    }
    return "" + (get(key).size() - before);
  }

  private boolean hasField(String key, String field) {
    return get(key).stream().anyMatch(isField(field));
  }

  private static Predicate<String> isField(String field) {
    return item -> item.startsWith(field + ":");
  }

  private static String single(List<String> items) {
    return items.isEmpty() ? Command.NIL : items.getFirst();
  }

  private static String number(boolean isTrue) {
    return isTrue ? "1" : "0";
  }
}
