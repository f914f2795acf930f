package dev.rondo.server.admin.dumpfile;

import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.redis.rdb.DumpFile;
import dev.rondo.storage.files.Directories;
import dev.rondo.storage.files.DurableFiles;
import dev.rondo.storage.files.Inventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of Redis in the data directory. A single node loads the dump file at its first start; a
 * first start that would ignore them, or the data of another node, is refused. The files are never
 * changed.
 */
public final class RedisFiles {

  /** Exists while the store has nothing but keys of the dump file, so the load may start again. */
  private static final String LOADING = "LOADING";

  /** Is written at the first start of a node. */
  private static final String NODE = "NODE";

  private final Path directory;
  private final Path marker;
  private final Path dump;
  private final @Nullable Path newerLog;

  /** Data of Redis in the working directory, which is Redis's default of {@code dir}. */
  private final @Nullable Path elsewhere;

  private final boolean loads;
  private boolean hasLoaded;

  /** Decides whether to load; before the store is opened, because that creates its files. */
  public RedisFiles(Config config, Path workingDirectory) throws IOException {

    directory = config.get(StorageSettings.DIR).toAbsolutePath();
    marker = directory.resolve(LOADING);
    dump = directory.resolve(config.get(StorageSettings.DBFILENAME));
    newerLog =
        newerThanDump(
            directory.resolve(config.get(StorageSettings.APPENDFILENAME)),
            directory.resolve(config.get(StorageSettings.APPENDDIRNAME)));
    elsewhere =
        Stream.of(
                StorageSettings.APPENDDIRNAME,
                StorageSettings.APPENDFILENAME,
                StorageSettings.DBFILENAME)
            .map(name -> workingDirectory.resolve(config.get(name)))
            .filter(file ->
                config.get(StorageSettings.DIR).equals(StorageSettings.DIR.defaultValue())
                    && Files.exists(file))
            .findFirst()
            .orElse(null);
    boolean isCluster = ClusterSettings.isCluster(config);
    boolean canLoad = Files.isRegularFile(dump) && newerLog == null && !isCluster;
    if (Files.exists(marker) && !canLoad) {
      throw new IOException(
          "the load of %s was interrupted and cannot be repeated. To start empty, delete %s, db, log, bodies, dictionaries and %s in %s"
              .formatted(dump, LOADING, Inventory.NAME, directory));
    }
    boolean isNew =
        Stream.of("db", Inventory.NAME).map(directory::resolve).noneMatch(Files::exists);
    loads = canLoad && (Files.exists(marker) || isNew);
    if (isNew) {
      refuseToIgnoreData(workingDirectory, config.get(StorageSettings.DIR));
    }
    if (loads && !Files.exists(marker)) {
      DurableFiles.write(marker, new byte[0]);
    }
  }

  private void refuseToIgnoreData(Path workingDirectory, Path dir) throws IOException {
    Path usual = StorageSettings.DIR.defaultValue();
    // a node that was started with its default of dir, and now without, or the other way round
    Path other = dir.equals(usual) ? workingDirectory : directory.resolve(usual);
    if (Files.exists(other.resolve(NODE)) && Files.isDirectory(other.resolve("db"))) {
      throw new IOException(
          "%s has the data of a node, but dir is %s, which has none. Set dir to %1$s, or to another directory to start empty"
              .formatted(other, directory));
    }
    Optional<String> ignored = loads ? Optional.empty() : explanation();
    if (ignored.isPresent()) {
      throw new IOException(
          "this node would start empty beside the data of Redis: %s. First set dir to a directory without files of Redis"
              .formatted(ignored.get()));
    }
  }

  private @Nullable Path newerThanDump(Path file, Path folder) throws IOException {
    List<Path> logs = new ArrayList<>(List.of(file));
    logs.addAll(Directories.list(folder));
    for (Path log : logs) {
      if (Files.isRegularFile(log)
          && (!Files.isRegularFile(dump)
              || Files.getLastModifiedTime(log).compareTo(Files.getLastModifiedTime(dump)) > 0)) {
        return log;
      }
    }
    return null;
  }

  /** For a start that fails: Redis may still be running, and write a newer dump file. */
  public void loadAgainAtNextStart() throws IOException {
    if (hasLoaded) {
      DurableFiles.write(marker, new byte[0]);
    }
  }

  /**
   * Refuses to serve an empty store beside files of Redis that were added after the first start.
   * They are not loaded, because their keys may have been imported and deleted since.
   */
  public void refuseLaterFiles(boolean isStoreEmpty) throws IOException {
    Path file = newerLog == null ? dump : newerLog;
    if (isStoreEmpty
        && !loads
        && Files.isRegularFile(file)
        // unlike the time of modification, ctime is not preserved by a copy
        && ((FileTime) Files.getAttribute(file, "unix:ctime"))
                .compareTo(Files.getLastModifiedTime(directory.resolve(NODE)))
            > 0) {
      throw new IOException(
          "this node would start empty beside the data of Redis: %s was added after its first start. Move it elsewhere, start the node, and run rondo import"
              .formatted(file));
    }
  }

  /** Loads the dump file at a first start; before clients can connect. */
  public void load(Supplier<DumpLoader> loader) throws IOException {
    if (loads) {
      loader.get().load(DumpFile.open(dump));
      Files.delete(marker);
      hasLoaded = true;
      DurableFiles.force(directory);
    }
  }

  /** Why the data of Redis are not loaded, if there are any. */
  private Optional<String> explanation() {
    String importLive =
        "Start Redis with it on another port, and run: rondo import redis://HOST:PORT";
    if (newerLog != null) {
      return Optional.of(
          newerLog + " is an append-only file, and no dump file is as new. " + importLive);
    } else if (Files.isRegularFile(dump)) {
      return Optional.of(
          "a node of a cluster loads no dump file. To load it, run: rondo import " + dump);
    }
    return Optional.ofNullable(elsewhere)
        .map(file ->
            file
                + " is outside the data directory "
                + directory
                + ". "
                + (file.endsWith(dump.getFileName())
                    ? "To load it, run: rondo import " + file
                    : importLive));
  }
}
