package dev.rondo.server.command.scripting.functions;

import dev.rondo.resp.InlineArguments;
import dev.rondo.resp.ProtocolException;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The text of a library, with what its first line says (Redis documentation, "Functions").
 *
 * @param body the whole text
 * @param code the text with its first line emptied, which preserves line numbers
 */
@SuppressWarnings("ArrayRecordComponent") // not to be changed, and never compared
public record LibrarySource(String name, byte[] body, byte[] code) {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_]+");
  private static final String ENGINE = "lua";
  private static final String NAME_OPTION = "name=";

  /**
   * Reads a text.
   *
   * @throws CommandException when its first line is invalid
   */
  public static LibrarySource of(byte[] body) {
    if (body.length < 2 || body[0] != '#' || body[1] != '!') {
      throw CommandException.refusal("ERR Missing library metadata");
    }
    int end = Bytes.text(body).indexOf('\n');
    if (end < 0) {
      throw CommandException.refusal("ERR Invalid library metadata");
    }
    byte[][] words = words(Arrays.copyOf(body, end));
    String engine = words.length == 0 ? "" : Bytes.text(words[0]).substring(2);
    String name = null;
    for (int i = 1; i < words.length; i++) {
      String word = Bytes.text(words[i]);
      if (!word.toLowerCase(Locale.ROOT).startsWith(NAME_OPTION)) {
        throw CommandException.refusal("ERR Invalid metadata value given: " + word);
      }
      if (name != null) {
        throw CommandException.refusal(
            "ERR Invalid metadata value, name argument was given multiple times");
      }
      name = word.substring(NAME_OPTION.length());
    }
    if (name == null) {
      throw CommandException.refusal("ERR Library name was not given");
    }
    if (!NAME.matcher(name).matches()) {
      throw CommandException.refusal(
          "ERR Library names can only contain letters, numbers, or underscores(_) and must be at"
              + " least one character long");
    }
    if (!engine.toLowerCase(Locale.ROOT).equals(ENGINE)) {
      throw CommandException.refusal("ERR Engine '%s' not found".formatted(engine));
    }
    return new LibrarySource(name, body, Arrays.copyOfRange(body, end, body.length));
  }

  private static byte[][] words(byte[] line) {
    try {
      return InlineArguments.split(line);
    } catch (ProtocolException _) {
      throw CommandException.refusal("ERR Invalid library metadata");
    }
  }
}
