package dev.cairn.server.feature.backup;

import com.google.protobuf.ByteString;
import dev.cairn.backup.cluster.PairChecksum;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.ResponseCallback;
import kvproto.cairnpb.RestoreChecksumRequest;
import kvproto.cairnpb.RestoreChecksumResponse;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;

/// Sums up the stored pairs of one column family in a range of one Region, a page at a time.
record RestoreChecksum(ReadExecutor reads, RawFormat format) {
  /// A page ends after this many bytes, so that it does not occupy a read thread for long.
  private static final long PAGE_BYTES = 16 << 20;

  /// A page that lists its pairs ends earlier, which bounds the size of the response.
  private static final long LISTED_PAGE_BYTES = 256 << 10;

  /// `callback` may be called on a read thread.
  void handle(RestoreChecksumRequest request, ResponseCallback<RestoreChecksumResponse> callback) {
    var family = ColumnFamily.ofData(request.getCf());
    var start = Key.of(request.getStartKey().toByteArray());
    var end = Key.of(request.getEndKey().toByteArray());
    if (family == null) {
      callback.send(failure("invalid cf name: " + request.getCf()));
    } else if (!end.isEmpty() && start.compareTo(end) > 0) {
      callback.send(failure("the start key is greater than the end key"));
    } else {
      var page = new Page(request, family, new KeyRange(start, end), format);
      reads.read(request.getContext(), page, callback);
    }
  }

  private static RestoreChecksumResponse failure(String reason) {
    return RestoreChecksumResponse.newBuilder().setError(reason).build();
  }

  private record Page(
      RestoreChecksumRequest request, ColumnFamily family, KeyRange range, RawFormat format)
      implements ReadExecutor.ReadTask<RestoreChecksumResponse> {
    @Override
    public RegionContext regionContext(Context context) {
      return RegionRequests.leaderContext(context);
    }

    @Override
    public RestoreChecksumResponse read(RegionView view, RequestMemory memory) {
      var outside = RegionRequests.checkKeyInRegion(view.region(), range.start().bytes());
      if (outside != null) {
        return regionErrorResponse(outside);
      }
      var response = RestoreChecksumResponse.newBuilder();
      var inRegion = range;
      if (!view.region().range().contains(range)) {
        inRegion = new KeyRange(range.start(), view.region().range().end());
        response.setNextKey(ByteString.copyFrom(inRegion.end().bytes()));
      }
      memory.stream();
      try (var snapshot = view.snapshot()) {
        snapshot.prepareBulkScan();
        try (var cursor = snapshot.cursor(family, inRegion)) {
          return scan(cursor, response);
        }
      } catch (CairnException unreadable) {
        return failure(String.valueOf(unreadable.getMessage()));
      }
    }

    private RestoreChecksumResponse scan(Cursor cursor, RestoreChecksumResponse.Builder response) {
      var classifier = new PairClassifier(format);
      var sum = new PairChecksum();
      long pageBytes = request.getList() ? LISTED_PAGE_BYTES : PAGE_BYTES;
      long scanned = 0;
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        byte[] key = cursor.key();
        if (scanned >= pageBytes || (request.getFirstOnly() && sum.pairs() > 0)) {
          response.setNextKey(ByteString.copyFrom(key));
          break;
        }
        byte[] value = cursor.value();
        scanned += (long) key.length + value.length;
        boolean mayExpire = format.hasExpiry() && !classifier.hasTxnShape(family, key);
        if (!mayExpire || format.isLive(value, request.getLiveAt())) {
          if (sum.pairs() == 0) {
            response.setFirstKey(ByteString.copyFrom(key));
          }
          long ofPair = sum.add(family, key, value);
          if (request.getList()) {
            response.addListedBuilder().setKey(ByteString.copyFrom(key)).setChecksum(ofPair);
          }
        }
      }
      return response
          .setChecksum(sum.value())
          .setPairs(sum.pairs())
          .setTotalBytes(sum.bytes())
          .build();
    }

    @Override
    public RestoreChecksumResponse regionErrorResponse(Error error) {
      return RestoreChecksumResponse.newBuilder().setRegionError(error).build();
    }
  }
}
