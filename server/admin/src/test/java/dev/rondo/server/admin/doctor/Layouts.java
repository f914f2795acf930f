package dev.rondo.server.admin.doctor;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.server.admin.doctor.Layout.Node;
import dev.rondo.server.admin.doctor.Layout.State;
import dev.rondo.server.json.Json;
import dev.rondo.server.json.JsonReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Layouts for tests. */
public final class Layouts {
  private Layouts() {}

  /**
   * The ids count from 1. Each three neighbours in the ring share some slots.
   *
   * @param nodes such as "0u 1d 1j": the number of each pod, and whether it is up, down, catching
   *     up, or joining; x is down and outside the ring
   */
  public static Layout of(int self, String nodes) {
    List<Node> all = new ArrayList<>();
    List<NodeId> ring = new ArrayList<>();
    for (String word : nodes.split(" ", -1)) {
      NodeId id = new NodeId(all.size() + 1L);
      int kind = "udcjx".indexOf(word.charAt(1));
      State state =
          List.of(State.UP, State.DOWN, State.CATCHING_UP, State.JOINING, State.DOWN).get(kind);
      all.add(new Node(id, "host:" + id, "", "", state, 0, true, "rondo-" + word.charAt(0), null));
      if (kind < 3) {
        ring.add(id);
      }
    }
    List<Ring.SlotRange> ranges = new ArrayList<>();
    for (int i = 0; i < ring.size(); i++) {
      ranges.add(new Ring.SlotRange(i, i, ring.stream().limit(3).toList()));
      Collections.rotate(ring, 1);
    }
    return new Layout(
        new NodeId(self),
        all,
        ranges,
        List.of(Level.Named.QUORUM),
        null,
        false,
        false,
        List.of(),
        List.of());
  }

  /** The facts of a healthy node, with one field added or replaced. */
  public static Facts facts(String field, Object value) {
    return facts(Collections.singletonMap(field, value));
  }

  static Facts facts(Map<String, Object> fields) {
    JsonObject all = JsonParser.parseString(VerdictTest.FACTS).getAsJsonObject();
    fields.forEach((field, value) -> all.add(field, JsonParser.parseString(Json.of(value))));
    return JsonReader.read(all.toString(), Facts.class);
  }
}
