package dev.rondo.cluster.request.quorum;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What a level needs from the replicas of a slot: a number of answers from any data centre, or from
 * each of several.
 *
 * @param parts all of them must be met
 */
public record Requirement(List<Part> parts) {
  /** Means any data centre. */
  static final String ANYWHERE = "*";

  /**
   * A number of answers that must come from one data centre, or from any.
   *
   * @param dataCentre where the answers must come from, or {@link #ANYWHERE}
   * @param answers how many answers are needed
   * @param replicas the replicas whose answers count; empty for any
   */
  record Part(String dataCentre, int answers, List<NodeId> replicas) {
    Part(String dataCentre, int answers) {
      this(dataCentre, answers, List.of());
    }

    /**
     * Whether an answer counts.
     *
     * @param replica the replica that answered, or for which another node did
     * @param from the data centre of the node that answered
     */
    boolean counts(NodeId replica, String from) {
      return (dataCentre.equals(ANYWHERE) || dataCentre.equals(from))
          && (replicas.isEmpty() || replicas.contains(replica));
    }

    private Part of(List<NodeId> some) {
      return new Part(dataCentre, answers, some);
    }
  }

  /** Two requirements at once, each for its own replicas; an answer may count for both. */
  static Requirement both(
      Requirement one, List<NodeId> ofOne, Requirement other, List<NodeId> ofOther) {
    return new Requirement(
        Stream.concat(
                one.parts.stream().map(part -> part.of(ofOne)),
                other.parts.stream().map(part -> part.of(ofOther)))
            .toList());
  }

  /** What a level requires of some replicas, for a request on this node. */
  public static Requirement of(Level level, List<NodeId> replicas, ClusterState state) {
    return of(level, replicas, state::dataCentreOf, state.dataCentreOf(state.self()));
  }

  /**
   * The requirement of a level.
   *
   * @param replicas the replicas of the slot
   * @param dataCentreOf the data centre of a node
   * @param here the data centre of this node
   */
  static Requirement of(
      Level level, List<NodeId> replicas, Function<NodeId, String> dataCentreOf, String here) {
    if (level.isLocal()) {
      int local = perDataCentre(replicas, dataCentreOf).getOrDefault(here, 0);
      return new Requirement(List.of(new Part(here, level.required(local))));
    }
    if (level == Level.Named.EACH_QUORUM) {
      return new Requirement(
          perDataCentre(replicas, dataCentreOf).entrySet().stream()
              .map(each -> new Part(each.getKey(), level.required(each.getValue())))
              .toList());
    }
    return anywhere(level.required(replicas.size()));
  }

  /** A number of answers from any data centre. */
  static Requirement anywhere(int answers) {
    return new Requirement(List.of(new Part(ANYWHERE, answers)));
  }

  private static Map<String, Integer> perDataCentre(
      List<NodeId> replicas, Function<NodeId, String> dataCentreOf) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    for (NodeId node : replicas) {
      counts.merge(dataCentreOf.apply(node), 1, Integer::sum);
    }
    return counts;
  }

  /** The least number of answers that are needed. */
  public int total() {
    int total = 0;
    for (Part part : parts) {
      total += part.answers();
    }
    return total;
  }
}
