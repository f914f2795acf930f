package dev.rondo.server.session;

import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyWriter;
import java.util.function.Consumer;

/**
 * The socket of a client, as far as commands may use it. All methods may be called on any thread.
 */
public interface ClientConnection {
  /** Runs a task on the event loop that owns the session; at once when called there. */
  void execute(Runnable task);

  /** Runs a task on the event loop that owns the session, never at once. */
  default void executeLater(Runnable task) {
    execute(task);
  }

  /** Whether the client will send nothing more. */
  default boolean hasHungUp() {
    return false;
  }

  /** Sends something that is not the answer to a request, after the answers already written. */
  void push(Consumer<ReplyWriter> message);

  /**
   * Pushes a message after the replies to all earlier requests, including pending ones. Does not
   * wait for the reply to a blocking command.
   */
  default void pushBehindReplies(Consumer<ReplyWriter> message) {
    push(message);
  }

  /**
   * Pushes an invalidation after the replies to all earlier requests. Replies to writes wait until
   * it is sent.
   */
  default void invalidate(Consumer<ReplyWriter> message) {
    pushBehindReplies(message);
  }

  /** Closes once everything written so far was sent. */
  void closeAfterReplies();

  /**
   * Closes once the replies written so far were sent. The request that runs or waits is abandoned.
   */
  default void closeUnanswered() {
    closeAfterReplies();
  }

  /**
   * Closes an idle client's connection, unless one of its requests is running, or it has been
   * active since a time in milliseconds since 1970.
   */
  default void closeIdle(long sinceMillis) {
    closeNow();
  }

  /** Closes at once; unsent replies, and requests that have not started, are dropped. */
  void closeNow();

  /** The client's address as {@code host:port}; on a Unix socket, {@code /path/of/socket:0}. */
  String remoteAddress();

  /** Whether the client is connected by a Unix socket. */
  default boolean isUnixSocket() {
    return false;
  }

  /** Whether the client uses TLS. */
  default boolean isEncrypted() {
    return false;
  }

  /** Whether the client is connected to {@code direct-port}, and so is a cluster client. */
  default boolean isDirect() {
    return false;
  }

  /** The address that the client connected to, as {@code host:port}. */
  String localAddress();

  /** The number of the event loop that serves the client, from 0 on. */
  default int eventLoop() {
    return 0;
  }

  /** The number the operating system gave the socket, or -1 where that is not known. */
  default int fileDescriptor() {
    return -1;
  }

  /** A buffer to encode a long reply in, on any thread. Its heap memory is accounted for. */
  default ReplyBuffer newReplyBuffer() {
    return ReplyBuffer.pooled(memory());
  }

  /** The account of this node's clients. */
  default ClientMemory memory() {
    return ClientMemory.unlimited();
  }

  /**
   * Charges state that the client keeps between its requests; a negative number releases it. The
   * end of the connection releases the rest.
   *
   * @return false, and nothing more is charged, if there is no room
   */
  default boolean keep(long bytes) {
    return true;
  }

  /** The charge of the client's incomplete and unanswered requests, in bytes. */
  default long requestBytes() {
    return 0;
  }

  /** The charge of the commands in the client's open transaction, in bytes. */
  default long transactionBytes() {
    return 0;
  }

  /** Received bytes of incomplete or waiting requests. */
  long queryBufferBytes();

  /** The number of reply bytes not yet sent to the client. */
  long outputBufferBytes();
}
