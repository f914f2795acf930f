package dev.rondo.compat.docs;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A command on a page of the manual, with the output that the page shows.
 *
 * @param command a command line for the shell
 * @param input its standard input
 */
record Example(String command, String input, String output) {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```\\n(.*?)^```$");
  private static final Pattern SHELL_PROMPT = Pattern.compile("(?m)^\\$ ");
  private static final String REDIS_PROMPT = "> ";

  /**
   * Returns the examples of all code blocks. A block has either shell commands after {@code $}, or
   * Redis commands after {@code >}, which share one run of {@code redisCli}.
   */
  static List<Example> allOf(String page, String redisCli) {
    List<Example> examples = new ArrayList<>();
    for (String block : BLOCK.matcher(page).results().map(match -> match.group(1)).toList()) {
      if (block.startsWith(REDIS_PROMPT)) {
        examples.add(ofSession(block, redisCli));
      } else if (SHELL_PROMPT.matcher(block).lookingAt()) {
        SHELL_PROMPT.splitAsStream(block).skip(1).map(Example::ofCommand).forEach(examples::add);
      } else {
        throw new IllegalArgumentException("a code block without a prompt:\n" + block);
      }
    }
    return examples;
  }

  private static Example ofCommand(String text) {
    int end = text.indexOf('\n');
    return new Example(text.substring(0, end), "", text.substring(end + 1));
  }

  private static Example ofSession(String block, String redisCli) {
    return new Example(
        redisCli,
        block
            .lines()
            .filter(line -> line.startsWith(REDIS_PROMPT))
            .map(line -> line.substring(REDIS_PROMPT.length()) + "\n")
            .collect(joining()),
        block.lines().filter(line -> !line.startsWith(REDIS_PROMPT)).collect(joining("\n")));
  }
}
