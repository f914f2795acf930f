package dev.rondo.server.session;

import dev.rondo.resp.ReplyWriter;
import java.util.function.Consumer;

/**
 * Stands in for a connection that this node does not have: that of another node's client while its
 * command runs here, or that of a dump which is loaded. Such commands neither push to it nor close
 * it.
 *
 * @param remoteAddress the client's address as {@code host:port}; empty for none
 */
public record AbsentConnection(String remoteAddress, ClientMemory memory)
    implements ClientConnection {
  /** A connection whose memory is not limited. */
  public AbsentConnection(String remoteAddress) {
    this(remoteAddress, ClientMemory.unlimited());
  }

  @Override
  public void execute(Runnable task) {
    task.run();
  }

  @Override
  public void push(Consumer<ReplyWriter> message) {
    throw elsewhere();
  }

  @Override
  public void closeAfterReplies() {
    throw elsewhere();
  }

  @Override
  public void closeNow() {
    throw elsewhere();
  }

  private static UnsupportedOperationException elsewhere() {
    return new UnsupportedOperationException("this node has no connection to the client");
  }

  @Override
  public String localAddress() {
    return "";
  }

  @Override
  public long queryBufferBytes() {
    return 0;
  }

  @Override
  public long outputBufferBytes() {
    return 0;
  }
}
