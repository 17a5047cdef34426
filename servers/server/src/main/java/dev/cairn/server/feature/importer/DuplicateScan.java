package dev.cairn.server.feature.importer;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.read.MvccReader;
import dev.cairn.mvcc.read.TxnCursor;
import dev.cairn.mvcc.read.Version;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.ResponseCallback;
import dev.cairn.server.handler.ResponseItems;
import dev.cairn.server.handler.ScanRange;
import dev.cairn.server.txn.TxnReadContext;
import java.util.function.Consumer;
import kvproto.errorpb.Error;
import kvproto.import_sstpb.DuplicateDetectRequest;
import kvproto.import_sstpb.DuplicateDetectResponse;
import kvproto.import_sstpb.KvPair;
import kvproto.kvrpcpb.KeyError;
import org.jspecify.annotations.Nullable;

/// Finds the keys of a Region that an import wrote although they had a value. TiDB asks for them
/// after it has built a unique index.
///
/// A key is a duplicate if its latest change is a put after `min_commit_ts` that overwrote another
/// put. Its puts are returned newest first, back to a delete or to the first one at or before
/// `min_commit_ts`. Locks are ignored.
///
/// The range is read in pages, so that a large Region does not hold a read thread. Thread-safe.
record DuplicateScan(ReadExecutor reads) {
  private static final int PAGE_KEYS_MAX = 16_384;
  private static final int PAGE_BYTES_MAX = 1 << 20;

  /// A page ends after a key, whose versions may exceed `PAGE_BYTES_MAX`.
  private static final int RESPONSE_BYTES_MAX = 24 << 20;

  /// One response.
  ///
  /// @param next the stored key at which the next page starts, or null for the last page
  record Page(DuplicateDetectResponse response, @Nullable Key next) {}

  /// Reads the page that starts at stored key `from`, or the first page if that is null.
  void readPage(
      DuplicateDetectRequest request, @Nullable Key from, ResponseCallback<Page> callback) {
    var start = from == null ? bound(request.getStartKey()) : from;
    var range = new ScanRange(start, bound(request.getEndKey()), /* reverse= */ false);
    reads.read(request.getContext(), new PageTask(request, range), callback);
  }

  private static Key bound(ByteString clientKey) {
    return clientKey.isEmpty() ? Key.EMPTY : TxnProtoConverter.toStored(clientKey);
  }

  private record PageTask(DuplicateDetectRequest request, ScanRange range)
      implements TxnReadContext.TxnReadTask<Page> {
    @Override
    public Page find(RegionView view, RequestMemory memory) {
      var outside = range.check(view.region());
      if (outside != null) {
        return regionErrorResponse(outside);
      }
      var pairs = new ResponseItems<KvPair>(memory, RESPONSE_BYTES_MAX);
      var inRegion = range.within(view.region().range());
      Key next = inRegion == null ? null : fill(pairs, view, inRegion);
      return new Page(DuplicateDetectResponse.newBuilder().addAllPairs(pairs.list()).build(), next);
    }

    /// Returns the key at which the next page starts, or null.
    private @Nullable Key fill(ResponseItems<KvPair> pairs, RegionView view, KeyRange inRegion) {
      try (var snapshot = view.snapshot();
          var values = new MvccReader(snapshot);
          var cursor = TxnCursor.writes(snapshot, inRegion)) {
        cursor.seekToFirst();
        for (int keys = 0; cursor.valid(); keys++) {
          var key = StoredKeys.key(cursor.key());
          if (keys == PAGE_KEYS_MAX || pairs.bytes() >= PAGE_BYTES_MAX) {
            return key;
          }
          forEachDuplicate(cursor, key, put -> pairs.add(toPair(key, put, values)));
        }
        return null;
      }
    }

    /// Reports the puts of `key`, if it has several. Moves the cursor from its first record past
    /// its last.
    private void forEachDuplicate(Cursor cursor, Key key, Consumer<Version> report) {
      Version newest = null;
      int puts = 0;
      boolean isComplete = false;
      for (; cursor.valid() && StoredKeys.isVersionOf(cursor.key(), key); cursor.next()) {
        var record = isComplete ? null : WriteRecord.decode(cursor.key(), cursor.value());
        if (record == null || !record.kind().isChange()) {
          continue;
        }
        var version = new Version(StoredKeys.timestamp(cursor.key()), record);
        isComplete =
            !version.isPut() || !Timestamps.isAfter(version.commitTs(), request.getMinCommitTs());
        if (newest == null) {
          newest = version;
        } else if (version.isPut()) {
          if (puts++ == 0) {
            report.accept(newest);
          }
          report.accept(version);
        }
      }
    }

    private KvPair toPair(Key key, Version put, MvccReader values) {
      var pair =
          KvPair.newBuilder()
              .setKey(TxnProtoConverter.toClientKey(key))
              .setCommitTs(put.commitTs());
      if (!request.getKeyOnly()) {
        pair.setValue(TxnProtoConverter.wrap(values.value(key, put.record())));
      }
      return pair.build();
    }

    @Override
    public Page regionErrorResponse(Error error) {
      return new Page(DuplicateDetectResponse.newBuilder().setRegionError(error).build(), null);
    }

    @Override
    public Page keyErrorResponse(KeyError error) {
      var response = DuplicateDetectResponse.newBuilder();
      response.getKeyErrorBuilder().setMessage(error.getAbort());
      return new Page(response.build(), null);
    }
  }
}
