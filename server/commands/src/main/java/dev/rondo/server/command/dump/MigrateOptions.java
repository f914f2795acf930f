package dev.rondo.server.command.dump;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.table.KeyUse;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import java.util.ArrayList;
import java.util.List;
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
    for (Arguments in = new Arguments(arguments, OPTIONS); in.hasNext(); ) {
      switch (in.nextWord()) {
        case "COPY" -> copy = true;
        case "REPLACE" -> replace = true;
        case "AUTH" -> login = List.of(Bytes.of("AUTH"), in.next());
        case "AUTH2" -> login = List.of(Bytes.of("AUTH"), in.next(), in.next());
        case "KEYS" -> {
          if (arguments[KEY].length != 0) {
            throw CommandException.refusal(
                "ERR When using MIGRATE KEYS option, the key argument must be set to the empty"
                    + " string");
          }
          keys = positions(in, in.remaining());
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

  /**
   * The keys of a call; none if KEYS is combined with a non-empty key argument, which is an error.
   */
  static List<KeyUse> keyUses(byte[][] arguments) {
    for (Arguments in = new Arguments(arguments, OPTIONS); in.hasNext(); ) {
      switch (in.nextWord()) {
        case "AUTH" -> in.skip(1);
        case "AUTH2" -> in.skip(2);
        case "KEYS" -> {
          return arguments[KEY].length == 0 ? uses(positions(in, in.remaining())) : List.of();
        }
        default -> {}
      }
    }
    return uses(List.of(KEY));
  }

  /** The positions of passwords in a call. */
  static List<Integer> secrets(byte[][] arguments) {
    List<Integer> secrets = new ArrayList<>();
    for (Arguments in = new Arguments(arguments, OPTIONS); in.hasNext() && !in.take("KEYS"); ) {
      switch (in.nextWord()) {
        case "AUTH" -> secrets.addAll(positions(in, 1));
        case "AUTH2" -> secrets.addAll(positions(in, 2));
        default -> {}
      }
    }
    return secrets;
  }

  private static List<KeyUse> uses(List<Integer> positions) {
    return positions.stream().map(at -> new KeyUse(at, USE)).toList();
  }

  private static List<Integer> positions(Arguments in, int count) {
    return IntStream.range(in.skip(count), in.position()).boxed().toList();
  }
}
