package dev.rondo.cluster;

import dev.rondo.cluster.async.StateMachine;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Placement;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Plays the rows of a table against a {@link StateMachine}. Nodes are letters: A is this node, A, B
 * and C are the replicas unless a test says otherwise, and E and F are fallback nodes.
 */
public final class MachineTable {
  public Placement placement = Placement.of(nodes("ABC"));
  public List<NodeId> suspected = List.of();

  public final ClusterState state =
      proxy(
          ClusterState.class,
          (name, arguments) ->
              switch (name) {
                case "self" -> node("A");
                case "placement" -> placement;
                case "replicas" -> placement.replicas();
                case "fallbacks" -> nodes("EF");
                case "dataCentreOf" -> "";
                case "isLive" -> !suspected.contains(arguments.getFirst());
                case "live" ->
                    ((List<?>) arguments.getFirst())
                        .stream().filter(node -> !suspected.contains(node)).toList();
                default -> throw new UnsupportedOperationException(name);
              });

  /** Answers the calls of an interface by the method's name. */
  public interface Calls {
    Object answer(String name, List<Object> arguments);
  }

  public static <T> T proxy(Class<T> type, Calls calls) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) ->
                calls.answer(
                    method.getName(), arguments == null ? List.of() : Arrays.asList(arguments))));
  }

  public static NodeId node(String letter) {
    return new NodeId(letter.charAt(0));
  }

  public static List<NodeId> nodes(String letters) {
    return letters.chars().mapToObj(NodeId::new).toList();
  }

  /**
   * Returns the actions of each event that has any, as {@code event: action, action; event: ...}.
   *
   * @param events separated by semicolons
   * @param fire receives the words of an event
   * @param show names the arguments of actions, except nodes and collections
   */
  public static <A> String play(
      Supplier<StateMachine<A>> machine,
      Class<A> actions,
      String events,
      Consumer<List<String>> fire,
      Function<Object, String> show) {
    List<String> transcript = new ArrayList<>();
    for (String event : events.split("; ", -1)) {
      fire.accept(List.of(event.split(" ", -1)));
      List<String> done = new ArrayList<>();
      Calls noting =
          (name, arguments) ->
              done.add(
                  arguments.stream()
                      .map(argument -> " " + shown(argument, show))
                      .collect(Collectors.joining("", name, "")));
      machine.get().takeActions().accept(proxy(actions, noting));
      if (!done.isEmpty()) {
        transcript.add(event + ": " + String.join(", ", done));
      }
    }
    return String.join("; ", transcript);
  }

  private static String shown(@Nullable Object argument, Function<Object, String> show) {
    if (argument instanceof NodeId id) {
      return Character.toString((int) id.actor());
    }
    if (argument instanceof Map<?, ?> map) {
      return shown(List.copyOf(map.keySet()), show);
    }
    if (argument instanceof List<?> list) {
      return list.stream().map(each -> shown(each, show)).collect(Collectors.joining("", "[", "]"));
    }
    return argument == null ? "nothing" : show.apply(argument);
  }

  /**
   * The rows of a table. Empty lines separate them; each line is a column, unless it is indented
   * further.
   */
  public static List<Object[]> rows(String table) {
    return Arrays.stream(table.strip().split("\n\n", -1))
        .map(row -> row.replaceAll("\n {4,}", " ").lines().map(String::strip).toArray())
        .toList();
  }
}
