package dev.rondo.server.edge.sentinel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.server.command.CommandException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * A request to the Sentinel port.
 *
 * @param words each character stands for one byte
 */
record SentinelRequest(List<String> words) {
  public static SentinelRequest of(byte[][] arguments) {
    return new SentinelRequest(
        Arrays.stream(arguments).map(word -> new String(word, ISO_8859_1)).toList());
  }

  int size() {
    return words.size();
  }

  String word(int at) {
    return words.get(at);
  }

  byte[] bytes(int at) {
    return word(at).getBytes(ISO_8859_1);
  }

  byte[][] allBytes() {
    return words.stream().map(word -> word.getBytes(ISO_8859_1)).toArray(byte[][]::new);
  }

  /** A word in lower case. */
  String keyword(int at) {
    return word(at).toLowerCase(Locale.ROOT);
  }

  List<String> arguments() {
    return words.subList(1, size());
  }

  void requireSize(int least, int most) {
    if (size() < least || size() > most) {
      throw CommandException.wrongArity(keyword(0));
    }
  }

  /** The name of the subcommand, in lower case. */
  String subcommand() {
    requireSize(2, Integer.MAX_VALUE);
    return keyword(1);
  }

  void requireSubcommandSize(int size) {
    if (size() != size) {
      throw CommandException.wrongArity(keyword(0) + "|" + keyword(1));
    }
  }

  CommandException unknownSubcommand() {
    return CommandException.refusal(
        "ERR unknown subcommand '%s'. Try %s HELP."
            .formatted(word(1), word(0).toUpperCase(Locale.ROOT)));
  }

  CommandException unknownCommand() {
    StringBuilder text =
        new StringBuilder("ERR unknown command '" + word(0) + "', with args beginning with: ");
    arguments().forEach(word -> text.append('\'').append(word).append("' "));
    return CommandException.refusal(text.toString());
  }
}
