package dev.rondo.server.command.keys;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.KeyUse;
import dev.rondo.server.text.Numbers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * The arguments of MIGRATE: {@code host port key|"" database timeout [COPY] [REPLACE] [AUTH
 * password | AUTH2 user password] [KEYS key ...]}.
 *
 * @param login the command that logs in; empty for none
 * @param keys the positions of the keys
 */
record MigrateOptions(
    String host,
    String port,
    String database,
    int timeoutMillis,
    boolean copy,
    boolean replace,
    List<byte[]> login,
    List<Integer> keys) {
  private static final int KEY = 3;
  private static final int DATABASE = 4;
  private static final int TIMEOUT = 5;
  private static final int OPTIONS = 6;
  private static final int DEFAULT_MILLIS = 1000;
  private static final List<String> USE = List.of("RW", "access", "delete");

  static MigrateOptions parse(byte[][] arguments) {
    boolean copy = false;
    boolean replace = false;
    List<byte[]> login = List.of();
    List<Integer> keys = List.of(KEY);
    for (int i = OPTIONS; i < arguments.length; i++) {
      int more = arguments.length - 1 - i;
      switch (word(arguments[i])) {
        case "COPY" -> copy = true;
        case "REPLACE" -> replace = true;
        case "AUTH" -> {
          login = login(arguments, i, 1, more);
          i++;
        }
        case "AUTH2" -> {
          login = login(arguments, i, 2, more);
          i += 2;
        }
        case "KEYS" -> {
          if (arguments[KEY].length != 0) {
            throw new CommandException(
                "ERR When using MIGRATE KEYS option, the key argument must be set to the empty"
                    + " string");
          }
          keys = from(i + 1, arguments);
          i = arguments.length;
        }
        default -> throw CommandException.syntaxError();
      }
    }
    long timeoutMillis = Numbers.parseLong(arguments[TIMEOUT]);
    Numbers.parseLong(arguments[DATABASE]);
    return new MigrateOptions(
        Bytes.text(arguments[1]),
        Bytes.text(arguments[2]),
        Bytes.text(arguments[DATABASE]),
        timeoutMillis <= 0 ? DEFAULT_MILLIS : (int) Math.min(timeoutMillis, Integer.MAX_VALUE),
        copy,
        replace,
        login,
        keys);
  }

  private static List<byte[]> login(byte[][] arguments, int at, int words, int more) {
    if (more < words) {
      throw CommandException.syntaxError();
    }
    List<byte[]> login = new ArrayList<>(List.of(Bytes.of("AUTH")));
    for (int i = 1; i <= words; i++) {
      login.add(arguments[at + i]);
    }
    return login;
  }

  /**
   * The keys of a call; none if KEYS is combined with a non-empty key argument, which is an error.
   */
  static List<KeyUse> keyUses(byte[][] arguments) {
    for (int i = OPTIONS; i < arguments.length; i++) {
      switch (word(arguments[i])) {
        case "AUTH" -> i++;
        case "AUTH2" -> i += 2;
        case "KEYS" -> {
          return arguments[KEY].length == 0 ? uses(from(i + 1, arguments)) : List.of();
        }
        default -> {}
      }
    }
    return uses(List.of(KEY));
  }

  /** The positions of passwords in a call. */
  static List<Integer> secrets(byte[][] arguments) {
    List<Integer> secrets = new ArrayList<>();
    for (int i = OPTIONS; i < arguments.length; i++) {
      String word = word(arguments[i]);
      if (word.equals("KEYS")) {
        break;
      }
      int words = word.equals("AUTH") ? 1 : word.equals("AUTH2") ? 2 : 0;
      for (int each = 0; each < words && i + 1 < arguments.length; each++) {
        secrets.add(++i);
      }
    }
    return secrets;
  }

  private static List<KeyUse> uses(List<Integer> positions) {
    return positions.stream().map(at -> new KeyUse(at, USE)).toList();
  }

  private static List<Integer> from(int first, byte[][] arguments) {
    return IntStream.range(first, arguments.length).boxed().toList();
  }

  private static String word(byte[] argument) {
    return Bytes.text(argument).toUpperCase(Locale.ROOT);
  }
}
