package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.mvcc.read.Found;
import dev.cairn.mvcc.read.PointRead;
import dev.cairn.mvcc.read.RangeRead;
import dev.cairn.mvcc.read.ReadAt;
import dev.cairn.mvcc.record.StoredKeys;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;

/// Reads at one timestamp and asserts on the results.
record Reader(OneRegion region, ReadAt at) {
  /// Describes the result for a key: its value, `-` for none, or what blocks the read.
  String get(String key) {
    try (var read = new PointRead(region.kv.engine, region.memory, region.newest, at)) {
      return words(read.get(OneRegion.stored(key)));
    }
  }

  Reader finds(String key, String value) {
    assertThat(get(key)).as(key + " at " + at.timestamp()).isEqualTo(value);
    return this;
  }

  Reader findsNothing(String key) {
    return finds(key, "-");
  }

  Reader isBlocked(String key, long by) {
    return finds(key, "locked by " + by);
  }

  /// Describes the scan results: `a=1 b=2`.
  String scan() {
    return scan(KeyRange.ALL, true);
  }

  String scanDown() {
    return scan(KeyRange.ALL, false);
  }

  String scan(KeyRange range, boolean up) {
    var inMemory = region.memory.before(at.timestamp(), range);
    var all = new ArrayList<String>();
    try (var snapshot = region.kv.engine.snapshot()) {
      var read = new RangeRead(snapshot, range, inMemory, region.newest, at, false);
      RangeRead.Sink sink = (key, found) -> all.add(text(key) + "=" + words(found));
      if (up) {
        read.up(sink);
      } else {
        read.down(sink);
      }
    }
    return String.join(" ", all);
  }

  private static String text(Key key) {
    return new String(StoredKeys.clientKey(key), StandardCharsets.UTF_8);
  }

  private static String words(Found found) {
    return switch (found) {
      case Found.Value(var bytes, _) -> new String(bytes, StandardCharsets.UTF_8);
      case Found.Nothing() -> "-";
      case Found.Locked(var lock) -> "locked by " + lock.startTs();
      case Found.Newer(var version) ->
          version.commitTs() == 0
              ? "to come from " + version.record().startTs()
              : "newer " + version.commitTs();
    };
  }
}
