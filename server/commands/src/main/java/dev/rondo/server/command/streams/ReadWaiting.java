package dev.rondo.server.command.streams;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.waiting.Waiting;
import dev.rondo.server.redis.syntax.InvalidValueException;
import dev.rondo.storage.entry.DataType;
import org.jspecify.annotations.Nullable;

/**
 * How XREAD and XREADGROUP wait. XREAD consumes nothing, so all clients are served. Clients of one
 * group are served in their order, and get an error when their group or its stream is gone.
 *
 * @param ofGroup whether it is XREADGROUP
 */
record ReadWaiting(boolean ofGroup) implements Waiting {
  @Override
  public DataType type() {
    return DataType.STREAM;
  }

  @Override
  public boolean waits(byte[][] arguments) {
    try {
      return ReadOptions.parse(arguments, ofGroup).waits();
    } catch (CommandException | InvalidValueException malformed) {
      return false;
    }
  }

  @Override
  public long timeoutMillis(byte[][] arguments) {
    return ReadOptions.parse(arguments, ofGroup).timeoutMillis();
  }

  /**
   * A client with CLAIM may be served when the clients before it are not, so it has its own queue.
   */
  @Override
  public @Nullable String line(byte[][] arguments) {
    ReadOptions options = ReadOptions.parse(arguments, ofGroup);
    ReadOptions.Reader reader = options.reader();
    return reader == null ? null : options.claimIdleMillis() + " " + Bytes.text(reader.group());
  }

  @Override
  public boolean triesAfterTypeChange() {
    return ofGroup;
  }
}
