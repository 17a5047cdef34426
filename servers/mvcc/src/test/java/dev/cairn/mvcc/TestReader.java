package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.MvccReadOptions;
import dev.cairn.mvcc.read.MvccScanner;
import dev.cairn.mvcc.read.PointGetter;
import dev.cairn.mvcc.record.StoredKeys;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;

/// Reads at one timestamp and asserts on the results.
record TestReader(SingleRegionStore region, MvccReadOptions at) {
  /// Describes the result for a key: its value, `-` for none, or what blocks the read.
  String get(String key) {
    try (var read = new PointGetter(region.kv.engine, region.memory, region.newest, at)) {
      return describe(read.get(SingleRegionStore.stored(key)));
    }
  }

  TestReader finds(String key, String value) {
    assertThat(get(key)).as(key + " at " + at.timestamp()).isEqualTo(value);
    return this;
  }

  TestReader findsNothing(String key) {
    return finds(key, "-");
  }

  TestReader isBlocked(String key, long by) {
    return finds(key, "locked by " + by);
  }

  /// Describes the scan results: `a=1 b=2`.
  String scan() {
    return scan(KeyRange.ALL, true);
  }

  String scanBackward() {
    return scan(KeyRange.ALL, false);
  }

  String scan(KeyRange range, boolean forward) {
    var inMemory = region.memory.prepareSnapshotRead(at.timestamp(), range);
    var all = new ArrayList<String>();
    try (var snapshot = region.kv.engine.snapshot()) {
      var read = new MvccScanner(snapshot, range, inMemory, region.newest, at, false);
      MvccScanner.Sink sink = (key, found) -> all.add(text(key) + "=" + describe(found));
      if (forward) {
        read.scanForward(sink);
      } else {
        read.scanBackward(sink);
      }
    }
    return String.join(" ", all);
  }

  private static String text(Key key) {
    return new String(StoredKeys.clientKey(key), StandardCharsets.UTF_8);
  }

  private static String describe(GetResult found) {
    return switch (found) {
      case GetResult.Value(var bytes, _) -> new String(bytes, StandardCharsets.UTF_8);
      case GetResult.NotFound() -> "-";
      case GetResult.Locked(var lock) -> "locked by " + lock.startTs();
      case GetResult.NewerVersion(var version) ->
          version.commitTs() == 0
              ? "to come from " + version.record().startTs()
              : "newer " + version.commitTs();
    };
  }
}
