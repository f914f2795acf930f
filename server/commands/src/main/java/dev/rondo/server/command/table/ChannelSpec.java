package dev.rondo.server.command.table;

import java.util.Arrays;
import java.util.List;

/**
 * The channels that a command publishes or subscribes to.
 *
 * @param all whether all arguments are channels, or only the first
 * @param arePatterns whether they are patterns of channels
 */
public record ChannelSpec(boolean all, boolean arePatterns) {
  /** The channel names of a call that passed the arity check. */
  public List<byte[]> names(byte[][] arguments) {
    return Arrays.asList(arguments).subList(1, all ? arguments.length : 2);
  }
}
