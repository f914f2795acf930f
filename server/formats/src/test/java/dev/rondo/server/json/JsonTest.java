package dev.rondo.server.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Holds the bytes that scripts and other nodes read. */
final class JsonTest {
  record Note(String someText) {}

  @Test
  void escapesEveryLineBreak() {
    Note note = new Note("\n\t\\n\"<" + (char) 0x2028);
    String text = "{\"some-text\":\"\\n\\t\\\\n\\\"<\\u2028\"}";
    assertThat(Json.of(note)).isEqualTo(text);
    assertThat(JsonReader.read(text, Note.class)).isEqualTo(note);
  }

  @Test
  void readsAnySpelling() {
    assertThat(JsonReader.read("{ \"some-text\": \"\\u0041\\n\" }", Note.class))
        .isEqualTo(new Note("A\n"));
  }

  record Fields(Map<String, Object> fields) {}

  @Test
  void readsValuesWithoutADeclaredType() {
    Fields fields = new Fields(Map.of("state", "live", "bytes", Long.MAX_VALUE));
    assertThat(JsonReader.read(Json.of(fields), Fields.class)).isEqualTo(fields);
  }

  @Test
  void writesOtherValuesAsStrings() {
    assertThat(Json.of(Map.of(1, List.of(Duration.ZERO, Thread.State.TIMED_WAITING, 1.5, 2L))))
        .isEqualTo("{\"1\":[\"PT0S\",\"timed-waiting\",1.5,2]}");
  }

  @Test
  void refusesWhatGsonWouldTolerate() {
    for (String text :
        List.of("", "{}", "{some-text:a}", "{\"some-text\":1}", "{\"some-text\":null}")) {
      assertThatIllegalArgumentException().isThrownBy(() -> JsonReader.read(text, Note.class));
    }
  }
}
