package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Raw keys that are each written once, and that a standby must have up to its raw checkpoint.
final class StandbyRawKeys {
  static final String PREFIX = "standby/";

  private final User primary;
  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();

  /// The names of the values that were acknowledged before a timestamp was issued.
  private final NavigableMap<Long, Map<String, String>> before = new TreeMap<>();

  StandbyRawKeys(User primary) {
    this.primary = primary;
  }

  /// Starts another write, and returns a new timestamp of the primary.
  long write() {
    var name = Values.next(primary.random());
    var key = PREFIX + name;
    var _ =
        primary
            .client()
            .raw()
            .async()
            .put(key, Values.content(name))
            .thenRun(() -> acknowledged.put(key, name));
    var known = new HashMap<>(acknowledged);
    long now = primary.client().txn().timestamp();
    before.put(now, known);
    return now;
  }

  /// Returns whether the standby had to have any key.
  boolean assertCopied(CairnClient standby, long rawCheckpoint) {
    var due = before.floorEntry(rawCheckpoint);
    if (due == null || due.getValue().isEmpty()) {
      return false;
    }
    assertThat(User.names(standby.raw().scan(Range.prefix(PREFIX))))
        .as("the standby's raw keys at %d", rawCheckpoint)
        .containsAllEntriesOf(due.getValue());
    return true;
  }
}
