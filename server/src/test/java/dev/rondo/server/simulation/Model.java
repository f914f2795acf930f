package dev.rondo.server.simulation;

import dev.rondo.cluster.linearizability.Command;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What Redis does with some commands, on a few keys. A value is a list of items: one for a string,
 * sorted members for a set, sorted {@code field:value} for a hash. Items are moved and popped from
 * the right, and pushed to the left.
 */
final class Model {
  private final Map<String, List<String>> values = new TreeMap<>();

  private Model(@Nullable String state) {
    for (String value : state == null ? new String[0] : state.split(";", -1)) {
      List<String> words = List.of(value.split(" "));
      put(words.get(0), words.subList(1, words.size()));
    }
  }

  /** A command for the checker, to which all keys together are one value. */
  static Command command(String line) {
    return command(line, UnaryOperator.identity());
  }

  /** As {@link #command}, with an empty reply, for a part whose own reply no client learns. */
  static Command quiet(String line) {
    return command(line, reply -> "");
  }

  private static Command command(String line, UnaryOperator<String> shown) {
    List<String> words = List.of(line.split(" "));
    return Command.of(
        line,
        state -> {
          Model model = new Model(state);
          String reply = model.run(words.get(0), words.subList(1, words.size()));
          return new Command.Effect(shown.apply(reply), model.state());
        });
  }

  private @Nullable String state() {
    return values.isEmpty()
        ? null
        : values.entrySet().stream()
            .map(value -> value.getKey() + " " + String.join(" ", value.getValue()))
            .collect(Collectors.joining(";"));
  }

  private String run(String name, List<String> arguments) {
    String key = arguments.get(0);
    List<String> rest = arguments.subList(1, arguments.size());
    return switch (name) {
      case "GET" -> single(get(key));
      case "GETDEL" -> single(put(key, List.of()));
      case "SET", "MSET" -> setAll(arguments, "OK");
      case "SETNX", "MSETNX" -> setIfAbsent(arguments);
      case "DEL" -> "" + arguments.stream().filter(each -> !put(each, List.of()).isEmpty()).count();
      case "RENAME" -> copy(key, rest.get(0), true, true) ? "OK" : "ERR no such key";
      case "RENAMENX" ->
          get(key).isEmpty() ? "ERR no such key" : number(copy(key, rest.get(0), false, true));
      case "COPY" -> number(copy(key, rest.get(0), rest.contains("REPLACE"), false));
      case "LRANGE", "SMEMBERS" -> String.join(", ", get(key));
      case "LPUSH" -> push(key, rest.get(0));
      case "RPOP" -> pop(key);
      case "RPOPLPUSH", "LMOVE", "BLMOVE" -> moveItem(key, rest.get(0));
      case "LMPOP" -> popFirst(rest.subList(0, rest.size() - 1));
      case "SADD" -> number(add(key, rest.get(0)));
      case "SREM" -> number(remove(key, rest.get(0)::equals));
      case "SMOVE" -> moveMember(key, rest.get(0), rest.get(1));
      case "SUNIONSTORE" -> store(key, rest.stream().flatMap(source -> get(source).stream()));
      case "SDIFFSTORE" ->
          store(
              key, get(rest.get(0)).stream().filter(member -> !get(rest.get(1)).contains(member)));
      case "STORE" -> store(key, rest.stream()); // the last step of those two
      case "HSET" -> setField(key, rest.get(0), rest.get(1));
      case "HDEL" -> number(remove(key, item -> item.startsWith(rest.get(0) + ":")));
      case "HGETALL" -> String.join(", ", get(key)).replace(":", ", ");
      default -> throw new IllegalArgumentException("the model does not know " + name);
    };
  }

  private List<String> get(String key) {
    return values.getOrDefault(key, List.of());
  }

  /** Returns what the key held. */
  private List<String> put(String key, List<String> items) {
    List<String> before = get(key);
    values.compute(key, (same, old) -> items.isEmpty() ? null : items);
    return before;
  }

  private String setAll(List<String> pairs, String reply) {
    for (int i = 0; i < pairs.size(); i += 2) {
      put(pairs.get(i), List.of(pairs.get(i + 1)));
    }
    return reply;
  }

  private String setIfAbsent(List<String> pairs) {
    return pairs.stream().anyMatch(values::containsKey) ? "0" : setAll(pairs, "1");
  }

  private boolean copy(String source, String target, boolean replaces, boolean deletes) {
    if (get(source).isEmpty() || (!replaces && !get(target).isEmpty())) {
      return false;
    }
    put(target, deletes ? put(source, List.of()) : get(source));
    return true;
  }

  private String push(String key, String item) {
    return "" + (put(key, Stream.concat(Stream.of(item), get(key).stream()).toList()).size() + 1);
  }

  private String pop(String key) {
    List<String> items = get(key);
    int last = items.size() - 1;
    return last < 0 ? Answer.NIL : put(key, items.subList(0, last)).get(last);
  }

  private String moveItem(String source, String target) {
    String item = pop(source);
    if (!item.equals(Answer.NIL)) {
      push(target, item);
    }
    return item;
  }

  private String popFirst(List<String> keys) {
    return keys.stream()
        .filter(values::containsKey)
        .findFirst()
        .map(key -> key + ", " + pop(key))
        .orElse(Answer.NIL);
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

  private String setField(String key, String field, String value) {
    boolean existed = remove(key, item -> item.startsWith(field + ":"));
    add(key, field + ":" + value);
    return number(!existed);
  }

  private static String single(List<String> items) {
    return items.isEmpty() ? Answer.NIL : items.get(0);
  }

  private static String number(boolean isTrue) {
    return isTrue ? "1" : "0";
  }
}
