package dev.rondo.cluster.network.netty;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.netty.Handshake.Agreed;
import dev.rondo.cluster.network.netty.Handshake.Answer;
import dev.rondo.cluster.network.netty.Handshake.Step;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Frame;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.MessageCodec;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.simulation.Frames;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The other end of one connection as a blocking socket, which can violate the protocol. */
final class RawPeer implements AutoCloseable {
  private static final int READ_TIMEOUT_MILLIS = 60_000;

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;

  private RawPeer(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(READ_TIMEOUT_MILLIS);
    in = new DataInputStream(socket.getInputStream());
    out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
  }

  /** A port that accepts no connection until {@link #accept}. */
  static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
  }

  static NodeAddress addressOf(ServerSocket listening) {
    return new NodeAddress("127.0.0.1", listening.getLocalPort());
  }

  static RawPeer connect(NodeAddress to) throws IOException {
    return new RawPeer(new Socket(to.host(), to.port()));
  }

  static RawPeer accept(ServerSocket listening) throws IOException {
    return new RawPeer(listening.accept());
  }

  static Identity identity(long id) {
    NodeAddress address = new NodeAddress("127.0.0.1", 1);
    return new Identity(new NodeId(id), address, "test", List.of(new ClusterSecret("")));
  }

  /** Does what the connecting side has to. */
  RawPeer greet(long id, ConnectionClass connectionClass) throws IOException {
    Handshake handshake =
        Handshake.connecting(identity(id), connectionClass, new byte[Hello.NONCE_BYTES]);
    send(handshake.opening());
    exchange(handshake);
    return this;
  }

  /** Does what the accepting side has to. */
  RawPeer welcome(long id) throws IOException {
    exchange(Handshake.accepting(identity(id), new byte[Hello.NONCE_BYTES]));
    return this;
  }

  private void exchange(Handshake handshake) throws IOException {
    Step step = handshake.receive(readPacket());
    while (step instanceof Answer answer) {
      send(answer.packet());
      step = handshake.receive(readPacket());
    }
    if (!(step instanceof Agreed agreed)) {
      throw new IOException("no agreement: " + step);
    }
    if (agreed.last() != null) {
      send(agreed.last());
    }
  }

  void send(Packet packet) throws IOException {
    out.writeInt(Packet.MAGIC);
    out.writeByte(packet.kind());
    out.writeShort(packet.body().length);
    out.write(packet.body());
    out.flush();
  }

  Packet readPacket() throws IOException {
    if (in.readInt() != Packet.MAGIC) {
      throw new IOException("not the magic");
    }
    int kind = in.readUnsignedByte();
    return new Packet(kind, in.readNBytes(in.readUnsignedShort()));
  }

  void send(Message message) throws IOException {
    Frame frame = MessageCodec.frame(message);
    byte[] head = frame.head();
    out.writeInt(head.length);
    out.writeInt((int) frame.tailBytes());
    out.write(head);
    out.write(Frames.tailOf(frame));
    out.flush();
  }

  void send(byte[] bytes) throws IOException {
    out.write(bytes);
    out.flush();
  }

  Message read() throws IOException {
    int headLength = in.readInt();
    int tailLength = in.readInt();
    byte[] head = in.readNBytes(headLength);
    return MessageCodec.read(head, ByteBuffer.wrap(in.readNBytes(tailLength)));
  }

  /** Waits until the other side closes; answers what it sent before, null when it reset. */
  byte @Nullable [] readToEnd() {
    try {
      return in.readAllBytes();
    } catch (SocketTimeoutException e) {
      throw new AssertionError("the connection was not closed", e);
    } catch (IOException _) {
      return null;
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
