package dev.rondo.server.admin.doctor;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Whether the replicas of a key agree. A deleted key equals one that never existed. */
public final class Agreement {
  /** States in which the key is visible to clients. */
  private static final List<String> PRESENT = List.of("live", "unreadable");

  private Agreement() {}

  /**
   * Says it in a few words.
   *
   * @param answers the fields of ENTRY from each replica that answered
   * @param replicas how many were asked
   */
  public static String of(List<Map<String, Object>> answers, int replicas) {
    if (answers.isEmpty()) {
      return "no replica answers";
    }
    Set<Optional<Object>> versions =
        answers.stream()
            .map(fields ->
                Optional.ofNullable(fields.get("version"))
                    .filter(_ -> PRESENT.contains(fields.get("state"))))
            .collect(Collectors.toSet());
    String verdict = "the replicas differ";
    if (versions.size() == 1) {
      verdict = versions.contains(Optional.empty()) ? "there is no such key" : "the replicas agree";
    }
    int silent = replicas - answers.size();
    return silent == 0 ? verdict : verdict + ", but " + silent + " did not answer";
  }
}
