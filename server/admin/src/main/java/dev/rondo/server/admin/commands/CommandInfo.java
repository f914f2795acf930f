package dev.rondo.server.admin.commands;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.acl.Categories;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeyRange;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.command.table.KeySpec.Index;
import dev.rondo.server.command.table.KeySpec.KeyCount;
import dev.rondo.server.command.table.KeySpec.Keyword;
import dev.rondo.server.command.table.KeySpec.Range;
import dev.rondo.server.command.table.KeySpec.Unknown;
import java.util.List;

/** A declaration as COMMAND INFO shows it: ten elements (Redis command page COMMAND). */
final class CommandInfo {
  private CommandInfo() {}

  /** Writes a declaration with those of its subcommands. */
  static void write(CommandSpec spec, ReplyWriter out) {
    KeyRange range = KeyRange.of(spec.keys());
    out.array(10);
    out.bulk(spec.name());
    out.integer(spec.arity());
    statuses(
        spec.flags().stream().filter(CommandFlag::isShown).map(CommandFlag::redisName).toList(),
        out);
    out.integer(range.first());
    out.integer(range.last());
    out.integer(range.step());
    statuses(
        Categories.ALL.stream()
            .filter(spec.categories()::contains)
            .map(category -> "@" + category)
            .toList(),
        out);
    out.set(spec.tips().size());
    spec.tips().forEach(out::bulk);
    out.set(spec.keys().size());
    spec.keys().forEach(key -> write(key, out));
    if (spec.isContainer()) {
      out.array(spec.subcommands().size());
      spec.subcommands().values().forEach(subcommand -> write(subcommand, out));
    } else {
      out.set(0);
    }
  }

  private static void write(KeySpec key, ReplyWriter out) {
    String notes = key.notes();
    out.map(notes == null ? 3 : 4);
    if (notes != null) {
      out.bulk("notes");
      out.bulk(notes);
    }
    out.bulk("flags");
    statuses(key.flags(), out);
    out.bulk("begin_search");
    write(key.begin(), out);
    out.bulk("find_keys");
    write(key.find(), out);
  }

  private static void write(KeySpec.Begin begin, ReplyWriter out) {
    switch (begin) {
      case Index(int position) -> {
        type("index", 1, out);
        number("index", position, out);
      }
      case Keyword keyword -> {
        type("keyword", 2, out);
        out.bulk("keyword");
        out.bulk(keyword.word());
        number("startfrom", keyword.startFrom(), out);
      }
      case Unknown _ -> type("unknown", 0, out);
    }
  }

  private static void write(KeySpec.Find find, ReplyWriter out) {
    switch (find) {
      case Range(int last, int step, int limit) -> {
        type("range", 3, out);
        number("lastkey", last, out);
        number("keystep", step, out);
        number("limit", limit, out);
      }
      case KeyCount(int countIndex, int first, int step) -> {
        type("keynum", 3, out);
        number("keynumidx", countIndex, out);
        number("firstkey", first, out);
        number("keystep", step, out);
      }
      case Unknown _ -> type("unknown", 0, out);
    }
  }

  /** Writes the type of a key search, and the header of the map that describes it. */
  private static void type(String name, int pairs, ReplyWriter out) {
    out.map(2);
    out.bulk("type");
    out.bulk(name);
    out.bulk("spec");
    out.map(pairs);
  }

  private static void number(String name, int value, ReplyWriter out) {
    out.bulk(name);
    out.integer(value);
  }

  /** A set of words. */
  static void statuses(List<String> words, ReplyWriter out) {
    out.set(words.size());
    words.forEach(out::simple);
  }
}
