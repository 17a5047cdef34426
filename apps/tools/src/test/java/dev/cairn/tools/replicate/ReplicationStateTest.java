package dev.cairn.tools.replicate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReplicationStateTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"7 9 complete", "7 9 complete gap", "7-78000001 9 copying:", "7 9 copying:00ff"})
  void aStoredStateIsReadBack(String rest) {
    var stored = ("cairn-replication 1 " + rest).getBytes(StandardCharsets.UTF_8);
    assertThat(ReplicationState.decode(stored).encode()).isEqualTo(stored);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "2 7 9 complete",
        "1 7 0 complete",
        "1 7 9999999999999999999 complete",
        "1 7 9 copying:0"
      })
  void anyOtherIsRefused(String rest) {
    assertThatThrownBy(() ->
            ReplicationState.decode(("cairn-replication " + rest).getBytes(StandardCharsets.UTF_8)))
        .hasMessageContaining("damaged or from a later release");
  }
}
