package dev.cairn.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.RawChange;
import dev.cairn.client.RawChangeSet;
import dev.cairn.client.RawWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Applies a raw watch to a map.
final class RawCopy implements AutoCloseable {
  final NavigableMap<String, String> pairs = new TreeMap<>();
  final RawWatch watch;
  private final CairnClient client;

  /// Sees each change after it was applied.
  Consumer<RawChange> afterChange = _ -> {};

  RawCopy(CairnClient client, RawWatch watch) {
    this.client = client;
    this.watch = watch;
  }

  /// Polls once.
  List<RawChange> step() {
    var changes = watch.poll(Duration.ofMillis(100)).map(RawChangeSet::changes).orElse(List.of());
    changes.forEach(this::apply);
    return changes;
  }

  /// Returns the changes until the checkpoint has reached the present.
  List<RawChange> catchUp() {
    long now = client.txn().timestamp();
    var changes = new ArrayList<RawChange>();
    while (watch.checkpoint().orElse(0) < now) {
      changes.addAll(step());
    }
    return changes;
  }

  void assertEqualsScan(Range range) {
    var scanned = new TreeMap<String, String>();
    client.raw().scan(range).forEach(pair -> scanned.put(pair.keyString(), pair.valueString()));
    assertThat(pairs.keySet()).isEqualTo(scanned.keySet());
    assertThat(pairs.keySet()).allMatch(key -> pairs.get(key).equals(scanned.get(key)));
  }

  private void apply(RawChange change) {
    switch (change) {
      case RawChange.Put put -> pairs.put(put.keyString(), put.valueString());
      case RawChange.Delete delete -> pairs.remove(delete.keyString());
      case RawChange.DeleteRange deletion -> within(deletion.range()).clear();
      case RawChange.Image image -> {
        var part = within(image.range());
        part.clear();
        image.pairs().forEach(pair -> part.put(pair.keyString(), pair.valueString()));
      }
    }
    afterChange.accept(change);
  }

  /// Rejects keys outside the range.
  private Map<String, String> within(Range range) {
    var tail = pairs.tailMap(new String(range.start(), UTF_8));
    return range.end().map(end -> tail.headMap(new String(end, UTF_8))).orElse(tail);
  }

  @Override
  public void close() {
    watch.close();
  }
}
