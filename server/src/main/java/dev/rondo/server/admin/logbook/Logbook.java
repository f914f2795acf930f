package dev.rondo.server.admin.logbook;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.cluster.NodeId;
import dev.rondo.server.support.catalog.CatalogStore;
import dev.rondo.server.support.catalog.SharedCatalog;
import dev.rondo.server.support.catalog.Stamp;
import dev.rondo.server.support.json.Json;
import dev.rondo.server.support.json.JsonReader;
import dev.rondo.storage.version.HybridClock;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Texts under keys, of which every node has a copy. The later change of a key wins. A change is
 * made in memory, so any thread may make one; {@link #save} follows on a thread that may wait for
 * the disk.
 */
public final class Logbook implements SharedCatalog {
  private static final long VERSION = 1;

  /** Of each section; the oldest lines are dropped. There are fewer settings and nodes. */
  static final int MAX_LINES = 500;

  /** The parts of the logbook. Each has its own keys, and its own limit. */
  public enum Section {
    NAMES,
    SETTINGS,
    STATES,
    EVENTS,
    COMMANDS
  }

  /**
   * The latest change of a key.
   *
   * @param time hybrid time
   * @param node the node that made it
   * @param text null if it was removed
   * @param user null unless a client's command is recorded
   */
  public record Line(long time, long node, @Nullable String text, @Nullable String user) {
    Stamp stamp() {
      return new Stamp(time, node);
    }

    long millis() {
      return HybridClock.millisOf(time);
    }
  }

  /** The logbook as JSON has it. Sections of later versions are kept. */
  public record Contents(long version, Map<String, Map<String, Line>> sections) {}

  private final CatalogStore store;
  private final LongSupplier nextTime;
  private final long node;
  private final Object saving = new Object();

  // Guarded by this.
  private final Map<String, Map<String, Line>> sections = new TreeMap<>();
  private boolean isChanged;
  private byte[] bytes = {};
  private String digest = "";

  private volatile Runnable afterMerge = () -> {};

  /**
   * @param nextTime gives a hybrid time after everything that this node knows of
   * @throws IllegalArgumentException when what was saved cannot be decoded
   */
  public Logbook(CatalogStore store, LongSupplier nextTime, NodeId self) {
    this.store = store;
    this.nextTime = nextTime;
    this.node = self.actor();
    byte[] saved = store.load();
    if (saved != null) {
      add(decode(saved));
    }
    encode();
  }

  /** Sets a task that runs when lines of another node have arrived. */
  void afterMerge(Runnable task) {
    afterMerge = task;
  }

  /** Sets a key's text, or removes it with null. */
  public synchronized void put(Section section, String key, @Nullable String text) {
    Line before = line(section, key);
    long time = Math.max(nextTime.getAsLong(), before == null ? 0 : before.time() + 1);
    add(Json.name(section), key, new Line(time, node, text, null));
  }

  /** Adds a line under a key of its own. */
  synchronized void append(Section section, String text, @Nullable String user) {
    long time = nextTime.getAsLong();
    add(Json.name(section), "%x-%x".formatted(time, node), new Line(time, node, text, user));
  }

  synchronized @Nullable Line line(Section section, String key) {
    return sections.getOrDefault(Json.name(section), Map.of()).get(key);
  }

  /** A key's text; empty for none. */
  public String text(Section section, String key) {
    Line line = line(section, key);
    return line == null ? "" : Objects.requireNonNullElse(line.text(), "");
  }

  synchronized Map<String, Line> lines(Section section) {
    return new TreeMap<>(sections.getOrDefault(Json.name(section), Map.of()));
  }

  private synchronized void add(Contents other) {
    other
        .sections()
        .forEach((section, lines) -> lines.forEach((key, line) -> add(section, key, line)));
  }

  private void add(String section, String key, Line line) {
    Map<String, Line> lines = sections.computeIfAbsent(section, first -> new TreeMap<>());
    Line before = lines.get(key);
    if (before == null || line.stamp().isAfter(before.stamp())) {
      lines.put(key, line);
      if (lines.size() > MAX_LINES) {
        lines.remove(
            Collections.min(
                    lines.entrySet(), Map.Entry.comparingByValue(Comparator.comparing(Line::stamp)))
                .getKey());
      }
      isChanged |= lines.containsKey(key);
    }
  }

  /** Whether there are changes that {@link #save} has not written. */
  public synchronized boolean isChanged() {
    return isChanged;
  }

  /** Writes the changes to the disk. Other nodes can get them even if that fails. */
  public void save() {
    synchronized (saving) {
      if (isChanged()) {
        encode();
        try {
          store.save(bytes());
        } catch (RuntimeException e) {
          synchronized (this) {
            isChanged = true;
          }
          throw e;
        }
      }
    }
  }

  private synchronized void encode() {
    bytes = Json.of(new Contents(VERSION, sections)).getBytes(UTF_8);
    digest = UUID.nameUUIDFromBytes(bytes).toString();
    isChanged = false;
  }

  private static Contents decode(byte[] bytes) {
    Contents contents = JsonReader.read(new String(bytes, UTF_8), Contents.class);
    if (contents.version() != VERSION) {
      throw new IllegalArgumentException("a logbook of version " + contents.version());
    }
    return contents;
  }

  @Override
  public synchronized String digest() {
    return digest;
  }

  @Override
  public synchronized byte[] bytes() {
    return bytes;
  }

  @Override
  public void merge(byte[] theirs) {
    add(decode(theirs));
    afterMerge.run();
    save();
  }
}
