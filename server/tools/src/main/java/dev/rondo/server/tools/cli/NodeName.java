package dev.rondo.server.tools.cli;

import dev.rondo.server.admin.doctor.Layout;
import dev.rondo.server.admin.doctor.Verdict;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the node that an operator names: by its name, by its id, as {@code host:port}, or by its
 * host alone.
 */
final class NodeName {
  private NodeName() {}

  /**
   * The node of a name. Of several nodes with one address it is the one that is not down: a node
   * that lost its disk comes back with another id.
   *
   * @throws IOException when the name fits several nodes
   */
  static Optional<Verdict.OfNode> find(String name, Verdict verdict) throws IOException {
    String id = name.equals("self") ? verdict.self() : name.toLowerCase(Locale.ROOT);
    List<Verdict.OfNode> found =
        matching(
            verdict,
            node ->
                node.address().equals(name)
                    || name.equals(node.name())
                    || (id.matches("\\p{XDigit}+") && id.startsWith(node.id())));
    if (found.isEmpty()) {
      found = matching(verdict, node -> isAt(name, node.address()));
    }
    if (found.size() > 1) {
      throw new IOException("several nodes fit %s: name the port, too, or the id".formatted(name));
    }
    return found.stream().findFirst();
  }

  private static List<Verdict.OfNode> matching(
      Verdict verdict, Predicate<Verdict.OfNode> condition) {
    List<Verdict.OfNode> all = verdict.nodes().stream().filter(condition).toList();
    boolean isOneAddress = all.stream().map(Verdict.OfNode::address).distinct().count() == 1;
    boolean isOneName =
        all.stream().map(Verdict.OfNode::label).distinct().count() == 1
            && all.stream().filter(node -> node.state() != Layout.State.DOWN).count() == 1;
    return isOneAddress || isOneName
        ? all.stream().sorted(Comparator.comparing(Verdict.OfNode::state)).limit(1).toList()
        : all;
  }

  private static boolean isAt(String name, String address) {
    int colon = address.lastIndexOf(':');
    if (colon < 0) {
      return false;
    }
    String port = address.substring(colon);
    String host = name.endsWith(port) ? name.substring(0, name.length() - port.length()) : name;
    return host.equals(address.substring(0, colon))
        || !Collections.disjoint(resolve(host), resolve(address.substring(0, colon)));
  }

  private static List<InetAddress> resolve(String host) {
    try {
      return host.isEmpty() ? List.of() : List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException _) {
      return List.of(); // the caller reports the unknown node
    }
  }
}
