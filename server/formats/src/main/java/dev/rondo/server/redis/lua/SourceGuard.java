package dev.rondo.server.redis.lua;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Adds to a script what protects the interpreter where no function is called that the sandbox could
 * check. Results and line numbers stay the same. {@code server/LUA.md} names the faults.
 *
 * <ul>
 *   <li>A call that omits many fixed parameters of a vararg function writes behind the stack. Such
 *       a function is wrapped in one that passes all of them.
 *   <li>A call of a vararg function copies its arguments, and the collector does not notice. The
 *       function makes a table first, which lets the collector run.
 *   <li>A chain of {@code ..} is joined in one step, however long the result is. A value with a
 *       metamethod divides it into several steps.
 * </ul>
 */
final class SourceGuard {
  /** The interpreter keeps five spare slots behind its stack. */
  private static final int SAFE_PARAMETERS = 4;

  private static final int JOINED_AT_ONCE = 3;
  private static final String COLLECT = " do local _ = {} end ";
  private static final String DIVIDE = " ('').__guard.. ";

  private static final Set<String> OPENERS = Set.of("(", "[", "{", "function", "if", "do");
  private static final Set<String> CLOSERS = Set.of(")", "]", "}", "end");

  /** Between any two chains in the same brackets stands one of these. */
  private static final Set<String> SEPARATORS =
      Set.of("=", "<", ">", ",", ";", "and", "or", "return", "then", "until", "while");

  /** What stands between brackets, or in a block. */
  private static final class Level {
    int operators;
    int lastOperatorEnd;
    String beforeEnd = "";
  }

  private final String source;
  private final Map<Integer, String> insertions = new TreeMap<>();
  private final Deque<Level> levels = new ArrayDeque<>();
  private int tokenStart;
  private int at;

  private SourceGuard(String source) {
    this.source = source;
  }

  /**
   * The source to run instead of a script; null if the script needs no change.
   *
   * @param script compiles without an error
   */
  static byte @Nullable [] guarded(byte[] script) {
    String source = new String(script, StandardCharsets.ISO_8859_1);
    return source.contains("..") ? new SourceGuard(source).guarded() : null;
  }

  private byte @Nullable [] guarded() {
    levels.push(new Level());
    for (String token = next(); !token.isEmpty(); token = next()) {
      take(token);
    }
    if (insertions.isEmpty()) {
      return null;
    }
    StringBuilder text = new StringBuilder();
    int copied = 0;
    for (Map.Entry<Integer, String> insertion : insertions.entrySet()) {
      text.append(source, copied, insertion.getKey()).append(insertion.getValue());
      copied = insertion.getKey();
    }
    text.append(source, copied, source.length());
    return text.toString().getBytes(StandardCharsets.ISO_8859_1);
  }

  private void take(String token) {
    Level level = levels.element();
    if (OPENERS.contains(token)) {
      levels.push(new Level());
      if (token.equals("function")) {
        parameters();
      }
    } else if (CLOSERS.contains(token)) {
      insert(tokenStart, levels.pop().beforeEnd);
    } else if (SEPARATORS.contains(token)) {
      level.operators = 0;
    } else if (token.equals("..")) {
      level.operators++;
      if (level.operators % JOINED_AT_ONCE == 0) {
        // Not next to the last operand, whose name an error message would lose.
        insert(level.lastOperatorEnd, DIVIDE);
      }
      level.lastOperatorEnd = at;
    } else if (token.equals("...")) {
      insertions.putIfAbsent(0, COLLECT); // the chunk is a vararg function, too
    }
  }

  /** Reads the name and the parameters of a function. */
  private void parameters() {
    while (!next().equals("(")) {}
    int first = at;
    StringBuilder names = new StringBuilder();
    int fixed = 0;
    boolean isVararg = false;
    for (String token = next(); !token.equals(")"); token = next()) {
      if (token.equals("...")) {
        isVararg = true;
      } else if (!token.equals(",")) {
        names.append(fixed == 0 ? "p" : ", p").append(fixed++);
      }
    }
    if (!isVararg) {
      return;
    }
    insert(at, COLLECT);
    if (fixed > SAFE_PARAMETERS) {
      insert(first, "...) return (function(f, count, ...) if count >= " + fixed);
      insert(first, " then return f(...) end local " + names + " = ... return f(" + names + ")");
      insert(first, " end)(function(");
      levels.element().beforeEnd = " end, ('').__select('#', ...), ...) ";
    }
  }

  private void insert(int position, String text) {
    if (!text.isEmpty()) {
      insertions.merge(position, text, String::concat);
    }
  }

  // Tokens.

  /** The next token; empty at the end. A string is only its first character. */
  private String next() {
    skipBlanksAndComments();
    tokenStart = at;
    if (at == source.length()) {
      return "";
    }
    char first = source.charAt(at);
    if (first == '"' || first == '\'') {
      for (at++; source.charAt(at) != first; at++) {
        at += source.charAt(at) == '\\' ? 1 : 0;
      }
      at++;
      return "'";
    }
    if (skipLongBrackets()) {
      return "'";
    }
    if (isDigit(at) || (first == '.' && isDigit(at + 1))) {
      skipNumber();
    } else if (isInWord(at)) {
      skipWord();
    } else {
      at += source.startsWith("...", at) ? 3 : source.startsWith("..", at) ? 2 : 1;
    }
    return source.substring(tokenStart, at);
  }

  private void skipBlanksAndComments() {
    while (at < source.length()) {
      if (source.charAt(at) <= ' ') {
        at++;
      } else if (source.startsWith("--", at)) {
        at += 2;
        if (!skipLongBrackets()) {
          while (at < source.length() && !isOneOf(at, "\r\n")) {
            at++;
          }
        }
      } else {
        return;
      }
    }
  }

  private boolean skipLongBrackets() {
    if (!isOneOf(at, "[")) {
      return false;
    }
    int second = at + 1;
    while (isOneOf(second, "=")) {
      second++;
    }
    if (!isOneOf(second, "[")) {
      return false;
    }
    String end = "]" + source.substring(at + 1, second) + "]";
    at = source.indexOf(end, second) + end.length();
    return true;
  }

  private void skipNumber() {
    while (isDigit(at) || isOneOf(at, ".")) {
      at++;
    }
    if (isOneOf(at, "eE") && isOneOf(at + 1, "+-")) {
      at += 2;
    }
    skipWord();
  }

  private void skipWord() {
    while (isInWord(at)) {
      at++;
    }
  }

  private boolean isInWord(int position) {
    return isOneOf(position, "_")
        || (position < source.length() && Character.isLetterOrDigit(source.charAt(position)));
  }

  private boolean isDigit(int position) {
    return isOneOf(position, "0123456789");
  }

  private boolean isOneOf(int position, String characters) {
    return position < source.length() && characters.indexOf(source.charAt(position)) >= 0;
  }
}
