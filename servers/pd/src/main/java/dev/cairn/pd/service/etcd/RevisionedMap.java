package dev.cairn.pd.service.etcd;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import kvproto.mvccpb.Event;
import kvproto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;

/// The in-memory MVCC map: every key's value at every revision since the last compaction.
///
/// Not thread-safe.
final class RevisionedMap {
  /// The revision before the first change.
  static final long INITIAL_REVISION = 1;

  /// The compaction revision before the first compaction.
  static final long NOT_COMPACTED = -1;

  private final TreeMap<Key, KeyHistory> keys = new TreeMap<>();

  /// The events of each revision, contiguous from [#firstLogRevision].
  private final List<List<Event>> log = new ArrayList<>();

  private long firstLogRevision;
  private long revision;
  private long compacted;
  private long bytes;

  /// An empty map in which revisions before `compacted` are compacted.
  RevisionedMap(long compacted) {
    this.compacted = compacted;
    this.firstLogRevision = Math.max(compacted, INITIAL_REVISION + 1);
    this.revision = INITIAL_REVISION;
  }

  /// The newest revision.
  long revision() {
    return revision;
  }

  /// The oldest readable revision, or [#NOT_COMPACTED] before the first compaction.
  long compactRevision() {
    return compacted;
  }

  /// The approximate memory use.
  long bytes() {
    return bytes;
  }

  /// Adds a version that belongs to the newest revision or starts the next one.
  void add(KeyVersion version) {
    long versionRevision = version.revision();
    if (versionRevision >= firstLogRevision) {
      long index = versionRevision - firstLogRevision;
      Invariant.check(
          index == log.size() || index == log.size() - 1,
          () ->
              "revision "
                  + versionRevision
                  + " is out of order after "
                  + (firstLogRevision + log.size() - 1));
      if (index == log.size()) {
        log.add(new ArrayList<>(1));
      }
      log.getLast().add(version.event());
    }
    revision = Math.max(revision, versionRevision);
    bytes += version.bytes();
    keys.computeIfAbsent(key(version.event().getKv().getKey()), _ -> new KeyHistory()).add(version);
  }

  /// The key-value at a revision, which must be neither compacted nor in the future.
  @Nullable KeyValue get(ByteString key, long atRevision) {
    var history = keys.get(key(key));
    return history == null ? null : history.at(atRevision);
  }

  /// The key-values of a range at a revision, in key order.
  List<KeyValue> range(KeyRange range, long atRevision) {

    var found = new ArrayList<KeyValue>();
    for (KeyHistory history : within(keys, range).values()) {
      var pair = history.at(atRevision);
      if (pair != null) {
        found.add(pair);
      }
    }
    return found;
  }

  static <V> NavigableMap<Key, V> within(NavigableMap<Key, V> byKey, KeyRange range) {
    return range.end().isEmpty()
        ? byKey.tailMap(range.start(), true)
        : byKey.subMap(range.start(), true, range.end(), false);
  }

  /// The events of a revision, which must not be compacted.
  List<Event> events(long atRevision) {
    return atRevision < firstLogRevision
        ? List.of()
        : log.get((int) (atRevision - firstLogRevision));
  }

  /// Makes `atRevision` the oldest readable revision. Returns the dropped versions, oldest first.
  List<KeyVersion> compact(long atRevision) {
    var dropped = new ArrayList<KeyVersion>();
    keys.values()
        .removeIf(history -> {
          history.compact(atRevision, dropped);
          return history.isEmpty();
        });
    if (atRevision > firstLogRevision) {
      log.subList(0, (int) Math.min(log.size(), atRevision - firstLogRevision)).clear();
      firstLogRevision = atRevision;
    }
    compacted = atRevision;
    dropped.forEach(version -> bytes -= version.bytes());
    dropped.sort(Comparator.comparing(KeyVersion::position));
    return dropped;
  }

  /// Converts a request's `key` and `range_end`. A range that ends before it starts is empty.
  static KeyRange rangeOf(ByteString key, ByteString rangeEnd) {
    Key start = key(key);
    if (rangeEnd.isEmpty()) {
      return new KeyRange(start, start.next());
    }
    if (rangeEnd.size() == 1 && rangeEnd.byteAt(0) == 0) {
      return new KeyRange(start, Key.EMPTY);
    }
    Key end = key(rangeEnd);
    return new KeyRange(start, end.compareTo(start) < 0 ? start : end);
  }

  static Key key(ByteString bytes) {
    return Key.of(bytes.toByteArray());
  }
}
