package dev.cairn.server.feature.coprocessor;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.coprocessor.Coprocessor;
import dev.cairn.coprocessor.mvcc.KeyspacePrefix;
import dev.cairn.coprocessor.task.TaskInput;
import dev.cairn.server.handler.KeyPrefix;
import dev.cairn.server.txn.TxnRules;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kvproto.coprocessor.Request;
import kvproto.kvrpcpb.APIVersion;
import org.jspecify.annotations.Nullable;

/// A valid Coprocessor request.
///
/// @param keyspace the prefix that is hidden from the task
/// @param ranges without that prefix
/// @param storedSpan the smallest range of stored keys that contains all ranges
record CoprocessorQuery(
    Request request,
    KeyspacePrefix keyspace,
    List<KeyRange> ranges,
    KeyRange storedSpan,
    long arrivedNanos) {
  /// The time limit of a request that has none; TiDB's own default.
  private static final long DEFAULT_TIMEOUT_MILLIS = 60_000;

  /// A client that accepts pages gets none much larger than this.
  private static final long PAGE_BYTES_MAX = 4 << 20;

  /// Returns an error message, or null.
  static @Nullable String validate(String command, Request request, TxnRules rules) {
    if (request.getVersionedRangesCount() > 0 || request.getTableShardInfosCount() > 0) {
      return command + " does not support versioned_ranges or table_shard_infos";
    }
    if (request.getRangesCount() == 0) {
      return command + " needs at least one range";
    }
    var context = request.getContext();
    var prefix = prefix(request);
    for (var range : request.getRangesList()) {
      String invalid = rules.validateRange(command, context, range.getStart(), range.getEnd());
      if (invalid != null) {
        return invalid;
      }
      if (!range.getStart().startsWith(prefix)) {
        return command + " has ranges in several keyspaces";
      }
      var order = ByteString.unsignedLexicographicalComparator();
      if (!range.getEnd().isEmpty() && order.compare(range.getStart(), range.getEnd()) > 0) {
        return command + " has a range that ends before it starts";
      }
    }
    return null;
  }

  private static ByteString prefix(Request request) {
    var first = request.getRanges(0).getStart();
    return request.getContext().getApiVersion() == APIVersion.V2
        ? first.substring(0, Math.min(first.size(), KeyPrefix.KEYSPACE_BYTES))
        : ByteString.EMPTY;
  }

  /// For a request that has passed [#validate].
  static CoprocessorQuery of(Request request, long arrivedNanos) {
    var prefix = prefix(request);
    var keyspace =
        prefix.isEmpty()
            ? KeyspacePrefix.NONE
            : new KeyspacePrefix(key(prefix), Key.of(KeyPrefix.after(prefix, prefix.size())));
    var ranges = new ArrayList<KeyRange>(request.getRangesCount());
    for (var range : request.getRangesList()) {
      ranges.add(keyspace.strip(new KeyRange(key(range.getStart()), key(range.getEnd()))));
    }
    var span = keyspace.toStored(span(ranges));
    if (request.getTp() == Coprocessor.CHECKSUM) {
      // As in TiKV, the sum covers whole keys. BR compares it with the sums of its files, and its
      // rewrite rule includes the keyspaces.
      ranges.replaceAll(keyspace::add);
      return new CoprocessorQuery(request, KeyspacePrefix.NONE, ranges, span, arrivedNanos);
    }
    return new CoprocessorQuery(request, keyspace, ranges, span, arrivedNanos);
  }

  private static Key key(ByteString bytes) {
    return Key.of(bytes.toByteArray());
  }

  private static KeyRange span(List<KeyRange> ranges) {
    var start = ranges.getFirst().start();
    var end = ranges.getFirst().end();
    for (var range : ranges) {
      if (range.start().compareTo(start) < 0) {
        start = range.start();
      }
      if (!end.isEmpty() && (range.end().isEmpty() || range.end().compareTo(end) > 0)) {
        end = range.end();
      }
    }
    return new KeyRange(start, end);
  }

  /// Only a client that asks for pages can be relied on to request the rest.
  TaskInput.Paging paging() {
    long rows = saturated(request.getPagingSize());
    long bytes = saturated(request.getPagingSizeBytes());
    if (rows == 0 && bytes == 0) {
      return TaskInput.Paging.NONE;
    }
    return new TaskInput.Paging(
        rows, bytes == 0 ? PAGE_BYTES_MAX : Math.min(bytes, PAGE_BYTES_MAX));
  }

  boolean isPastDeadline(long nowNanos) {
    long millis = saturated(request.getContext().getMaxExecutionDurationMs());
    return nowNanos - arrivedNanos
        > TimeUnit.MILLISECONDS.toNanos(millis == 0 ? DEFAULT_TIMEOUT_MILLIS : millis);
  }

  private static long saturated(long unsigned) {
    return unsigned < 0 ? Long.MAX_VALUE : unsigned;
  }
}
