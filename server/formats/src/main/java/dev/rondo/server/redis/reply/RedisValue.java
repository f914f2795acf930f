package dev.rondo.server.redis.reply;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A server's reply. The methods that expect a certain kind throw an {@link IOException} for any
 * other, and a {@link ServerErrorException} for an error.
 */
public sealed interface RedisValue {
  /** A simple or a bulk string. */
  @SuppressWarnings("ArrayRecordComponent") // never compared, and too large to copy
  record Text(byte[] bytes) implements RedisValue {
    public Text(String value) {
      this(value.getBytes(UTF_8));
    }

    public String value() {
      return new String(bytes, UTF_8);
    }

    @Override
    public String toString() {
      return value();
    }
  }

  /** An integer. */
  record Whole(long value) implements RedisValue {
    @Override
    public String toString() {
      return Long.toString(value);
    }
  }

  /** An array. */
  record Items(List<RedisValue> values) implements RedisValue {}

  /** An error, with its code word. */
  record Failure(String message) implements RedisValue {}

  /** The absent value. */
  record Nil() implements RedisValue {}

  /** This, if it is not an error. */
  default RedisValue orThrow() throws ServerErrorException {
    if (this instanceof Failure failure) {
      throw new ServerErrorException(failure.message());
    }
    return this;
  }

  /** The value of an integer. */
  default long number() throws IOException {
    return as(Whole.class).value();
  }

  /** The bytes of a string. */
  default byte[] bytes() throws IOException {
    return as(Text.class).bytes();
  }

  /** The elements of an array. */
  default List<RedisValue> items() throws IOException {
    return as(Items.class).values();
  }

  /** An array of names and their values. */
  default Map<String, RedisValue> fields() throws IOException {
    List<RedisValue> items = items();
    Map<String, RedisValue> fields = new LinkedHashMap<>();
    for (int i = 0; i + 1 < items.size(); i += 2) {
      fields.put(items.get(i).toString(), items.get(i + 1));
    }
    return fields;
  }

  private <T> T as(Class<T> kind) throws IOException {
    if (orThrow().getClass() != kind) {
      // not the contents, which may be keys or values
      throw new IOException(
          "unexpected answer: %s instead of %s"
              .formatted(getClass().getSimpleName(), kind.getSimpleName()));
    }
    return kind.cast(this);
  }
}
