package dev.rondo.server.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.reflect.TypeToken;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link Json} writes back into records. Numbers must be whole. Unknown fields are
 * ignored, so that a later version can add some.
 */
public final class JsonReader {
  private static final int MAX_DEPTH = 16;

  private JsonReader() {}

  /**
   * Reads a public record.
   *
   * @throws IllegalArgumentException when the text is no JSON, or does not fit the record
   */
  public static <T extends Record> T read(String text, Class<T> type) {
    return read(text, whole -> whole, type);
  }

  /** As {@link #read(String, Class)}, for one field of an object; the others may have fractions. */
  public static <T extends Record> T readField(String text, String name, Class<T> type) {
    return read(
        text,
        whole -> {
          if (whole instanceof JsonObject fields && fields.has(name)) {
            return fields.get(name);
          }
          throw new IllegalArgumentException("JSON misses the field " + name);
        },
        type);
  }

  private static <T extends Record> T read(
      String text, UnaryOperator<JsonElement> part, Class<T> type) {
    try {
      JsonElement whole = Json.GSON.fromJson(text, JsonElement.class);
      if (whole == null) {
        throw new IllegalArgumentException("no JSON");
      }
      JsonElement tree = part.apply(whole);
      requirePlain(tree, 0);

      requireType(tree, type);
      return Json.GSON.fromJson(tree, type);
    } catch (IllegalArgumentException e) {
      throw e;
    } catch (RuntimeException e) { // Gson has no narrower type for a constructor that fails
      throw new IllegalArgumentException("malformed JSON", e);
    }
  }

  /** Refuses deep nesting, nulls and fractions, also in unknown fields. */
  private static void requirePlain(JsonElement value, int depth) {
    if (depth > MAX_DEPTH || value.isJsonNull()) {
      throw new IllegalArgumentException("malformed JSON");
    } else if (value instanceof JsonObject fields) {
      fields.asMap().values().forEach(field -> requirePlain(field, depth + 1));
    } else if (value instanceof JsonArray items) {
      items.forEach(item -> requirePlain(item, depth + 1));
    } else if (value.getAsJsonPrimitive().isNumber()) {
      var _ = Long.parseLong(value.getAsString());
    }
  }

  /** Gson alone would convert between strings and numbers, and accept missing fields. */
  private static void requireType(JsonElement value, Type type) {
    Class<?> raw = TypeToken.get(type).getRawType();
    if (raw == List.class && value instanceof JsonArray items) {
      items.forEach(item -> requireType(item, argument(type, 0)));
    } else if (raw == Map.class && value instanceof JsonObject fields) {
      fields.asMap().values().forEach(field -> requireType(field, argument(type, 1)));
    } else if (raw.isRecord() && value instanceof JsonObject fields) {
      for (RecordComponent component : raw.getRecordComponents()) {
        requireField(fields, component);
      }
    } else if (!(value instanceof JsonPrimitive primitive && fits(primitive, raw))) {
      throw mismatch(type);
    }
  }

  private static void requireField(JsonObject fields, RecordComponent component) {
    String name = Json.fieldName(component.getName());
    JsonElement field = fields.get(name);
    if (field != null) {
      requireType(field, component.getGenericType());
    } else if (!component.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
      throw new IllegalArgumentException("JSON misses the field " + name);
    }
  }

  private static boolean fits(JsonPrimitive value, Class<?> type) {
    if (type == Object.class) {
      return true;
    } else if (value.isString()) {
      return type == String.class || type.isEnum();
    }
    return value.isNumber()
        ? type == long.class || type == Long.class
        : type == boolean.class || type == Boolean.class;
  }

  private static Type argument(Type generic, int index) {
    return ((ParameterizedType) generic).getActualTypeArguments()[index];
  }

  static IllegalArgumentException mismatch(Type type) {
    return new IllegalArgumentException("a value in JSON is no " + type.getTypeName());
  }
}
