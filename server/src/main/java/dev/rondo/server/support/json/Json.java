package dev.rondo.server.support.json;

import java.lang.reflect.RecordComponent;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Writes JSON (RFC 8259) on one line: maps, public records, lists, numbers and booleans; everything
 * else as a string. The component {@code freeBytes} becomes the field {@code free-bytes}, and is
 * omitted if it is null. The constant {@code NODE_DOWN} becomes {@code node-down}.
 */
public final class Json {
  private static final char FIRST_PRINTABLE = ' ';

  private Json() {}

  public static String of(Object value) {
    StringBuilder text = new StringBuilder();
    write(value, text);
    return text.toString();
  }

  private static void write(Object value, StringBuilder text) {
    if (value instanceof Map<?, ?> map) {
      text.append('{');
      Iterator<? extends Map.Entry<?, ?>> entries = map.entrySet().iterator();
      while (entries.hasNext()) {
        Map.Entry<?, ?> entry = entries.next();
        writeString(String.valueOf(entry.getKey()), text);
        text.append(':');
        write(entry.getValue(), text);
        text.append(entries.hasNext() ? "," : "");
      }
      text.append('}');
    } else if (value instanceof List<?> list) {
      text.append('[');
      Iterator<?> items = list.iterator();
      while (items.hasNext()) {
        write(items.next(), text);
        text.append(items.hasNext() ? "," : "");
      }
      text.append(']');
    } else if (value instanceof Record record) {
      write(fields(record), text);
    } else if (value instanceof Enum<?> constant) {
      writeString(name(constant), text);
    } else if (value instanceof Number || value instanceof Boolean) {
      text.append(value);
    } else {
      writeString(value.toString(), text);
    }
  }

  /** The text of a constant. */
  public static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static String name(RecordComponent component) {
    StringBuilder name = new StringBuilder();
    for (int i = 0; i < component.getName().length(); i++) {
      char c = component.getName().charAt(i);
      name.append(Character.isUpperCase(c) ? "-" : "").append(Character.toLowerCase(c));
    }
    return name.toString();
  }

  private static Map<String, Object> fields(Record record) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (Shape.Field field : Shape.of(record.getClass()).fields()) {
      Object value = field.of(record);
      if (value != null) {
        fields.put(field.name(), value);
      }
    }
    return fields;
  }

  private static void writeString(String value, StringBuilder text) {
    text.append('"');
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (c == '"' || c == '\\') {
        text.append('\\').append(c);
      } else if (c < FIRST_PRINTABLE) {
        text.append("\\u%04x".formatted((int) c));
      } else {
        text.append(c);
      }
    }
    text.append('"');
  }
}
