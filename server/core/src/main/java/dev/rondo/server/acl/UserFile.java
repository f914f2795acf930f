package dev.rondo.server.acl;

import dev.rondo.server.redis.syntax.TextFile;
import dev.rondo.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The file that {@code aclfile} names: a line {@code user NAME rules...} for each user. Blocks on
 * the disk.
 */
public final class UserFile {
  private static final String KEYWORD = "user";

  /** What an editor does not show, as bytes of UTF-8; text from a web page often has it. */
  private static final Pattern INVISIBLE = Pattern.compile("\\xC2\\xA0|[\\p{Cntrl}&&[^\\t]]");

  private final Path path;
  private final Users users;

  public UserFile(Path path, Users users) {
    this.path = path;
    this.users = users;
  }

  /** A file that cannot be used; the message says which lines are wrong, in Redis's words. */
  public static final class UnusableException extends Exception {
    private static final long serialVersionUID = 1L;

    UnusableException(String message) {
      super(message);
    }

    /** What is wrong, in UTF-8 with one character per byte, as the lines of the file are. */
    public String reason() {
      return String.valueOf(getMessage());
    }
  }

  /**
   * Replaces the node's users with those of the file; after an error nothing has changed.
   *
   * @throws UnusableException when the file cannot be read or has a mistake
   */
  public void load(CommandNames names) throws UnusableException {
    List<User> read = new ArrayList<>();
    StringBuilder errors = new StringBuilder();
    Set<String> seen = new HashSet<>();
    List<String> lines = lines();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).stripLeading();
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      List<String> words = Rules.words(line);
      String place = name() + ":" + (i + 1);
      int errorsBefore = errors.length();
      if (!words.get(0).equals(KEYWORD) || words.size() < 2) {
        errors
            .append(place)
            .append(": line should start with user keyword followed by the username. ");
      } else if (!seen.add(words.get(1))) {
        errors.append(
            "WARNING: Duplicate user '%s' found on line %d. ".formatted(words.get(1), i + 1));
      } else {
        try {
          read.add(users.made(words.get(1), words.subList(2, words.size()), names));
        } catch (RuleException e) {
          errors.append(
              "%s: Error in applying operation '%s': %s. ".formatted(place, e.rule(), e.reason()));
        }
      }
      if (errors.length() > errorsBefore && INVISIBLE.matcher(line).find()) {
        errors.append(place).append(" has a non-breaking space or a control character. ");
      }
    }
    if (!errors.isEmpty()) {
      throw new UnusableException(
          errors
              + "WARNING: ACL errors detected, no change to the previously active ACL rules was"
              + " performed");
    }
    users.replaceAll(read);
  }

  /** The path in the encoding of the lines that a message quotes beside it. */
  private String name() {
    return Text.of(path.toString().getBytes(StandardCharsets.UTF_8));
  }

  private List<String> lines() throws UnusableException {
    try {
      return TextFile.read(path).lines().toList();
    } catch (CharacterCodingException _) {
      throw new UnusableException(
          name() + " is damaged: it begins as UTF-16 or UTF-32 and is neither");
    } catch (IOException e) {
      throw new UnusableException(
          "Error loading ACLs, opening file '%s': %s"
              .formatted(name(), e.getClass().getSimpleName()));
    }
  }

  /** Writes the node's users into the file; only the node's system user can read it then. */
  public void save() throws IOException {
    List<User> all = users.all();
    String text = all.stream().map(user -> user.line() + "\n").collect(Collectors.joining());
    DurableFiles.writePrivately(path, Text.bytes(text));
    users.saved(all);
  }
}
