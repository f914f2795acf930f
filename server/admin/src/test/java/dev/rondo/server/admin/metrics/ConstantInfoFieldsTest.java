package dev.rondo.server.admin.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.acl.AccessLog;
import dev.rondo.storage.WorkingTree;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** A field of INFO depends on the node's statistics, or the manual lists it as constant. */
class ConstantInfoFieldsTest {
  private static final Path PAGE = WorkingTree.resolve("docs/reference/COMPATIBILITY.md");

  /** These are among the statistics, but a node always gives them the same value. */
  private static final Set<String> FIXED_BY_NODE =
      Set.of("hz", "configured_hz", "multiplexing_api");

  private final Random random = new Random(1);

  @Test
  void theManualListsExactlyTheConstantFields() throws Exception {
    Map<String, Set<String>> values = new TreeMap<>();
    for (int i = 0; i < 50; i++) {
      InfoReport.render((NodeStats) arbitrary(NodeStats.class), List.of("all"), false)
          .lines()
          .map(line -> line.split(":", 2))
          .filter(field -> field.length == 2 && !field[0].equals("rondo_as_one_server"))
          .forEach(field -> values.computeIfAbsent(field[0], _ -> new TreeSet<>()).add(field[1]));
    }
    List<String> listed = listedPatterns();

    assertThat(values.keySet().stream().filter(name -> listed.stream().anyMatch(name::matches)))
        .containsExactlyElementsOf(
            values.keySet().stream()
                .filter(name -> values.get(name).size() == 1 || FIXED_BY_NODE.contains(name))
                .toList());
    assertThat(listed).allMatch(it -> values.keySet().stream().anyMatch(name -> name.matches(it)));
  }

  private static List<String> listedPatterns() throws IOException {
    String page = Files.readString(PAGE);
    int start = page.indexOf("| section | constant fields |");
    return Pattern.compile("`([^`]+)`")
        .matcher(page.substring(start, page.indexOf("\n\n", start)))
        .results()
        .map(name -> name.group(1).replace("*", ".*"))
        .toList();
  }

  private Object arbitrary(Class<?> type) throws ReflectiveOperationException {
    return switch (type.getSimpleName()) {
      case "long" -> random.nextLong(1L << random.nextInt(40));
      case "int" -> random.nextInt(3);
      case "double" -> random.nextDouble(1000);
      case "boolean" -> random.nextBoolean();
      case "String" -> "text" + random.nextInt();
      case "List" -> List.of();
      case "SortedMap" -> new TreeMap<>();
      case "Map" ->
          Arrays.stream(AccessLog.Reason.values())
              .collect(Collectors.toMap(reason -> reason, _ -> random.nextLong()));
      case "Percentiles", "TlsReport" -> null;
      default -> {
        Class<?>[] types =
            Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        Object[] parts = new Object[types.length];
        for (int i = 0; i < parts.length; i++) {
          parts[i] = arbitrary(types[i]);
        }
        yield type.getDeclaredConstructor(types).newInstance(parts);
      }
    };
  }
}
