package dev.cairn.benchmarks.br;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import kvproto.backup.BackupGrpc;
import kvproto.backup.BackupRequest;
import kvproto.backup.BackupResponse;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyRange;
import kvproto.kvrpcpb.LockInfo;

/// One backup. Each round asks every store for the missing ranges, and then resolves the locks that
/// the stores have reported.
final class BackupLoop {
  private static final Duration ROUND_PAUSE = Duration.ofMillis(200);

  private final BrConnection connection;
  private final BackupRequest.Builder request;
  private final List<KeyRange> ranges;

  /// By their start keys. They do not overlap.
  private final NavigableMap<ByteString, BackupResponse> responses = new TreeMap<>(Bounds.ORDER);

  private final Queue<LockInfo> locks = new ConcurrentLinkedQueue<>();
  private volatile String lastFailure = "no store has responded for them";

  /// `ranges` are sorted and do not overlap.
  BackupLoop(BrConnection connection, BackupRequest.Builder request, List<KeyRange> ranges) {
    this.connection = connection;
    this.request = request;
    this.ranges = ranges;
  }

  /// Returns responses that cover the ranges, in key order.
  List<BackupResponse> run() {
    long deadline = System.nanoTime() + connection.timeout().toNanos();
    runRound();
    while (!missingRanges().isEmpty()) {
      if (System.nanoTime() - deadline > 0) {
        throw new BrException("the backup lacks " + missingRanges() + ": " + lastFailure);
      }
      BrConnection.pause(ROUND_PAUSE);
      runRound();
    }
    return List.copyOf(responses.values());
  }

  private void runRound() {
    var sent = request.clearSubRanges().addAllSubRanges(missingRanges()).build();
    var stores = connection.stores();
    BrConnection.inParallel(
        stores,
        stores.size(),
        store -> {
          try {
            connection.stream(store.getId(), BackupGrpc.getBackupMethod(), sent, this::onResponse);
          } catch (StatusRuntimeException e) {
            onRetry(e);
          }
        });
    // Raw and transactional backups have no context, so they wait until a lock is gone.
    var next = request.hasContext() ? request.getContextBuilder() : Context.newBuilder();
    for (var lock = locks.poll(); lock != null; lock = locks.poll()) {
      new BrLockResolver(connection).resolve(lock, request.getEndVersion(), next);
    }
  }

  private void onResponse(BackupResponse response) {
    var error = response.getError();
    if (!response.hasError()) {
      add(response);
    } else if (error.getKvError().hasLocked()) {
      connection.listener().onLock(error.getKvError().getLocked());
      locks.add(error.getKvError().getLocked());
      lastFailure = error.toString();
    } else if (error.hasKvError()
        || error.hasClusterIdError()
        || (!error.hasRegionError() && isPermanent(error.getMsg()))) {
      throw new BrException("the backup failed: " + error);
    } else {
      onRetry(new RetryException("backup", error));
    }
  }

  /// BR classifies an error without details by these words.
  private static boolean isPermanent(String message) {
    var text = message.toLowerCase(Locale.ROOT);
    return text.contains("context canceled")
        || text.contains("permissiondenied")
        || (text.contains("io") && text.contains("notfound"));
  }

  private void onRetry(RuntimeException failure) {
    var cause = String.valueOf(failure.getMessage());
    lastFailure = cause;
    connection.listener().onRetry(cause);
  }

  /// A response replaces those that it overlaps.
  private synchronized void add(BackupResponse response) {
    var start = response.getStartKey();
    var end = response.getEndKey();
    if (ranges.stream().noneMatch(range -> contains(range, start, end))) {
      throw new BrException("a response is not within a requested range: " + response);
    }
    responses
        .values()
        .removeIf(other ->
            Bounds.isBefore(other.getStartKey(), end) && Bounds.isBefore(start, other.getEndKey()));
    responses.put(start, response);
  }

  private static boolean contains(KeyRange range, ByteString start, ByteString end) {
    return Bounds.laterStart(range.getStartKey(), start).equals(start)
        && Bounds.earlierEnd(range.getEndKey(), end).equals(end);
  }

  private synchronized List<KeyRange> missingRanges() {
    return ranges.stream().flatMap(range -> missingIn(range).stream()).toList();
  }

  private List<KeyRange> missingIn(KeyRange range) {
    var missing = new ArrayList<KeyRange>();
    var next = range.getStartKey();
    for (var response : responses.tailMap(next).values()) {
      if (!Bounds.isBefore(response.getStartKey(), range.getEndKey())) {
        break;
      }
      if (!response.getStartKey().equals(next)) {
        missing.add(Bounds.range(next, response.getStartKey()));
      }
      next = response.getEndKey();
      if (next.equals(range.getEndKey())) {
        return missing;
      }
    }
    missing.add(Bounds.range(next, range.getEndKey()));
    return missing;
  }
}
