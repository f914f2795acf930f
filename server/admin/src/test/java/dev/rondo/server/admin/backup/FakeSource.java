package dev.rondo.server.admin.backup;

import dev.rondo.server.admin.backup.Manifest.Origin;
import dev.rondo.storage.engine.CheckpointMoment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A node whose checkpoints have the files that a test has put. */
public class FakeSource implements BackupWriter.Source, CheckpointMoment.Control {
  static final SavedSettings SETTINGS =
      SavedSettings.of(List.of("user default on nopass"), Map.of("timeout", "300"));

  private record File(String content, long changedSeconds) {}

  /** The calls of {@link CheckpointMoment.Control}. */
  final List<String> calls = new CopyOnWriteArrayList<>();

  private final Origin origin;
  private final Map<String, File> files = new TreeMap<>();

  public FakeSource(String node, String... ring) {
    this.origin = new Origin("c", node, 1, 3, List.of(ring));
  }

  void put(String file, String content, long changedSeconds) {
    files.put(file, new File(content, changedSeconds));
  }

  @Override
  public void checkpoint(Path target, CheckpointMoment moment) {
    moment.choose(this);
    try {
      Path table = Files.createDirectories(target.resolve("db"));
      for (Map.Entry<String, File> file : files.entrySet()) {
        Files.setLastModifiedTime(
            Files.writeString(table.resolve(file.getKey()), file.getValue().content()),
            FileTime.from(Instant.ofEpochSecond(file.getValue().changedSeconds(), 123)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void pause() {
    calls.add("pause");
  }

  @Override
  public void cut() {
    calls.add("cut");
  }

  @Override
  public byte[] functions() {
    return new byte[] {1, 2};
  }

  @Override
  public SavedSettings settings() {
    return SETTINGS;
  }

  @Override
  public Origin origin() {
    return origin;
  }

  @Override
  public boolean isRecovering() {
    return false;
  }

  @Override
  public BackupRing ring() {
    return BackupRing.single(origin.node(), 0);
  }
}
