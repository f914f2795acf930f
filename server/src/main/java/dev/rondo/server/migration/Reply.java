package dev.rondo.server.migration;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** An answer in Redis's protocol, version 2. */
sealed interface Reply {
  /** A simple or a bulk string. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Text(byte[] bytes) implements Reply {
    @Override
    public String toString() {
      return new String(bytes, StandardCharsets.UTF_8);
    }
  }

  /** An integer. */
  record Whole(long value) implements Reply {
    @Override
    public String toString() {
      return Long.toString(value);
    }
  }

  /** An array. */
  record Items(List<Reply> values) implements Reply {}

  /** An error, with its code word. */
  record Failure(String message) implements Reply {}

  /** The absent value. */
  record Nil() implements Reply {}

  /**
   * This, if it is not an error.
   *
   * @throws ServerErrorException with the error
   */
  default Reply orThrow() throws ServerErrorException {
    if (this instanceof Failure failure) {
      throw new ServerErrorException(failure.message());
    }
    return this;
  }

  /** This reply as an integer. */
  default long number() throws IOException {
    if (orThrow() instanceof Whole whole) {
      return whole.value();
    }
    throw unexpected();
  }

  /** The elements of this array reply. */
  default List<Reply> items() throws IOException {
    if (orThrow() instanceof Items items) {
      return items.values();
    }
    throw unexpected();
  }

  /** The bytes of this string reply. */
  default byte[] bytes() throws IOException {
    if (orThrow() instanceof Text text) {
      return text.bytes();
    }
    throw unexpected();
  }

  private IOException unexpected() {
    return new IOException("unexpected answer: " + this);
  }
}
