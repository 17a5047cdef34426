package dev.cairn.pd.schedule.label;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RegionLabelerTest {
  private final MapMetaStore meta = new MapMetaStore();
  private final ManualClock clock = new ManualClock();
  private final RegionLabeler labels = new RegionLabeler(meta, clock);

  private static KeyRange range(String start, String end) {
    return new KeyRange(Key.of(start), Key.of(end));
  }

  /// Adds a rule for the hexadecimal keys 61 to 63, that is a to c.
  private void put(String id, int index, String label) throws JsonProcessingException {
    var json =
        "{\"id\":\"%s\",\"index\":%d,\"labels\":[%s],\"rule_type\":\"key-range\",\"data\":[{\"start_key\":\"61\",\"end_key\":\"63\"}]}"
            .formatted(id, index, label);
    labels.patch(List.of(), List.of(labels.parse(new ObjectMapper().readTree(json))));
  }

  @Test
  void aLabelAppliesToItsRangeAndTheHigherIndexWins() throws JsonProcessingException {
    put("one", 1, "{\"key\":\"schedule\",\"value\":\"allow\"}");
    put("two", 0, "{\"key\":\"schedule\",\"value\":\"deny\"},{\"key\":\"x\",\"value\":\"y\"}");
    assertThat(labels.labelsOf(range("a", "b"))).isEqualTo(Map.of("schedule", "allow", "x", "y"));
    assertThat(labels.labelsOf(range("", "a"))).isEmpty();
    assertThat(labels.labelsOf(range("c", ""))).isEmpty();
    assertThat(labels.labelsOf(KeyRange.ALL)).as("until the Region is split").hasSize(2);
    assertThat(labels.splitKeys(KeyRange.ALL)).containsExactly(Key.of("a"), Key.of("c"));
    assertThat(labels.splitKeys(range("a", "c"))).isEmpty();
    assertThat(labels.maySchedule(range("a", "b"))).isTrue();
    labels.patch(List.of("one"), List.of());
    assertThat(labels.maySchedule(range("a", "b"))).isFalse();
    assertThat(labels.mayMerge(range("a", "b"))).isFalse();
  }

  @Test
  void aLabelExpiresAcrossLeaderChanges() throws JsonProcessingException {
    put("import/t", 0, "{\"key\":\"merge_option\",\"value\":\"deny\",\"ttl\":\"5m0s\"}");
    clock.advance(Duration.ofMinutes(4));
    var next = new RegionLabeler(meta, clock);
    assertThat(next.mayMerge(range("a", "b"))).isFalse();
    assertThat(next.maySchedule(range("a", "b"))).isTrue();
    clock.advance(Duration.ofMinutes(2));
    assertThat(next.mayMerge(range("a", "b"))).isTrue();
    next.expire();
    assertThat(next.rules()).isEmpty();
    assertThat(next.splitKeys(KeyRange.ALL)).isEmpty();
    assertThat(new RegionLabeler(meta, clock).rules()).isEmpty();
  }

  @Test
  void invalidRulesAreRejected() {
    assertThatThrownBy(() -> put("", 0, "{\"key\":\"a\",\"value\":\"b\"}"))
        .hasMessage("empty rule id");
    assertThatThrownBy(() -> put("x", 0, "")).hasMessage("rule x has no region labels");
    assertThatThrownBy(() -> put("x", 0, "{\"key\":\"a\"}"))
        .hasMessage("a region label needs a key and a value");
    assertThatThrownBy(
            () -> put("x", 0, "{\"key\":\"a\",\"value\":\"b\",\"start_at\":\"yesterday\"}"))
        .hasMessageContaining("not 'yesterday'");
    assertThat(labels.rules()).isEmpty();
  }
}
