package dev.rondo.server.command.strings;

import dev.rondo.resp.ReplyBuffer;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.session.Charge;
import dev.rondo.server.session.ClientMemory;
import org.jspecify.annotations.Nullable;

/**
 * Charges the strings that a command holds together, before it loads them. For one run of its work.
 */
public final class LoadedValues implements AutoCloseable {
  /** Work runs on few threads, so this much need not be counted. */
  private static final long UNCOUNTED_BYTES = 256 << 10;

  private final Invocation call;
  private long bytes;
  private @Nullable Charge charge;

  public LoadedValues(Invocation call) {
    this.call = call;
  }

  /**
   * Charges a string of this length.
   *
   * @throws CommandException OOM if there is no room
   */
  public void add(long length) {
    bytes += length;
    if (bytes <= UNCOUNTED_BYTES) {
      return;
    }
    ClientMemory memory = call.session().connection().memory();
    charge = charge == null ? memory.forRequests() : charge;
    // a reply copies short strings, and refers to long ones
    long more = length < ReplyBuffer.LARGE_BYTES ? 2 * length : memory.bytesOfArray(length);
    if (!charge.tryReserve(more)) {
      throw CommandException.limit(memory.refusalOfRequest(charge.bytes() + more));
    }
  }

  @Override
  public void close() {
    if (charge != null) {
      charge.close();
    }
  }
}
