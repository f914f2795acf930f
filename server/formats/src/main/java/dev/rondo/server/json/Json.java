package dev.rondo.server.json;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.Strictness;
import com.google.gson.ToNumberPolicy;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Writes JSON (RFC 8259) on one line: maps, public records, lists, numbers and booleans; everything
 * else as a string. The component {@code freeBytes} becomes the field {@code free-bytes}, and is
 * omitted if it is null. The constant {@code NODE_DOWN} becomes {@code node-down}.
 */
public final class Json {
  static final Gson GSON =
      new GsonBuilder()
          .setStrictness(Strictness.STRICT)
          .setFieldNamingStrategy(field -> fieldName(field.getName()))
          .registerTypeAdapterFactory(new TextAdapters())
          .serializeSpecialFloatingPointValues()
          .disableHtmlEscaping()
          .setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE)
          .create();

  private static final Pattern CAPITAL = Pattern.compile("[A-Z]");

  private Json() {}

  public static String of(Object value) {
    return GSON.toJson(value);
  }

  /** The text of a constant. */
  public static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static String fieldName(String component) {
    return CAPITAL.matcher(component).replaceAll("-$0").toLowerCase(Locale.ROOT);
  }
}
