package dev.rondo;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.WorkingTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every reference to a page leads to a file, and to a heading in it. */
final class ManualLinksTest {
  private static final Path ROOT = WorkingTree.ROOT;
  private static final Set<String> GENERATED =
      Set.of("target", "node_modules", "data", "cluster-data", "logs");
  private static final long MAX_SOURCE_BYTES = 1 << 20;
  private static final Pattern LINK = Pattern.compile("]\\(([^):\\s]+)\\)");
  private static final Pattern MENTION = Pattern.compile("(docs/[\\w/]+\\.md(?:#[\\w-]+)?)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)");

  @Test
  void linksAndMentionsResolve() throws IOException {
    List<String> broken = new ArrayList<>();
    List<Path> files = filesBelow(ROOT);
    for (Path file : files) {
      for (String mention : find(MENTION, Files.readString(file, ISO_8859_1))) {
        if (!resolves(ROOT.resolve("README.md"), mention)) {
          broken.add(file + ": " + mention);
        }
      }
      if (file.toString().endsWith(".md")) {
        for (String link : find(LINK, prose(file))) {
          if (!resolves(file, link)) {
            broken.add(file + ": " + link);
          }
        }
      }
    }

    assertThat(files).contains(ROOT.resolve("docs/README.md"));
    assertThat(broken).isEmpty();
  }

  @Test
  void indexListsEveryPage() throws IOException {
    Path manual = ROOT.resolve("docs");
    List<String> pages =
        filesBelow(manual).stream()
            .map(file -> manual.relativize(file).toString())
            .filter(name -> name.endsWith(".md") && !name.equals("README.md"))
            .toList();

    assertThat(find(LINK, prose(manual.resolve("README.md")))).containsAll(pages);
  }

  private static boolean resolves(Path page, String link) throws IOException {
    String[] parts = link.split("#", 2);
    Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
    return Files.exists(target) && (parts.length == 1 || anchors(target).contains(parts[1]));
  }

  private static List<String> anchors(Path page) throws IOException {
    return find(HEADING, prose(page)).stream()
        .map(title -> title.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-'))
        .toList();
  }

  private static String prose(Path page) throws IOException {
    return Files.readString(page).replaceAll("(?s)```.*?```", "");
  }

  private static List<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }

  private static List<Path> filesBelow(Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> children = Files.list(directory)) {
      for (Path child : children.toList()) {
        String name = child.getFileName().toString();
        if (Files.isRegularFile(child) && Files.size(child) <= MAX_SOURCE_BYTES) {
          files.add(child);
        } else if (Files.isDirectory(child) && !name.startsWith(".") && !GENERATED.contains(name)) {
          files.addAll(filesBelow(child));
        }
      }
    }
    return files;
  }
}
