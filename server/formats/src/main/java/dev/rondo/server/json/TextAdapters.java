package dev.rondo.server.json;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Makes Gson write constants, and values that JSON has no form for, as strings. */
final class TextAdapters implements TypeAdapterFactory {
  private static final List<Class<?>> LEFT_TO_GSON =
      List.of(
          Map.class,
          List.class,
          Record.class,
          Number.class,
          Boolean.class,
          String.class,
          JsonElement.class);

  @Override
  public <T> @Nullable TypeAdapter<T> create(Gson gson, TypeToken<T> token) {
    Class<? super T> type = token.getRawType();
    if (type.isPrimitive()
        || LEFT_TO_GSON.stream()
            .anyMatch(it -> it.isAssignableFrom(type) || type.isAssignableFrom(it))) {
      return null;
    }
    return new TypeAdapter<T>() {
      @Override
      public void write(JsonWriter out, T value) throws IOException {
        out.value(value instanceof Enum<?> constant ? Json.name(constant) : value.toString());
      }

      @Override
      @SuppressWarnings("unchecked") // the constants of T's class are of type T
      public T read(com.google.gson.stream.JsonReader in) throws IOException {
        String text = in.nextString();
        if (type.isEnum()) {
          for (Object constant : type.getEnumConstants()) {
            if (Json.name((Enum<?>) constant).equals(text)) {
              return (T) constant;
            }
          }
        }
        throw JsonReader.mismatch(type);
      }
    }.nullSafe();
  }
}
