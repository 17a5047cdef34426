package dev.cairn.server.feature.importer;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.read.MvccReader;
import dev.cairn.mvcc.read.TxnCursor;
import dev.cairn.mvcc.read.Version;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.server.admission.MemoryPermit;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.ResponseCallback;
import dev.cairn.server.handler.ScanRange;
import dev.cairn.server.txn.TxnReadContext;
import java.util.ArrayList;
import java.util.List;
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

  /// One response.
  ///
  /// @param next the stored key at which the next page starts, or null for the last page
  record Page(DuplicateDetectResponse response, @Nullable Key next) {}

  /// Reads the page that starts at stored key `from`, or the first page if that is null.
  void readPage(
      DuplicateDetectRequest request, @Nullable Key from, ResponseCallback<Page> callback) {
    var start = from == null ? bound(request.getStartKey()) : from;
    var range = new ScanRange(start, bound(request.getEndKey()), /* reverse= */ false);
    reads.read(
        request.getContext(), request.getSerializedSize(), new PageTask(request, range), callback);
  }

  private static Key bound(ByteString clientKey) {
    return clientKey.isEmpty() ? Key.EMPTY : TxnProtoConverter.toStored(clientKey);
  }

  private record PageTask(DuplicateDetectRequest request, ScanRange range)
      implements TxnReadContext.TxnReadTask<Page> {
    @Override
    public Page find(RegionView view, MemoryPermit permit) {
      var outside = range.check(view.region());
      if (outside != null) {
        return regionErrorResponse(outside);
      }
      var response = DuplicateDetectResponse.newBuilder();
      var inRegion = range.within(view.region().range());
      if (inRegion == null) {
        return new Page(response.build(), null);
      }
      try (var snapshot = view.snapshot();
          var values = new MvccReader(snapshot);
          var cursor = TxnCursor.writes(snapshot, inRegion)) {
        long bytes = 0;
        cursor.seekToFirst();
        for (int keys = 0; cursor.valid(); keys++) {
          var key = StoredKeys.key(cursor.key());
          if (keys == PAGE_KEYS_MAX || bytes >= PAGE_BYTES_MAX) {
            return new Page(response.build(), key);
          }
          for (var put : overwrittenPuts(cursor, key)) {
            var pair = toPair(key, put, values);
            if (!permit.tryAdd(pair.getSerializedSize())) {
              return regionErrorResponse(permit.busyError());
            }
            bytes += pair.getSerializedSize();
            response.addPairs(pair);
          }
        }
        return new Page(response.build(), null);
      }
    }

    /// The puts to report for `key`, if any. Moves the cursor from its first record past its last.
    private List<Version> overwrittenPuts(Cursor cursor, Key key) {
      var puts = new ArrayList<Version>();
      boolean isComplete = false;
      for (; cursor.valid() && StoredKeys.isVersionOf(cursor.key(), key); cursor.next()) {
        if (isComplete) {
          continue;
        }
        var record = WriteRecord.decode(cursor.key(), cursor.value());
        if (record.kind().isChange()) {
          var version = new Version(StoredKeys.timestamp(cursor.key()), record);
          if (version.isPut()) {
            puts.add(version);
          }
          isComplete =
              !version.isPut() || !Timestamps.isAfter(version.commitTs(), request.getMinCommitTs());
        }
      }
      return puts.size() < 2 ? List.of() : puts;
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
