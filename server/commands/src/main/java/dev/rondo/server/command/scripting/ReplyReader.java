package dev.rondo.server.command.scripting;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.redis.lua.CopyBudget;
import dev.rondo.server.redis.lua.LuaData;
import dev.rondo.server.redis.lua.LuaData.Field;
import dev.rondo.server.redis.lua.LuaData.Table;
import dev.rondo.server.redis.lua.LuaFailure;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads a command's reply as scripts see it (Redis documentation, "Lua API reference", "Data type
 * conversion"). This server wrote the bytes, so they are not validated.
 */
final class ReplyReader {
  private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);

  private static final int FORMAT_BYTES = 4;

  private final byte[] reply;
  private final CopyBudget budget;
  private int at;

  ReplyReader(byte[] reply, CopyBudget budget) {
    this.budget = budget;
    this.reply = reply;
  }

  /**
   * The reply.
   *
   * @throws LuaFailure when it is an error
   */
  LuaData read() {
    if (reply[0] == '-') {
      at = 1;
      throw LuaFailure.ofCommand(line());
    }
    return Arrays.equals(reply, OK) ? LuaData.OK : value();
  }

  private LuaData value() {
    budget.takeValue();
    char type = (char) reply[at];
    at++;
    return switch (type) {
      case '+' -> LuaData.table("ok", LuaData.of(line()));
      case '-' -> LuaData.table("err", LuaData.of(line()));
      case '_' -> none();
      case '#' -> LuaData.of(line().equals("t"));
      case ',' -> LuaData.table("double", LuaData.of(real(line())));
      case '(' -> LuaData.table("big_number", LuaData.of(line()));
      default -> value(type, number());
    };
  }

  /**
   * Reads a value whose header is a number.
   *
   * @param number the value itself, or a length, which is negative for nil
   */
  private LuaData value(char type, long number) {
    if (type == ':') {
      return LuaData.of(number);
    }
    int length = (int) number;
    if (length < 0) {
      return LuaData.FALSE;
    }
    return switch (type) {
      case '$' -> LuaData.of(bytes(length));
      case '*', '>' -> list(length);
      case '=' -> verbatim(bytes(length));
      case '%' -> map(length);
      case '~' -> set(length);
      default -> throw new IllegalStateException("no type of RESP: " + type);
    };
  }

  private LuaData none() {
    at += 2;
    return LuaData.NIL;
  }

  private String line() {
    int end = at;
    while (reply[end] != '\r') {
      end++;
    }
    String line = Bytes.text(Arrays.copyOfRange(reply, at, end));
    at = end + 2;
    return line;
  }

  private long number() {
    boolean isNegative = reply[at] == '-';
    if (isNegative) {
      at++;
    }
    long negated = 0; // accumulate negatively, so that Long.MIN_VALUE fits
    for (; reply[at] != '\r'; at++) {
      negated = negated * 10 - (reply[at] - '0');
    }
    at += 2;
    return isNegative ? negated : -negated;
  }

  private byte[] bytes(int length) {
    int end = at + length;
    byte[] bytes = Arrays.copyOfRange(reply, at, end);
    at = end + 2;
    return bytes;
  }

  private static double real(String text) {
    return switch (text) {
      case "inf" -> Double.POSITIVE_INFINITY;
      case "-inf" -> Double.NEGATIVE_INFINITY;
      default -> Double.parseDouble(text.replace("nan", "NaN"));
    };
  }

  private LuaData list(int size) {
    List<LuaData> values = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      values.add(value());
    }
    return LuaData.listOf(values);
  }

  private LuaData map(int size) {
    List<Field> fields = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      LuaData key = value();
      fields.add(new Field(key, value()));
    }
    return LuaData.table("map", new Table(fields));
  }

  private LuaData set(int size) {
    List<Field> fields = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      fields.add(new Field(value(), LuaData.TRUE));
    }
    return LuaData.table("set", new Table(fields));
  }

  private static LuaData verbatim(byte[] bytes) {
    LuaData format = LuaData.of(Arrays.copyOf(bytes, FORMAT_BYTES - 1));
    LuaData text = LuaData.of(Arrays.copyOfRange(bytes, FORMAT_BYTES, bytes.length));
    return LuaData.table(
        "verbatim_string",
        new Table(
            List.of(
                new Field(LuaData.of("format"), format), new Field(LuaData.of("string"), text))));
  }
}
