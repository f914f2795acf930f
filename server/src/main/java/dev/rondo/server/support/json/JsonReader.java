package dev.rondo.server.support.json;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link Json} writes back into records. Numbers must be whole. Unknown fields are
 * ignored, so that a later version can add some.
 */
public final class JsonReader {
  private static final int MAX_DEPTH = 16;
  private static final int ESCAPE_DIGITS = 4;

  private final String text;
  private int position;

  private JsonReader(String text) {
    this.text = text;
  }

  /**
   * Reads a public record.
   *
   * @throws IllegalArgumentException when the text is no JSON, or does not fit the record
   */
  public static <T extends Record> T read(String text, Class<T> type) {
    JsonReader reader = new JsonReader(text);
    Object value = reader.value(0);
    if (reader.position < text.length()) {
      throw reader.malformed();
    }
    return type.cast(convert(value, type));
  }

  private Object value(int depth) {
    if (depth > MAX_DEPTH) {
      throw malformed();
    } else if (skips("{")) {
      Map<String, Object> fields = new LinkedHashMap<>();
      while (!skips("}")) {
        expect(fields.isEmpty() ? "\"" : ",\"");
        String name = string();
        expect(":");
        fields.put(name, value(depth + 1));
      }
      return fields;
    } else if (skips("[")) {
      List<Object> items = new ArrayList<>();
      while (!skips("]")) {
        expect(items.isEmpty() ? "" : ",");
        items.add(value(depth + 1));
      }
      return items;
    } else if (skips("\"")) {
      return string();
    } else if (skips("true")) {
      return true;
    } else if (skips("false")) {
      return false;
    }
    return number();
  }

  private Object number() {
    int start = position;
    while (position < text.length() && "-0123456789".indexOf(text.charAt(position)) >= 0) {
      position++;
    }
    return Long.parseLong(text, start, position, 10);
  }

  private String string() {
    StringBuilder string = new StringBuilder();
    for (char c = next(); c != '"'; c = next()) {
      string.append(c == '\\' ? escaped() : c);
    }
    return string.toString();
  }

  private char escaped() {
    char c = next();
    if (c == '"' || c == '\\') {
      return c;
    } else if (c != 'u' || position + ESCAPE_DIGITS > text.length()) {
      throw malformed();
    }
    position += ESCAPE_DIGITS;
    return (char) HexFormat.fromHexDigits(text, position - ESCAPE_DIGITS, position);
  }

  private char next() {
    if (position == text.length()) {
      throw malformed();
    }
    return text.charAt(position++);
  }

  private boolean skips(String token) {
    boolean isThere = text.startsWith(token, position);
    position += isThere ? token.length() : 0;
    return isThere;
  }

  private void expect(String token) {
    if (!skips(token)) {
      throw malformed();
    }
  }

  private IllegalArgumentException malformed() {
    return new IllegalArgumentException("malformed JSON at character " + position);
  }

  private static Object convert(Object value, Type type) {
    if (type instanceof ParameterizedType generic) {
      Type[] of = generic.getActualTypeArguments();
      if (value instanceof List<?> items && generic.getRawType() == List.class) {
        return items.stream().map(item -> convert(item, of[0])).toList();
      } else if (value instanceof Map<?, ?> fields && generic.getRawType() == Map.class) {
        Map<Object, Object> converted = new LinkedHashMap<>();
        fields.forEach((name, field) -> converted.put(name, convert(field, of[1])));
        return converted;
      }
    } else if (type instanceof Class<?> plain) {
      if (plain.isRecord() && value instanceof Map<?, ?> fields) {
        return record(fields, Shape.of(plain));
      } else if (plain.isEnum()) {
        for (Object constant : plain.getEnumConstants()) {
          if (Json.name((Enum<?>) constant).equals(value)) {
            return constant;
          }
        }
      } else if (plain.isInstance(value)
          || (plain == long.class && value instanceof Long)
          || (plain == boolean.class && value instanceof Boolean)) {
        return value;
      }
    }
    throw new IllegalArgumentException("a value in JSON is no " + type.getTypeName());
  }

  private static Object record(Map<?, ?> fields, Shape shape) {
    @Nullable Object[] values = new Object[shape.fields().size()];
    for (int i = 0; i < values.length; i++) {
      Shape.Field field = shape.fields().get(i);
      Object value = fields.get(field.name());
      if (value != null) {
        values[i] = convert(value, field.type());
      } else if (!field.isOptional()) {
        throw new IllegalArgumentException("JSON misses the field " + field.name());
      }
    }
    return shape.create(values);
  }
}
