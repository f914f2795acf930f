import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The WAN of scripts/cluster: a proxy before the bus of each node, which delays what nodes of other
 * regions send. It needs no privileges. Nodes have consecutive ports, and their regions alternate.
 *
 * <p>Arguments: the first bus port, the number of ports, the number of regions, the round trip in
 * milliseconds, and a file whose existence cuts the links. The nodes listen behind the last port.
 * The file "bytes" beside that one counts the traffic between regions.
 */
public record Wan(int firstPort, int ports, int regions, long oneWayNanos, Path cut) {
  private static final int CHUNK_BYTES = 16 << 10;

  /** Like a TCP window, this limits what is in flight in one direction. */
  private static final int MAX_CHUNKS = 1024;

  private static final AtomicLong BYTES = new AtomicLong();

  // HELLO, as in cluster/PROTOCOL.md.
  private static final int HEAD_BYTES = 7;
  private static final int CLUSTER_NAME_OFFSET = HEAD_BYTES + 43;

  /** No bytes mean the end of the stream. */
  private record Chunk(byte[] bytes, long dueNanos) {}

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  public static void main(String[] words) throws IOException {
    int[] numbers = Arrays.stream(words, 0, 4).mapToInt(Integer::parseInt).toArray();
    long oneWayNanos = TimeUnit.MILLISECONDS.toNanos(numbers[3]) / 2;
    Wan wan = new Wan(numbers[0], numbers[1], numbers[2], oneWayNanos, Path.of(words[4]));
    ServerSocket[] listeners = new ServerSocket[wan.ports];
    for (int i = 0; i < wan.ports; i++) {
      listeners[i] = new ServerSocket(wan.firstPort + i, 0, InetAddress.getLoopbackAddress());
    }
    Arrays.stream(listeners).forEach(listener -> start(() -> wan.accept(listener)));
    start(wan::publishBytes);
    System.out.println("ready");
  }

  private void publishBytes() throws IOException, InterruptedException {
    while (true) {
      Path draft = Files.writeString(cut.resolveSibling("bytes.new"), BYTES.toString());
      Files.move(draft, cut.resolveSibling("bytes"), StandardCopyOption.ATOMIC_MOVE);
      TimeUnit.MILLISECONDS.sleep(200);
    }
  }

  private void accept(ServerSocket listener) throws IOException {
    while (true) {
      Socket sender = listener.accept();
      start(() -> connect(sender, listener.getLocalPort()));
    }
  }

  private void connect(Socket sender, int port) throws IOException, InterruptedException {
    try (sender;
        Socket node = new Socket(InetAddress.getLoopbackAddress(), port + ports)) {
      byte[] hello = readHello(new DataInputStream(sender.getInputStream()));
      boolean isFar = (portIn(hello) - port) % regions != 0;
      node.getOutputStream().write(hello);
      start(() -> copy(node, sender, isFar));
      copy(sender, node, isFar);
    }
  }

  private static byte[] readHello(DataInputStream in) throws IOException {
    byte[] head = new byte[HEAD_BYTES];
    in.readFully(head);
    byte[] hello = Arrays.copyOf(head, HEAD_BYTES + ByteBuffer.wrap(head).getChar(HEAD_BYTES - 2));
    in.readFully(hello, HEAD_BYTES, hello.length - HEAD_BYTES);
    return hello;
  }

  /** The sender's bus port follows the cluster's name and its host. */
  private static int portIn(byte[] hello) {
    int host = CLUSTER_NAME_OFFSET + 1 + Byte.toUnsignedInt(hello[CLUSTER_NAME_OFFSET]);
    return ByteBuffer.wrap(hello).getChar(host + 1 + Byte.toUnsignedInt(hello[host]));
  }

  private void copy(Socket from, Socket to, boolean isFar)
      throws IOException, InterruptedException {
    BlockingQueue<Chunk> chunks = new ArrayBlockingQueue<>(MAX_CHUNKS);
    try (from;
        to) {
      to.setTcpNoDelay(true);
      if (!isFar) {
        from.getInputStream().transferTo(to.getOutputStream());
        return;
      }
      start(() -> read(from, chunks));
      for (Chunk chunk = chunks.take(); chunk.bytes().length > 0; chunk = chunks.take()) {
        TimeUnit.NANOSECONDS.sleep(chunk.dueNanos() - System.nanoTime());
        if (Files.exists(cut)) {
          return;
        }
        to.getOutputStream().write(chunk.bytes());
        BYTES.addAndGet(chunk.bytes().length);
      }
    } finally {
      chunks.clear(); // lets the reader end
    }
  }

  private void read(Socket from, BlockingQueue<Chunk> chunks)
      throws IOException, InterruptedException {
    byte[] buffer = new byte[CHUNK_BYTES];
    try {
      for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
        chunks.put(new Chunk(Arrays.copyOf(buffer, length), System.nanoTime() + oneWayNanos));
      }
    } finally {
      chunks.put(new Chunk(new byte[0], 0));
    }
  }

  private static void start(Task task) {
    Runnable run =
        () -> {
          try {
            task.run();
          } catch (IOException | InterruptedException ended) {
            // both sockets are closed, so the nodes see the failure and log it
          }
        };
    new Thread(run).start();
  }
}
