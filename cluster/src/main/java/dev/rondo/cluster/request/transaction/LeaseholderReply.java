package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.StoreException;

/**
 * The answer to a {@link LeaseholderRequest}. The type of the request defines the meaning of the
 * bytes.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record LeaseholderReply(Status status, byte[] bytes) {
  static final LeaseholderReply DONE = new LeaseholderReply(Status.DONE);
  static final LeaseholderReply CONFLICT = new LeaseholderReply(Status.CONFLICT);

  /** The outcome of a request. With any status but DONE, the request has not taken effect. */
  enum Status {
    DONE(0),
    /** The attempt must release its keys, and wait for the key that the reply's bytes name. */
    GIVE_WAY(1),
    /** A key has changed since it was read, or another transaction holds it. */
    CONFLICT(3),
    DISK_FULL(4);

    /** The status code on the wire. */
    final int code;

    Status(int code) {
      this.code = code;
    }

    static Status ofCode(int code) {
      for (Status status : values()) {
        if (status.code == code) {
          return status;
        }
      }
      throw new MalformedMessageException("no status " + code);
    }
  }

  LeaseholderReply(Status status) {
    this(status, new byte[0]);
  }

  static LeaseholderReply of(byte[] bytes) {
    return new LeaseholderReply(Status.DONE, bytes);
  }

  static LeaseholderReply of(boolean isDone) {
    return isDone ? DONE : CONFLICT;
  }

  boolean isDone() {
    return status == Status.DONE;
  }

  /** A completion that succeeds only if a request is done. */
  static Completion<LeaseholderReply> required(Completion<Done> done) {
    return Completions.then(
        done,
        reply -> {
          switch (reply.status) {
            case DONE -> done.success(Done.DONE);
            case DISK_FULL ->
                done.failure(
                    StoreException.diskFull("a node has no room for new data (min-free-disk)"));
            case GIVE_WAY, CONFLICT -> done.failure(new ConflictException(null));
          }
        });
  }
}
