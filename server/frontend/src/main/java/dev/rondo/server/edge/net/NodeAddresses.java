package dev.rondo.server.edge.net;

import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.Setting;
import dev.rondo.server.config.TlsSettings;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where a member of a cluster listens, and under which addresses others reach it.
 *
 * @param bindHosts where its bus listens
 * @param bindPort where its bus listens
 * @param bus where other nodes reach it
 * @param client where clients reach it
 */
public record NodeAddresses(
    List<BindAddress> bindHosts, int bindPort, NodeAddress bus, NodeAddress client) {
  private static final Logger LOG = LoggerFactory.getLogger(NodeAddresses.class);
  private static final int MAX_PORT = 65_535;
  private static final String LOOPBACK = "127.0.0.1";

  /** An arbitrary nonzero port for route lookups. */
  private static final int ANY_PORT = 9;

  /**
   * Linux's IPv4 routing table. Each line starts with an interface and a hexadecimal destination.
   */
  private static final Path ROUTES = Path.of("/proc/net/route");

  private static final String ANYWHERE = "00000000";

  /**
   * The configured addresses, or else those of this machine.
   *
   * @throws BindException when there is no port for other nodes
   */
  public static NodeAddresses of(Config config) throws BindException {
    int plainPort = config.get(NetworkSettings.PORT);
    int port = plainPort == 0 ? config.get(TlsSettings.PORT) : plainPort;
    int configured = config.get(ClusterSettings.BUS_PORT);
    int busPort = configured == 0 ? port + ClusterSettings.BUS_OFFSET : configured;
    if (port == 0 || busPort > MAX_PORT) {
      throw new BindException(
          "a node of a cluster needs a port that others know: port or tls-port must not be 0, and above "
              + (MAX_PORT - ClusterSettings.BUS_OFFSET)
              + " cluster-port must be set");
    }
    List<BindAddress> bound = BindAddress.parse(config.get(NetworkSettings.BIND));
    String announced = config.get(ClusterSettings.ANNOUNCE_IP);
    if (announced.isEmpty()) {
      announced = among(bound, config.get(ClusterSettings.SEEDS));
    }
    Setting<Integer> mapped =
        plainPort == 0 ? ClusterSettings.ANNOUNCE_TLS_PORT : ClusterSettings.ANNOUNCE_PORT;
    List<String> local = loopbackOfSeeds(config);
    if (!local.isEmpty() && admitsOnlyLoopback(config)) {
      announced = local.getFirst();
    }
    return new NodeAddresses(
        local.isEmpty() ? ofBus(bound, announced) : BindAddress.parse(local),
        busPort,
        new NodeAddress(
            local.isEmpty() ? announced : local.getFirst(),
            ClusterSettings.announced(config, ClusterSettings.ANNOUNCE_BUS_PORT, busPort)),
        new NodeAddress(
            forClients(config, announced), ClusterSettings.announced(config, mapped, port)));
  }

  /**
   * Where the bus of a cluster on one machine listens; empty if the seeds or the settings name any
   * other address. A node without seeds may be the seed of other machines, if it has a secret.
   */
  private static List<String> loopbackOfSeeds(Config config) {
    List<String> seeds = config.get(ClusterSettings.SEEDS).stream().map(NodeAddress::host).toList();
    boolean isLocal =
        config.get(NetworkSettings.BIND).equals(NetworkSettings.BIND.defaultValue())
            && config.get(ClusterSettings.ANNOUNCE_IP).isEmpty()
            && (seeds.isEmpty()
                ? ClusterSettings.isBusOpen(config)
                : seeds.stream().allMatch(NodeAddresses::isLoopbackEverywhere));
    return isLocal
        ? Stream.concat(
                Stream.of(LOOPBACK),
                seeds.stream()
                    .flatMap(seed -> resolve(seed).limit(1))
                    .map(InetAddress::getHostAddress))
            .distinct()
            .toList()
        : List.of();
  }

  /** Without a secret, a node can have no password, so its protected mode stays in force. */
  private static boolean admitsOnlyLoopback(Config config) {
    return config.get(NetworkSettings.PROTECTED_MODE)
        && config.get(ClusterSettings.SECRET).isEmpty();
  }

  /** Whether only programs on this machine reach the bus. */
  public boolean isBusOnLoopback() {
    return areLoopback(bindHosts);
  }

  /** Whether only programs on this machine reach these addresses. */
  public static boolean areLoopback(List<BindAddress> addresses) {
    return addresses.stream().map(BindAddress::host).allMatch(NodeAddresses::isLoopback);
  }

  /**
   * Chooses the addresses on which the bus listens: the first one, loopback, and the announced one.
   * Any further address may be a public one, for clients only.
   */
  static List<BindAddress> ofBus(List<BindAddress> bound, String announced) {
    if (bound.size() == 1 || bound.getFirst().isWildcard()) {
      return bound;
    }
    List<InetAddress> told = resolve(announced).toList();
    List<BindAddress> chosen =
        bound.stream()
            .filter(each ->
                each.equals(bound.getFirst())
                    || isLoopback(each.host())
                    || resolve(each.host()).anyMatch(told::contains))
            .toList();
    // behind NAT, any of the others may be the announced one
    return !isLoopback(announced) && chosen.stream().allMatch(each -> isLoopback(each.host()))
        ? bound
        : chosen;
  }

  private static String forClients(Config config, String announced) {
    if (!config.get(ClusterSettings.PREFERRED_ENDPOINT).equals("hostname")) {
      return announced;
    }
    String name = config.get(ClusterSettings.ANNOUNCE_HOSTNAME);
    if (!name.matches("[A-Za-z0-9._-]{1,255}")) {
      LOG.warn(
          "clients are given {}, because cluster-announce-hostname is not a host name", announced);
      return announced;
    }
    return name;
  }

  /**
   * The bound address to announce: one that is a seed, or else the first that other machines reach.
   */
  private static String among(List<BindAddress> bound, List<NodeAddress> seeds) {
    List<InetAddress> known = seeds.stream().flatMap(seed -> resolve(seed.host())).toList();
    if (bound.getFirst().isWildcard()) {
      return ofThisMachine(known);
    }
    boolean isLocalCluster =
        !seeds.isEmpty() && seeds.stream().allMatch(seed -> isLoopback(seed.host()));
    List<String> usable =
        bound.stream()
            .map(BindAddress::host)
            .filter(host -> isThisMachine(host) && isLoopback(host) == isLocalCluster)
            .toList();
    if (usable.isEmpty() && !known.stream().allMatch(NodeAddresses::isThisMachine)) {
      LOG.warn(
          "the seeds on other machines cannot reach this node: add a network address of this machine to bind");
    }
    return usable.stream()
        .filter(host -> resolve(host).anyMatch(known::contains))
        .findFirst()
        .orElse(usable.isEmpty() ? bound.getFirst().host() : usable.getFirst());
  }

  /** Debian resolves a machine's own name to loopback, although other machines use that name. */
  private static boolean isLoopbackEverywhere(String host) {
    return host.equalsIgnoreCase("localhost")
        || (NetUtil.createByteArrayFromIpAddressString(host) != null && isLoopback(host));
  }

  private static boolean isLoopback(String host) {
    return resolve(host).limit(1).anyMatch(InetAddress::isLoopbackAddress);
  }

  /** Whether the list contains this node's bus, under any of this machine's addresses. */
  public boolean isAmong(List<NodeAddress> buses) {
    return buses.stream()
        .anyMatch(each ->
            each.equals(bus)
                || ((each.port() == bus.port() || each.port() == bindPort)
                    && isThisMachine(each.host())));
  }

  private static boolean isThisMachine(String host) {
    return resolve(host).anyMatch(NodeAddresses::isThisMachine);
  }

  private static boolean isThisMachine(InetAddress address) {
    try {
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      LOG.debug("cannot determine whether {} is this machine, so it is not", address, e);
      return false;
    }
  }

  private static Stream<InetAddress> resolve(String host) {
    try {
      return Stream.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      LOG.debug("{} is not known yet", host, e);
      return Stream.empty();
    }
  }

  /**
   * The address at which other nodes most likely reach this machine. Not every local address works:
   * those of container bridges are private to a machine, and the same on every machine.
   */
  private static String ofThisMachine(List<InetAddress> known) {
    return Stream.of(
            known.stream().filter(seed -> !isThisMachine(seed)).map(NodeAddresses::towards),
            known.stream().filter(NodeAddresses::isThisMachine),
            Stream.ofNullable(onDefaultRoute()),
            ownAddresses())
        .flatMap(addresses -> addresses)
        .filter(address -> address != null && isReachable(address))
        .map(InetAddress::getHostAddress)
        .findFirst()
        .orElse(LOOPBACK);
  }

  /** Whether other machines can use the address as it is written. */
  private static boolean isReachable(InetAddress address) {
    return !address.isLoopbackAddress()
        && !address.isAnyLocalAddress()
        && !address.isLinkLocalAddress();
  }

  /** The local address of the route to another address; sends no packet. */
  private static @Nullable InetAddress towards(InetAddress other) {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(other, ANY_PORT);
      return socket.getLocalAddress();
    } catch (SocketException | UncheckedIOException e) {
      LOG.debug("no route to {}", other, e);
      return null;
    }
  }

  /** An address of the network interface that has the default route. */
  private static @Nullable InetAddress onDefaultRoute() {
    try (Stream<String> routes = Files.lines(ROUTES)) {
      Optional<String> name =
          routes
              .map(route -> route.split("\\s+"))
              .filter(route -> route.length > 1 && route[1].equals(ANYWHERE))
              .map(route -> route[0])
              .findFirst();
      return name.isEmpty()
          ? null
          : addresses(NetworkInterface.getByName(name.get())).findFirst().orElse(null);
    } catch (IOException | UncheckedIOException e) {
      LOG.debug("cannot read this machine's routes", e);
      return null;
    }
  }

  private static Stream<InetAddress> ownAddresses() {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(NodeAddresses::addresses)
          .sorted(Comparator.comparing(InetAddress::getHostAddress));
    } catch (SocketException e) {
      LOG.warn("cannot determine this machine's addresses; set cluster-announce-ip", e);
      return Stream.empty();
    }
  }

  private static Stream<InetAddress> addresses(@Nullable NetworkInterface of) {
    return of == null
        ? Stream.empty()
        : of.inetAddresses().filter(address -> address instanceof Inet4Address);
  }
}
