package dev.cairn.pd.service.etcd;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import java.util.ArrayList;
import java.util.List;
import kvproto.etcdserverpb.WatchCreateRequest;
import kvproto.etcdserverpb.WatchCreateRequest.FilterType;
import kvproto.mvccpb.Event;
import kvproto.mvccpb.Event.EventType;

/// One watch: its filters and its position. It always reads from the history, so a slow watcher
/// needs no buffer.
///
/// Not thread-safe.
final class Watcher {
  /// A page ends with the revision that reaches this size.
  private static final int PAGE_BYTES = 1 << 20;

  private static final int OVERHEAD_BYTES = 400;
  private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);

  final long id;
  final boolean allowsFragments;
  final boolean wantsProgress;
  private final KeyRange range;
  private final boolean withPrevious;
  private final boolean puts;
  private final boolean deletes;
  private long next;

  /// `next` is the first revision to read.
  Watcher(long id, WatchCreateRequest request, long next) {
    this.id = id;
    this.range = rangeOf(request);
    this.allowsFragments = request.getFragment();
    this.wantsProgress = request.getProgressNotify();
    this.withPrevious = request.getPrevKv();
    this.puts = !request.getFiltersList().contains(FilterType.NOPUT);
    this.deletes = !request.getFiltersList().contains(FilterType.NODELETE);
    this.next = next;
  }

  /// An empty key means the smallest key.
  static KeyRange rangeOf(WatchCreateRequest request) {
    var key = request.getKey().isEmpty() ? FIRST_KEY : request.getKey();
    return RevisionedMap.rangeOf(key, request.getRangeEnd());
  }

  /// The approximate memory use.
  long bytes() {
    return (long) OVERHEAD_BYTES + range.start().length() + range.end().length();
  }

  /// The first unread revision.
  long nextRevision() {
    return next;
  }

  /// Reads the next page of matching events up to revision `last`, in whole revisions; empty once
  /// caught up. The revisions must not be compacted.
  List<Event> read(RevisionedMap map, long last) {
    var page = new ArrayList<Event>();
    long bytes = 0;
    while (next <= last && bytes < PAGE_BYTES) {
      for (Event event : map.events(next)) {
        if (matches(event)) {
          var delivered = withPrevious ? withPrevious(event, map) : event;
          page.add(delivered);
          bytes += delivered.getSerializedSize();
        }
      }
      next++;
    }
    return page;
  }

  private boolean matches(Event event) {
    return (event.getType() == EventType.DELETE ? deletes : puts)
        && range.contains(RevisionedMap.key(event.getKv().getKey()));
  }

  /// A create event has no previous value, even if the same transaction deleted the key.
  private static Event withPrevious(Event event, RevisionedMap map) {
    if (event.getKv().getCreateRevision() == event.getKv().getModRevision()) {
      return event;
    }
    long before = event.getKv().getModRevision() - 1;
    var old = before < map.compactRevision() ? null : map.get(event.getKv().getKey(), before);
    return old == null ? event : event.toBuilder().setPrevKv(old).build();
  }
}
