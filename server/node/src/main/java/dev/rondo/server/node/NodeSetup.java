package dev.rondo.server.node;

import dev.rondo.server.acl.User;
import dev.rondo.server.acl.Users;
import dev.rondo.server.admin.doctor.Check;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.MemoryPlan;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.Setting;
import dev.rondo.server.config.Settings;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.config.TlsSettings;
import dev.rondo.server.edge.net.BindAddress;
import dev.rondo.server.edge.net.ClientLimit;
import dev.rondo.server.edge.net.NodeAddresses;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds what makes this node's setup unfit for production, for the doctor. Thread-safe. */
final class NodeSetup {
  private static final Logger LOG = LoggerFactory.getLogger(NodeSetup.class);
  private static final Set<String> VOLATILE_FILE_SYSTEMS = Set.of("tmpfs", "ramfs", "overlay");

  /** The memory of the machine or container, and the arguments of this process. */
  record Host(long memoryBytes, List<String> arguments) {}

  private final Config config;
  private final Users users;
  private final ClientLimit clientLimit;
  private final Host host;
  private final boolean isOnLoopback;
  private final CompletableFuture<List<Check>> diskFlaws;

  /**
   * @param diskThread looks at the disks once; it may hang on a network file system
   */
  NodeSetup(Config config, Users users, ClientLimit clientLimit, Host host, Executor diskThread) {
    this.config = config;
    this.users = users;
    this.clientLimit = clientLimit;
    this.host = host;
    this.isOnLoopback =
        NodeAddresses.areLoopback(BindAddress.parse(config.get(NetworkSettings.BIND)));
    this.diskFlaws = CompletableFuture.supplyAsync(() -> diskFlaws(config), diskThread);
  }

  /** Returns null if the node serves only its own machine, as in development. */
  @Nullable List<Check> flaws() {
    boolean isOpen = users.defaultAccount().needsNoPassword();
    if (isOnLoopback || (isOpen && config.get(NetworkSettings.PROTECTED_MODE))) {
      return null;
    }
    List<Check> flaws = new ArrayList<>(diskFlaws.getNow(List.of()));
    boolean hasTls = config.get(TlsSettings.PORT) != 0;
    boolean needsCertificate =
        hasTls
            && config.get(NetworkSettings.PORT) == 0
            && config.get(TlsSettings.AUTH_CLIENTS) == TlsSettings.ClientCertificates.YES;
    if (isOpen && !needsCertificate) {
      flaws.add(Check.PASSWORD_MISSING);
    }
    if (users.all().stream().filter(User::enabled).allMatch(User::mayDoEverything)) {
      flaws.add(Check.USERS_UNRESTRICTED);
    }
    if (host.arguments().stream().anyMatch(NodeSetup::namesSecret)) {
      flaws.add(Check.SECRET_ON_COMMAND_LINE);
    }
    if (hasTls
        && ClusterSettings.isCluster(config)
        && config.get(TlsSettings.CLUSTER) != TlsSettings.BetweenNodes.YES) {
      flaws.add(Check.BUS_UNENCRYPTED);
    }
    if (config.get(StorageSettings.NODE_MEMORY) > MemoryPlan.mostNodeBytes(host.memoryBytes())) {
      flaws.add(Check.MEMORY_OVERCOMMITTED);
    }
    if (clientLimit.isSetByOpenFiles()) {
      flaws.add(Check.OPEN_FILES_LOW);
    }
    if (config.get(MonitoringSettings.ADMIN_PORT) == 0) {
      flaws.add(Check.METRICS_OFF);
    }
    return flaws;
  }

  private static boolean namesSecret(String argument) {
    return argument.startsWith("--")
        && Settings.find(argument.substring(2).split("=", 2)[0])
            .filter(Setting::isSecret)
            .isPresent();
  }

  private static List<Check> diskFlaws(Config config) {
    List<Check> flaws = new ArrayList<>();
    String backups = config.get(StorageSettings.BACKUP_DIR);
    try {
      FileStore data = storeOf(config.get(StorageSettings.DIR));
      if (VOLATILE_FILE_SYSTEMS.contains(data.type())) {
        flaws.add(Check.DATA_NOT_PERSISTENT);
      }
      if (!backups.isEmpty()
          && !backups.contains("://")
          && storeOf(Path.of(backups)).equals(data)) {
        flaws.add(Check.BACKUP_ON_DATA_DISK);
      }
    } catch (IOException | InvalidPathException e) {
      LOG.warn("the doctor cannot check the file systems of dir and backup-dir: {}", e.toString());
    }
    return flaws;
  }

  /** The first backup creates its directory. */
  private static FileStore storeOf(Path directory) throws IOException {
    Path existing = directory.toAbsolutePath();
    while (Files.notExists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    return Files.getFileStore(existing);
  }
}
