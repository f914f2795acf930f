package dev.rondo.server.command.scripting;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.lua.LuaData;
import dev.rondo.server.redis.lua.LuaData.Bool;
import dev.rondo.server.redis.lua.LuaData.Field;
import dev.rondo.server.redis.lua.LuaData.Num;
import dev.rondo.server.redis.lua.LuaData.Str;
import dev.rondo.server.redis.lua.LuaData.Table;
import dev.rondo.server.redis.lua.LuaNumbers;
import dev.rondo.server.redis.lua.LuaState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes what a script returned (Redis documentation, "Lua API reference", "Data type conversion").
 */
final class LuaReply {
  private final Invocation call;
  private final ReplyWriter out;
  private final boolean booleans;
  private final Deque<LuaData> unwritten = new ArrayDeque<>();

  /**
   * @param call is notified of errors
   * @param booleans whether the script chose RESP3, where booleans are a type
   */
  LuaReply(Invocation call, ReplyWriter out, boolean booleans) {
    this.call = call;
    this.out = out;
    this.booleans = booleans;
  }

  /** Not recursive: an event loop's stack is too small for deeply nested tables. */
  void write(LuaData value) {
    unwritten.push(value);
    while (!unwritten.isEmpty()) {
      writeOne(unwritten.pop());
    }
  }

  private void writeNext(List<LuaData> values) {
    for (int i = values.size() - 1; i >= 0; i--) {
      unwritten.push(values.get(i));
    }
  }

  private void writeOne(LuaData value) {
    switch (value) {
      case Str(byte[] bytes) -> out.bulk(bytes);
      case Num number -> out.integer(LuaNumbers.toLong(number.value()));
      case Bool bool -> bool(bool.value());
      case Table table -> table(table);
      case LuaData.TooDeep _ -> error(Bytes.of("ERR reached lua stack limit"), true);
      case LuaData.Nil _, LuaData.Null _, LuaData.Other _ -> out.nil();
    }
  }

  private void error(byte[] error, boolean isNew) {
    call.errorInReply(Bytes.text(error), isNew);
    out.error(error);
  }

  private void bool(boolean value) {
    if (booleans) {
      out.bool(value);
    } else if (value) {
      out.integer(1);
    } else {
      out.nil();
    }
  }

  @SuppressWarnings("ReferenceEquality") // identity is meant
  private void table(Table table) {
    if (table.get("err") instanceof Str error) {
      error(error.bytes(), table.get(LuaState.COUNTED) != LuaData.TRUE);
    } else if (table.get("ok") instanceof Str status) {
      out.simple(status.toString());
    } else if (table.get("double") instanceof Num number) {
      out.real(number.value());
    } else if (table.get("map") instanceof Table map) {
      out.map(map.fields().size());
      writeNext(
          map.fields().stream().flatMap(field -> Stream.of(field.key(), field.value())).toList());
    } else if (table.get("set") instanceof Table set) {
      out.set(set.fields().size());
      writeNext(set.fields().stream().map(Field::key).toList());
    } else if (table.get("big_number") instanceof Str digits) {
      out.bigNumber(digits.toString().replaceAll("[\r\n]", " "));
    } else if (table.get("verbatim_string") instanceof Table verbatim
        && verbatim.get("format") instanceof Str format
        && verbatim.get("string") instanceof Str text
        && format.bytes().length == 3) {
      out.verbatim(format.toString(), new String(text.bytes(), StandardCharsets.UTF_8));
    } else {
      List<LuaData> list = table.list();
      out.array(list.size());
      writeNext(list);
    }
  }
}
