package dev.rondo.server.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The promise without a majority: each acknowledged write is in the merged value, unless a write
 * that had seen it removed or replaced it. Clients cannot know what a write has seen, so it may
 * have seen all that began before it ended, except across a cut.
 */
final class MergedValue {
  /** The later of two values wins by hybrid time, which counts milliseconds. */
  private static final long SAME_TIME_NANOS = 2_000_000;

  private final FaultSchedule schedule;
  private final List<Exchange> requests;

  private MergedValue(Transcript transcript) {
    this.schedule = transcript.schedule;
    this.requests = transcript.requests.stream().filter(each -> !each.isRefused()).toList();
  }

  /** What is wrong with the value that the last request has read; null for nothing. */
  static @Nullable String mistakeIn(Transcript transcript) {
    return new MergedValue(transcript).mistake();
  }

  private @Nullable String mistake() {
    Map<String, String> merged = shownBy(requests.getLast());
    for (Map.Entry<String, String> element : merged.entrySet()) {
      if (requests.stream().noneMatch(any -> writtenBy(any).entrySet().contains(element))) {
        return "no client has written " + element;
      }
    }
    for (Exchange write : requests) {
      for (String element : writtenBy(write).keySet()) {
        if (write.isDone()
            && !isKept(write, element, merged.get(element))
            && requests.stream().noneMatch(other -> mayRemove(other, write, element))) {
          return "the merged value misses " + write;
        }
      }
    }
    return null;
  }

  /** Whether an element has the value of a write, or of one that was not clearly before it. */
  private boolean isKept(Exchange write, String element, @Nullable String value) {
    return value != null
        && requests.stream()
            .filter(other -> value.equals(writtenBy(other).get(element)))
            .anyMatch(other -> mayFollow(other, write));
  }

  private static boolean mayFollow(Exchange later, Exchange earlier) {
    return !later.isDone() || later.endedNanos() + SAME_TIME_NANOS >= earlier.beganNanos;
  }

  private boolean mayRemove(Exchange removal, Exchange write, String element) {
    boolean concernsIt =
        switch (removal.word(0)) {
          case "DEL" -> true;
          case "HDEL", "SREM" -> removal.word(2).equals(element);
          case "RPOP" -> !removal.isDone() || removal.reply().equals(element);
          default -> false;
        };
    // SADD of a member changes nothing, so it is no newer than the member
    boolean changedNothing = write.word(0).equals("SADD") && write.reply().equals("0");
    return concernsIt
        && (changedNothing || (mayFollow(removal, write) && !areApart(removal, write)));
  }

  private boolean areApart(Exchange removal, Exchange write) {
    return removal.isDone()
        && schedule.separates(
            removal.node.charAt(0), write.node.charAt(0), write.beganNanos, removal.endedNanos());
  }

  /** The elements that a request writes, with their values. A string is one without a name. */
  private static Map<String, String> writtenBy(Exchange request) {
    List<String> words = List.of(request.line().split(" "));
    return elements(request.word(0), words.subList(2, words.size()), "SET", "HSET", "SADD|LPUSH");
  }

  private static Map<String, String> shownBy(Exchange read) {
    String text = read.reply();
    return text.isEmpty() || text.equals(Answer.NIL)
        ? Map.of()
        : elements(read.word(0), List.of(text.split(", ")), "GET", "HGETALL", "SMEMBERS|LRANGE");
  }

  private static Map<String, String> elements(
      String command, List<String> words, String ofString, String ofPairs, String ofItems) {
    Map<String, String> elements = new HashMap<>();
    if (command.equals(ofString)) {
      elements.put("", words.getFirst());
    } else if (command.equals(ofPairs)) {
      for (int i = 0; i < words.size(); i += 2) {
        elements.put(words.get(i), words.get(i + 1));
      }
    } else if (command.matches(ofItems)) {
      words.forEach(item -> elements.put(item, ""));
    }
    return elements;
  }
}
