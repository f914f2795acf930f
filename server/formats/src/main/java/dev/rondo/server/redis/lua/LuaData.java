package dev.rondo.server.redis.lua;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A Lua value passed between Lua and Java. Tables are deep copies. */
public sealed interface LuaData {
  /** Lua's nil. */
  LuaData NIL = new Nil();

  /** The null light userdata that cjson uses for JSON's null. */
  LuaData NULL = new Null();

  /** A placeholder for a table nested beyond the depth limit. */
  LuaData TOO_DEEP = new TooDeep();

  LuaData TRUE = new Bool(true);
  LuaData FALSE = new Bool(false);

  /** The most frequent reply of a command. */
  LuaData OK = table("ok", of("OK"));

  /** See {@link #NIL}. */
  record Nil() implements LuaData {
    @Override
    public String typeName() {
      return "nil";
    }
  }

  /** See {@link #NULL}. */
  record Null() implements LuaData {
    @Override
    public String typeName() {
      return "userdata";
    }
  }

  /** See {@link #TOO_DEEP}. */
  record TooDeep() implements LuaData {
    @Override
    public String typeName() {
      return "table";
    }
  }

  record Bool(boolean value) implements LuaData {
    @Override
    public String typeName() {
      return "boolean";
    }
  }

  record Num(double value) implements LuaData {
    @Override
    public String typeName() {
      return "number";
    }
  }

  /** A string of Lua: bytes, not to be changed. */
  @SuppressWarnings("ArrayRecordComponent") // equals and hashCode compare the contents
  record Str(byte[] bytes) implements LuaData {
    @Override
    public String typeName() {
      return "string";
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Str that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
      return new String(bytes, StandardCharsets.ISO_8859_1);
    }
  }

  /**
   * A function, thread or other userdata.
   *
   * @param typeName what Lua's {@code type} says
   */
  record Other(String typeName) implements LuaData {}

  /** A field of a table. */
  record Field(LuaData key, LuaData value) {}

  /**
   * A table.
   *
   * @param fields in the order in which Lua's {@code next} gives them
   * @param isArray whether its metatable makes it an array for cjson, even if it is empty
   */
  record Table(List<Field> fields, boolean isArray) implements LuaData {
    public Table(List<Field> fields) {
      this(fields, false);
    }

    @Override
    public String typeName() {
      return "table";
    }

    /** The value of a field with a name; {@link #NIL} when there is none. */
    public LuaData get(String name) {
      LuaData key = LuaData.of(name);
      for (Field field : fields) {
        if (field.key().equals(key)) {
          return field.value();
        }
      }
      return NIL;
    }

    /** Whether its fields are 1, 2, ... in this order, and none is nil. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    boolean isList() {
      for (int i = 0; i < fields.size(); i++) {
        Field field = fields.get(i);
        if (!(field.key() instanceof Num key && key.value() == i + 1) || field.value() == NIL) {
          return false;
        }
      }
      return true;
    }

    /** The values at 1, 2, ... up to the first that is missing. */
    public List<LuaData> list() {
      if (isList()) {
        return fields.stream().map(Field::value).toList();
      }
      Map<Integer, LuaData> byIndex = new HashMap<>();
      for (Field field : fields) {
        if (field.key() instanceof Num key && key.value() == (int) key.value()) {
          byIndex.put((int) key.value(), field.value());
        }
      }
      List<LuaData> list = new ArrayList<>();
      for (int i = 1; byIndex.containsKey(i); i++) {
        list.add(byIndex.get(i));
      }
      return Collections.unmodifiableList(list);
    }
  }

  static LuaData of(double value) {
    return new Num(value);
  }

  /** A whole number; one that a double cannot hold is rounded. */
  static LuaData of(long value) {
    return new Num((double) value);
  }

  static LuaData of(boolean value) {
    return value ? TRUE : FALSE;
  }

  /** A string; each character is one byte. */
  static LuaData of(String text) {
    return new Str(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  static LuaData of(byte[] bytes) {
    return new Str(bytes);
  }

  /** A table with these values at 1, 2, ...; what is nil is left out. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  static Table listOf(List<? extends LuaData> values) {
    List<Field> fields = new ArrayList<>(values.size());
    for (int i = 0; i < values.size(); i++) {
      if (values.get(i) != NIL) {
        fields.add(new Field(new Num(i + 1), values.get(i)));
      }
    }
    return new Table(fields);
  }

  /** A table with one field. */
  static Table table(String name, LuaData value) {
    return new Table(List.of(new Field(of(name), value)));
  }

  /** What Lua's {@code type} says. */
  String typeName();
}
