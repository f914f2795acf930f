package dev.rondo.cluster.network.netty;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import dev.rondo.cluster.network.netty.Refusal.Reason;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.FieldWriter;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The handshake of two nodes, as one side sees it; no I/O. The connecting side sends HELLO, and the
 * accepting side answers with its HELLO. Then the connecting side sends PROOF, and the accepting
 * side WELCOME with its own proof. A proof signs both HELLOs and the sender's role with the
 * cluster's secret, so it cannot be sent back. Either side may answer REFUSED instead and close the
 * connection.
 */
final class Handshake {
  private static final int MIN_VERSION = 3;
  private static final int MAX_VERSION = 3;

  private static final int MAX_PROOFS = 16;
  private static final int PROOF_BYTES = 32;

  private static final byte[] CONNECTING = "connecting".getBytes(US_ASCII);
  private static final byte[] ACCEPTING = "accepting".getBytes(US_ASCII);

  /** The result of handling a packet. */
  sealed interface Step {}

  /** The handshake continues, and this packet is to be sent. */
  record Answer(Packet packet) implements Step {}

  /**
   * The handshake succeeded.
   *
   * @param last to be sent before anything else, if there is something
   */
  record Agreed(RemoteNode remote, @Nullable Packet last) implements Step {}

  /**
   * The handshake failed; the connection is to be closed.
   *
   * @param last to be sent before, if there is something
   */
  record Refused(Refusal refusal, @Nullable Packet last) implements Step {}

  private final Identity self;
  private final boolean connecting;
  private final byte[] nonce;

  /** The class of the connection. The accepting side learns it from the other side's HELLO. */
  private @Nullable ConnectionClass connectionClass;

  private byte @Nullable [] ownHello;
  private byte @Nullable [] otherHello;
  private @Nullable RemoteNode remote;

  private Handshake(
      Identity self, boolean connecting, @Nullable ConnectionClass connectionClass, byte[] nonce) {
    this.self = self;
    this.connecting = connecting;
    this.connectionClass = connectionClass;
    this.nonce = nonce;
  }

  /** The side that connects; it sends {@link #opening} first. */
  static Handshake connecting(Identity self, ConnectionClass connectionClass, byte[] nonce) {
    return new Handshake(self, true, connectionClass, nonce);
  }

  /** The side that accepts; it waits for the other side's HELLO. */
  static Handshake accepting(Identity self, byte[] nonce) {
    return new Handshake(self, false, null, nonce);
  }

  /** The connecting side's first packet. */
  Packet opening() {
    if (!connecting || connectionClass == null) {
      throw new IllegalStateException("the connecting side opens");
    }
    return hello(connectionClass);
  }

  private Packet hello(ConnectionClass ofClass) {
    Hello hello =
        new Hello(
            MIN_VERSION,
            MAX_VERSION,
            self.node(),
            ofClass,
            nonce,
            self.clusterName(),
            self.address());
    ownHello = hello.encode();
    return new Packet(Packet.HELLO, ownHello);
  }

  /** The other node after its HELLO; not proven before the end of the handshake. */
  @Nullable RemoteNode claimed() {
    return remote;
  }

  /** Handles the other side's next packet. */
  Step receive(Packet packet) {
    try {
      if (packet.kind() == Packet.REFUSED) {
        return new Refused(readRefusal(packet.body()), null);
      } else if (packet.kind() == Packet.HELLO && otherHello == null) {
        return greeted(packet.body());
      } else if (packet.kind() == (connecting ? Packet.WELCOME : Packet.PROOF)
          && ownHello != null
          && otherHello != null
          && remote != null) {
        return proven(packet.body(), ownHello, otherHello, remote);
      }
      return refuse(Reason.MALFORMED, "a packet out of turn: " + packet.kind());
    } catch (IllegalArgumentException e) {
      return refuse(Reason.MALFORMED, "not understood: " + e.getMessage());
    }
  }

  private Step greeted(byte[] body) {
    Hello hello = Hello.decode(body);
    otherHello = body;
    int version = Math.min(MAX_VERSION, hello.maxVersion());
    remote = new RemoteNode(hello.node(), hello.address(), hello.connectionClass());
    if (version < Math.max(MIN_VERSION, hello.minVersion())) {
      return refuse(
          Reason.VERSION,
          "this node supports versions %d to %d, the other one %d to %d"
              .formatted(MIN_VERSION, MAX_VERSION, hello.minVersion(), hello.maxVersion()));
    } else if (!hello.clusterName().equals(self.clusterName())) {
      return refuse(
          Reason.CLUSTER_NAME,
          "cluster '%s' here, '%s' there".formatted(self.clusterName(), hello.clusterName()));
    } else if (hello.node().equals(self.node())) {
      return hello.address().equals(self.address())
          ? refuse(Reason.SELF, "both ends are node " + self.node())
          : refuse(
              Reason.TWIN, "node %s runs at %s already".formatted(self.node(), self.address()));
    } else if (connecting && hello.connectionClass() != connectionClass) {
      return refuse(Reason.MALFORMED, "not the requested class of connection");
    }
    connectionClass = hello.connectionClass();
    return new Answer(
        connecting
            ? new Packet(
                Packet.PROOF, prove(self.secrets(), CONNECTING, requireNonNull(ownHello), body))
            : hello(connectionClass));
  }

  private static byte[] prove(List<ClusterSecret> secrets, byte[]... parts) {
    FieldWriter proofs = new FieldWriter();
    secrets.stream().limit(MAX_PROOFS).forEach(each -> proofs.raw(each.sign(parts)));
    return proofs.done();
  }

  /** Returns the first secret that one of the proofs was made with, or null. */
  private static @Nullable ClusterSecret match(
      List<ClusterSecret> secrets, byte[] proofs, byte[]... parts) {
    if (proofs.length % PROOF_BYTES != 0 || proofs.length > PROOF_BYTES * MAX_PROOFS) {
      throw new IllegalArgumentException("proofs of " + proofs.length + " bytes");
    }
    for (ClusterSecret secret : secrets) {
      for (int at = 0; at < proofs.length; at += PROOF_BYTES) {
        if (secret.verifies(Arrays.copyOfRange(proofs, at, at + PROOF_BYTES), parts)) {
          return secret;
        }
      }
    }
    return null;
  }

  private Step proven(byte[] proof, byte[] own, byte[] other, RemoteNode who) {
    ClusterSecret common =
        connecting
            ? match(self.secrets(), proof, ACCEPTING, own, other)
            : match(self.secrets(), proof, CONNECTING, other, own);
    if (common == null) {
      return refuse(Reason.SECRET, "the cluster's secret is different");
    }
    return connecting
        ? new Agreed(who, null)
        : new Agreed(who, new Packet(Packet.WELCOME, common.sign(ACCEPTING, other, own)));
  }

  private static Refused refuse(Reason reason, String text) {
    Refusal refusal = Refusal.own(reason, text);
    return new Refused(refusal, encode(refusal));
  }

  /** Encodes a refusal: code(1) text. */
  static Packet encode(Refusal refusal) {
    byte[] text = refusal.text().getBytes(US_ASCII);
    return new Packet(
        Packet.REFUSED, new FieldWriter().u8(refusal.reason().code()).raw(text).done());
  }

  private static Refusal readRefusal(byte[] body) {
    if (body.length == 0) {
      throw new IllegalArgumentException("a refusal without a reason");
    }
    String text = new String(body, 1, body.length - 1, US_ASCII);
    return new Refusal(Reason.of(body[0]), text, true);
  }
}
