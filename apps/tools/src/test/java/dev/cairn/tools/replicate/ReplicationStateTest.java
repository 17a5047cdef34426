package dev.cairn.tools.replicate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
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

  @Test
  void anyTextAndAnyUserValueAreReadBack() {
    var text = "\"line\"\n\u00e9\u0085";
    var beat = new Heartbeat(1L << 60, 3, text, true);
    var state = new ReplicationState("7", 9, Key.EMPTY, null, text, text, beat, Coverage.NONE);
    assertThat(ReplicationState.decode(state.encode())).isEqualTo(state);
    var withRawKeys =
        state.withCoverage(Coverage.followedUpTo(1L << 60).withCaveats(List.of(text)));
    assertThat(ReplicationState.decode(withRawKeys.encode())).isEqualTo(withRawKeys);
    for (var value : new byte[][] {{}, {'\n', -1, 0, '\r'}}) {
      var withValue = state.at(10, null, ByteString.copyFrom(value));
      assertThat(ReplicationState.decode(withValue.encode())).isEqualTo(withValue);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "2 7 9 complete",
        "2 7 9 complete\n{",
        "3 7 9 complete\n{}",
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
