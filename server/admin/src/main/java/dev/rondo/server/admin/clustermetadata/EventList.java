package dev.rondo.server.admin.clustermetadata;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.server.admin.doctor.KeyText;
import dev.rondo.server.admin.doctor.Layout;
import dev.rondo.server.metadata.Item;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.metadata.Namespace;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What has happened to the nodes, the ring, the settings and the users. Thread-safe. */
public final class EventList {
  private static final String DOWN = "down";
  private static final String UP = "up";
  private static final String PLAN = "plan";
  private static final String RING = "ring";
  private static final int MAX_TEXT = 200;
  private static final Pattern MENTION = Pattern.compile("\\S+ \\((\\p{XDigit}{16})\\)");

  /**
   * One event.
   *
   * @param node the name of the node that has seen it, or its id
   * @param user who sent the command; null if there was none
   */
  public record Event(long timeMillis, String text, String node, @Nullable String user) {}

  private final Metadata metadata;

  /**
   * What this node has seen last. Two nodes with different views must not correct each other
   * forever.
   */
  @GuardedBy("this")
  private final Map<String, String> seen = new HashMap<>();

  @GuardedBy("this")
  private Layout.@Nullable Change seenPlan;

  public EventList(Metadata metadata) {
    this.metadata = metadata;
  }

  /** A node's name; empty if it has none. */
  public String nameOf(NodeId node) {
    return metadata.text(Namespace.NAMES, node.toString());
  }

  /** When a node was found to be down, in milliseconds since 1970; null if it was not. */
  public @Nullable Long downSinceMillis(NodeId node) {
    Item state = metadata.item(Namespace.STATES, node.toString());
    return state != null && DOWN.equals(state.text()) ? state.millis() : null;
  }

  /** Records what a node has done by itself. */
  public void add(String text) {
    metadata.append(Namespace.EVENTS, text, null);
  }

  /**
   * Records this node's start. The keeper of the ring cannot see its own restart, nor one of the
   * whole cluster.
   */
  void started(Layout.Node self) {
    add(mention(self) + " has started.");
  }

  /** Records this node's graceful shutdown. Other nodes receive that after its next start. */
  void stopped(Layout.Node self) {
    add(mention(self) + " has shut down.");
  }

  /** Records a client's command, which must be free of secrets. Each character is one byte. */
  public void addCommand(String command, String user) {
    metadata.append(Namespace.COMMANDS, cut(readable(command)), cut(readable(user)));
  }

  static String readable(String bytes) {
    return KeyText.of(bytes.getBytes(ISO_8859_1));
  }

  private static String cut(String text) {
    return text.length() > MAX_TEXT ? text.substring(0, MAX_TEXT) + "..." : text;
  }

  /**
   * Records how the cluster differs from its last recorded state, if this node is the keeper of the
   * ring.
   */
  @SuppressWarnings("GuardedBy") // the lambdas run at once, under the lock
  public synchronized void observe(Layout layout) {
    if (!layout.isKeeper()) {
      seen.clear();
      seenPlan = null;
      return;
    }
    for (Layout.Node node : layout.nodes()) {
      boolean isDown = node.state() == Layout.State.DOWN;
      if (isDown || node.state() == Layout.State.UP) {
        changeState(node.id().toString(), isDown ? DOWN : UP)
            .ifPresent(before ->
                add(
                    "%s is %s."
                        .formatted(mention(node), isDown ? DOWN : before.isEmpty() ? UP : "back")));
      }
    }
    // a plan keeps its first words, although the name of a new node may arrive later
    String recorded = metadata.text(Namespace.STATES, PLAN);
    String plan =
        layout
            .describeChange(EventList::mention)
            .map(words -> isSamePlan(layout.change()) ? recorded : words)
            .orElse("");
    seenPlan = layout.change();
    changeState(PLAN, plan)
        .ifPresent(before -> {
          if (!before.isEmpty()) {
            add("The %s has ended.".formatted(before));
          }
          if (!plan.isEmpty()) {
            add("The %s has begun.".formatted(plan));
          }
        });
    // also after a plan that was too short to be seen
    List<NodeId> ring = layout.ringNodes().stream().map(Layout.Node::id).sorted().toList();
    if (layout.change() == null
        && changeState(RING, Integer.toHexString(ring.toString().hashCode())).isPresent()) {
      add("Nodes in the ring: %d.".formatted(ring.size()));
    }
  }

  /** With the id, a name that arrives later can take the place of the address. */
  private static String mention(Layout.Node node) {
    return node.name().isEmpty() ? "%s (%s)".formatted(node.address(), node.id()) : node.name();
  }

  private String nameOr(String id, String otherwise) {
    String name = metadata.text(Namespace.NAMES, id);
    return name.isEmpty() ? otherwise : name;
  }

  @GuardedBy("this")
  private boolean isSamePlan(Layout.@Nullable Change plan) {
    return plan != null
        && seenPlan != null
        && plan.kind().equals(seenPlan.kind())
        && plan.subjects().equals(seenPlan.subjects());
  }

  /** Returns the former state if it was another. */
  @GuardedBy("this")
  private Optional<String> changeState(String key, String state) {
    String before = metadata.text(Namespace.STATES, key);
    if (state.equals(seen.put(key, state)) || state.equals(before)) {
      return Optional.empty();
    }
    metadata.put(Namespace.STATES, key, state);
    return Optional.of(before);
  }

  /** All events, the newest first. */
  public List<Event> all() {
    return Stream.of(Namespace.EVENTS, Namespace.COMMANDS)
        .flatMap(section -> metadata.items(section).values().stream())
        .sorted(Comparator.comparing(Item::stamp).reversed())
        .map(this::eventOf)
        .toList();
  }

  private Event eventOf(Item item) {
    String node = HexFormat.of().toHexDigits(item.node());
    String text =
        MENTION
            .matcher(String.valueOf(item.text()))
            .replaceAll(found -> Matcher.quoteReplacement(nameOr(found.group(1), found.group())));
    return new Event(item.millis(), text, nameOr(node, node), item.user());
  }
}
