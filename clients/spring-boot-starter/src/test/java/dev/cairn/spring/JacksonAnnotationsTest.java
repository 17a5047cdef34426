package dev.cairn.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.cairn.client.typed.Codecs;
import java.util.List;
import org.junit.jupiter.api.Test;

/// `Codecs.json` stores no field that the application hides from Jackson.
final class JacksonAnnotationsTest {
  record Ignored(@JsonIgnore String password) {}

  record WriteOnly(@JsonProperty(access = JsonProperty.Access.WRITE_ONLY) String password) {}

  @JsonIgnoreProperties("password")
  record Listed(String password) {}

  record Outer(List<Ignored> users) {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Renamed(@JsonProperty("user_name") @JsonIgnore(false) String name) {}

  @Test
  void aRecordWithAHiddenFieldIsNotWritten() {
    assertRefused(Ignored.class, new Ignored("p"));
    assertRefused(WriteOnly.class, new WriteOnly("p"));
    assertRefused(Listed.class, new Listed("p"));
    assertRefused(Outer.class, new Outer(List.of(new Ignored("p"))));
  }

  @Test
  void itsStoredValuesAreRead() {
    assertThat(Codecs.json(Ignored.class).decode("{\"password\":\"p\"}".getBytes(UTF_8)))
        .isEqualTo(new Ignored("p"));
  }

  @Test
  void otherAnnotationsHaveNoEffect() {
    assertThat(Codecs.json(Renamed.class).encode(new Renamed("ann")))
        .asString(UTF_8)
        .isEqualTo("{\"name\":\"ann\"}");
  }

  private static <T> void assertRefused(Class<T> type, T value) {
    var codec = Codecs.json(type);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.encode(value))
        .withMessageContaining("hides a field from Jackson");
  }
}
