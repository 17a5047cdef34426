package dev.cairn.pd.schedule.scheduler;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.Percent;

/// The configuration of a scheduler for one key range. In the keys, `%HH` encodes any byte.
///
/// @param startKey First key of the range. `%HH` encodes any byte.
/// @param endKey End of the range, exclusive. Empty means unbounded.
public record ScatterRangeConfig(String startKey, String endKey) implements SchedulerConfig {
  /// All keys.
  static final ScatterRangeConfig ALL = new ScatterRangeConfig("", "");

  public ScatterRangeConfig {
    var end = Key.of(Percent.decode(endKey));
    if (!end.isEmpty() && end.compareTo(Key.of(Percent.decode(startKey))) <= 0) {
      throw new IllegalArgumentException(
          "end-key '%s' must be greater than start-key '%s'".formatted(endKey, startKey));
    }
  }

  KeyRange range() {
    return new KeyRange(Key.of(Percent.decode(startKey)), Key.of(Percent.decode(endKey)));
  }
}
