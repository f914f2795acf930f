package dev.rondo.server.config;

import java.util.ArrayList;
import java.util.List;

/** Redis's {@code user}: a line for each user, its name and its rules. */
final class UserLines extends ManyWords<List<String>> {
  UserLines() {
    super("<name> <rules>");
  }

  @Override
  public List<String> parse(List<String> words, List<String> current)
      throws InvalidSettingException {
    return parseAgain(words, List.of());
  }

  @Override
  public List<String> parseAgain(List<String> words, List<String> previous)
      throws InvalidSettingException {
    if (words.isEmpty() || words.equals(List.of(""))) {
      return List.of();
    }
    String name = words.getFirst() + " ";
    if (previous.stream().anyMatch(line -> (line + " ").startsWith(name))) {
      throw new InvalidSettingException("there are two lines for the same user");
    }
    List<String> lines = new ArrayList<>(previous);
    lines.add(String.join(" ", words));
    return List.copyOf(lines);
  }

  @Override
  public String format(List<String> value) {
    return String.join(" ", value);
  }

  @Override
  public List<List<String>> fileLines(List<String> value) {
    return value.stream().map(line -> List.of(line.split(" "))).toList();
  }
}
