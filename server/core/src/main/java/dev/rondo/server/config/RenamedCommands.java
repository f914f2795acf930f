package dev.rondo.server.config;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Redis's {@code rename-command}: {@code name new-name}, one line each. The value maps old names to
 * new ones, in line order. An empty new name disables the command.
 */
final class RenamedCommands implements ValueType<Map<String, String>> {
  static final RenamedCommands TYPE = new RenamedCommands();

  private RenamedCommands() {}

  @Override
  public Map<String, String> parse(List<String> words, Map<String, String> current)
      throws InvalidSettingException {
    return parseAgain(words, Map.of());
  }

  @Override
  public Map<String, String> parseAgain(List<String> words, Map<String, String> previous)
      throws InvalidSettingException {
    if (words.equals(List.of(""))) {
      return Map.of();
    }
    if (words.size() != 2) {
      throw new InvalidSettingException("wrong number of arguments");
    }
    Map<String, String> renamed = new LinkedHashMap<>(previous);
    if (renamed.put(words.get(0).toLowerCase(Locale.ROOT), words.get(1)) != null) {
      throw new InvalidSettingException("No such command in rename-command");
    }
    return Collections.unmodifiableMap(renamed);
  }

  @Override
  public String format(Map<String, String> value) {
    return value.entrySet().stream()
        .map(each -> each.getKey() + " " + each.getValue())
        .collect(Collectors.joining(" "));
  }

  @Override
  public List<List<String>> fileLines(Map<String, String> value) {
    return value.isEmpty()
        ? List.of(List.of(""))
        : value.entrySet().stream().map(each -> List.of(each.getKey(), each.getValue())).toList();
  }

  @Override
  public String allowed() {
    return "<command> <new name>";
  }
}
