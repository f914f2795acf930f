package dev.rondo.server.json;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.Strictness;
import com.google.gson.ToNumberPolicy;
import java.util.Locale;
import java.util.regex.Matcher;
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
  private static final Pattern ESCAPE = Pattern.compile("\\\\(u202[89]|[btnfr\\\\])");

  private Json() {}

  public static String of(Object value) {
    return ESCAPE
        .matcher(GSON.toJson(value))
        .replaceAll(escape -> Matcher.quoteReplacement(respell(escape.group())));
  }

  /** Older nodes read control characters only as numbers, and write line separators unescaped. */
  private static String respell(String escape) {
    return switch (escape.charAt(1)) {
      case '\\' -> escape;
      case 'u' -> Character.toString(Integer.parseInt(escape.substring(2), 16));
      default -> "\\u%04x".formatted((int) escape.translateEscapes().charAt(0));
    };
  }

  /** The text of a constant. */
  public static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static String fieldName(String component) {
    return CAPITAL.matcher(component).replaceAll("-$0").toLowerCase(Locale.ROOT);
  }
}
