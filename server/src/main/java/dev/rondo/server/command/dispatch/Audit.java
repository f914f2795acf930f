package dev.rondo.server.command.dispatch;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.session.Session;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports the commands that change more than some keys, each with its user and without secrets. */
public final class Audit {
  /** Records nothing. */
  public static final Audit NONE = new Audit((command, user) -> {}, (command, user) -> {});

  private static final Set<String> REPORTED =
      Set.of(
          "flushall",
          "flushdb",
          "swapdb",
          "config|set",
          "config|share",
          "config|unshare",
          "acl|setuser",
          "acl|deluser",
          "acl|load",
          "cluster|forget",
          "cluster|leave",
          "cluster|replace",
          "cluster|weigh",
          "cluster|cancel");

  private static final int MAX_WORDS = 20;
  private static final int MAX_WORD_BYTES = 200;

  private final BiConsumer<String, String> listener;
  private final BiConsumer<String, String> flushListener;

  /**
   * @param listener receives a command and its user, on the thread that ran it
   * @param flushListener receives FLUSHALL and FLUSHDB instead, with the client's address
   */
  public Audit(BiConsumer<String, String> listener, BiConsumer<String, String> flushListener) {
    this.flushListener = flushListener;
    this.listener = listener;
  }

  /** A command has succeeded. */
  void ran(CommandSpec spec, byte[][] arguments, Session session) {
    if (!(spec.is(CommandFlag.ADMIN) || spec.is(CommandFlag.WHOLE_KEYSPACE))
        || !REPORTED.contains(spec.name())) {
      return;
    }
    String[] name = spec.name().toUpperCase(Locale.ROOT).split("\\|", -1);
    Stream<byte[]> shown =
        switch (spec.name()) {
          case "acl|setuser" -> Stream.of(arguments).limit(3);
          case "acl|deluser" -> Stream.of(arguments);
          default -> Stream.of(spec.shown(arguments));
        };
    Stream<String> words =
        shown
            .skip(name.length)
            .limit(MAX_WORDS)
            .map(word -> new String(word, 0, Math.min(word.length, MAX_WORD_BYTES), UTF_8));
    String database = spec.name().equals("flushdb") ? " (database " + session.database() + ")" : "";
    String text = Stream.concat(Stream.of(name), words).collect(Collectors.joining(" ")) + database;
    String user = session.access().account().name();
    if (spec.name().startsWith("flush")) {
      flushListener.accept(text + " from " + session.connection().remoteAddress(), user);
    } else {
      listener.accept(text, user);
    }
  }
}
