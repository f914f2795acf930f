import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Timer;
import java.util.TimerTask;
import java.util.UUID;
import org.jacoco.agent.rt.RT;

/**
 * A Java agent for scripts/dev/coverage that saves JaCoCo's data periodically. JaCoCo itself saves it
 * only at a normal exit, but the tests kill most nodes.
 */
public final class CoverageSnapshots extends TimerTask {
  private static final long PERIOD_MILLIS = 250;

  private final Path file;

  private CoverageSnapshots(Path file) {
    this.file = file;
  }

  public static void premain(String directory) {
    TimerTask save = new CoverageSnapshots(Path.of(directory, UUID.randomUUID() + ".exec"));
    new Timer("coverage", true).schedule(save, PERIOD_MILLIS, PERIOD_MILLIS);
    Runtime.getRuntime().addShutdownHook(new Thread(save));
  }

  /** Replaces the file atomically, because a truncated file would fail the whole report. */
  @Override
  public synchronized void run() {
    try {
      Path draft = Files.write(Path.of(file + ".tmp"), RT.getAgent().getExecutionData(false));
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      System.err.println("coverage: cannot save " + file + ": " + e);
      cancel();
    }
  }
}
