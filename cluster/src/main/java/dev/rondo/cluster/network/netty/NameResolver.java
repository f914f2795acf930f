package dev.rondo.cluster.network.netty;

import dev.rondo.cluster.network.transport.NodeAddress;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Resolves host names on a thread of its own, because the operating system may need seconds, and
 * event loops must not wait.
 */
public final class NameResolver implements AutoCloseable {
  private static final int MAX_WAITING = 1024;

  private final ThreadPoolExecutor thread =
      new ThreadPoolExecutor(
          1,
          1,
          10,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(MAX_WAITING),
          new DefaultThreadFactory("rondo-names", true));

  /** The system's name service. */
  interface Names {
    InetAddress[] lookUp(String host) throws UnknownHostException;
  }

  private final Names names;

  /** The machines behind each name. Contains only the names of seeds. */
  private final Map<NodeAddress, List<NodeAddress>> machines = new ConcurrentHashMap<>();

  private final Set<NodeAddress> refreshing = ConcurrentHashMap.newKeySet();

  public NameResolver() {
    this(InetAddress::getAllByName);
  }

  NameResolver(Names names) {
    this.names = names;
    thread.allowCoreThreadTimeOut(true);
  }

  /**
   * Resolves an address.
   *
   * @param done receives the address, null when there is none; at once on this thread when the host
   *     is numeric, otherwise on the resolver's thread
   */
  public void resolve(NodeAddress address, Consumer<@Nullable InetSocketAddress> done) {
    byte[] numeric = NetUtil.createByteArrayFromIpAddressString(address.host());
    if (numeric != null) {
      done.accept(lookUp(address));
      return;
    }
    try {
      thread.execute(() -> done.accept(lookUp(address)));
    } catch (RejectedExecutionException _) {
      done.accept(null);
    }
  }

  /**
   * See {@link dev.rondo.cluster.network.transport.Transport#machinesOf}. Refreshes the answer in
   * the background.
   */
  List<NodeAddress> machinesOf(NodeAddress name) {
    if (machines.putIfAbsent(name, List.of(name)) == null) {
      var _ = lookUp(name);
    } else if (refreshing.add(name)) {
      resolve(name, _ -> refreshing.remove(name));
    }
    return Objects.requireNonNull(machines.get(name));
  }

  private @Nullable InetSocketAddress lookUp(NodeAddress address) {
    try {
      List<InetAddress> all = List.of(names.lookUp(address.host()));
      // before the connection, so a node never reaches itself by a name without knowing of the
      // others
      machines.computeIfPresent(address, (name, _) -> machines(name, all));
      return new InetSocketAddress(all.getFirst(), address.port());
    } catch (UnknownHostException _) {
      return null;
    }
  }

  /**
   * The machines behind a name. Counts only the addresses of one IP version, because a machine may
   * have one of each.
   */
  private static List<NodeAddress> machines(NodeAddress name, List<InetAddress> all) {
    List<InetAddress> alike =
        all.stream().filter(all.getFirst().getClass()::isInstance).distinct().toList();
    return alike.size() == 1 || alike.stream().allMatch(NameResolver::isOfOwnInterface)
        ? List.of(name)
        : alike.stream().map(each -> new NodeAddress(each.getHostAddress(), name.port())).toList();
  }

  private static boolean isOfOwnInterface(InetAddress address) {
    try {
      return NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException unknown) {
      return false; // one seed too many only delays a bootstrap
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
