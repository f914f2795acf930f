package dev.rondo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.WorkingTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Rules about the source text of all modules: what class files do not show, and what holds for
 * tests too.
 */
final class SourceRulesTest {

  private static final Path ROOT = WorkingTree.ROOT;

  /** The benchmarks decide no test, and their phases have durations. */
  @Test
  void testsDoNotSleep() throws IOException {
    assertNowhere(
        file -> !file.getParent().endsWith("benchmark"),
        "\\b(Thread|TimeUnit|(NANO|MICRO|MILLI)?SECONDS|MINUTES)\\.sleep\\(",
        List.of(".sleep("));
  }

  /** Benchmarks decide no test. The other exceptions choose a seed, a port or a pause. */
  @Test
  void testsSeedTheirRandomNumbers() throws IOException {
    Pattern exempt =
        Pattern.compile(
            "/src/main/|/benchmark/|/(RandomSeed|SimulateMain|LocalNode|ThinkTime|AlterRows)\\.");
    assertNowhere(
        file -> !exempt.matcher(ROOT.relativize(file).toString()).find(),
        "new [\\w.]*(?<!Secure)Random\\((\\)|System\\.|Instant\\.)|ThreadLocalRandom\\.current\\("
            + "|(?<![\\w.])Math\\.random\\(|RandomGenerator\\.(getDefault|of)\\("
            + "|\\.shuffle\\(\\w+\\)",
        List.of("Random", ".random(", ".shuffle("));
  }

  @Test
  void nothingIsLeftForLater() throws IOException {
    List<String> marks = List.of("TO" + "DO", "FIX" + "ME", "X" + "XX");
    assertNowhere(_ -> true, "\\b(" + String.join("|", marks) + ")\\b", marks);
  }

  /** A key is logged as a {@code Key}, which prints its digest, and never from its bytes. */
  @Test
  void logCallsPrintNoBytesOfClients() throws IOException {
    Pattern call = Pattern.compile("\\bLOG\\.(\"[^\"\n]*+\"|[^;\"]++)*+");
    Pattern bytes =
        Pattern.compile(
            "[kK]ey(\\(\\))?\\.bytes\\(|new String\\(|Bytes\\.text|KeyText\\.|formatHex\\("
                + "|\\.arguments?\\(|call\\.text\\(");
    List<String> calls = new ArrayList<>();
    for (Path file : javaFiles()) {
      if (ROOT.relativize(file).toString().contains("/src/main/")) {
        call.matcher(Files.readString(file))
            .results()
            .forEach(found -> calls.add(file.getFileName() + ": " + found.group()));
      }
    }
    assertThat(calls).isNotEmpty().filteredOn(bytes.asPredicate()).isEmpty();
  }

  /** The pattern is slow, so it searches only the files that contain one of the words. */
  private static void assertNowhere(Predicate<Path> isChecked, String regex, List<String> words)
      throws IOException {
    Pattern pattern = Pattern.compile(regex);
    List<String> found = new ArrayList<>();
    for (Path file : javaFiles()) {
      String text = Files.readString(file);
      if (!isChecked.test(file) || words.stream().noneMatch(text::contains)) {
        continue;
      }
      List<String> lines = text.lines().toList();
      for (int i = 0; i < lines.size(); i++) {
        if (pattern.matcher(lines.get(i)).find()) {
          found.add(ROOT.relativize(file) + ":" + (i + 1) + ": " + lines.get(i).strip());
        }
      }
    }
    assertThat(found).isEmpty();
  }

  /** The Java files of every module, this one among them. */
  private static List<Path> javaFiles() throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> top = Files.list(ROOT);
        Stream<Path> ofServer = Files.list(ROOT.resolve("server"))) {
      Stream<Path> modules = Stream.concat(top, ofServer);
      for (Path sources : modules.map(module -> module.resolve("src")).toList()) {
        if (Files.isDirectory(sources)) {
          try (Stream<Path> tree = Files.walk(sources)) {
            tree.filter(path -> path.toString().endsWith(".java")).forEach(files::add);
          }
        }
      }
    }
    assertThat(files).isNotEmpty();
    return files;
  }
}
