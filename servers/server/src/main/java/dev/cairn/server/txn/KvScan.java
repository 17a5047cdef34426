package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.mvcc.command.SafePointCheck;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.MvccReadOptions;
import dev.cairn.mvcc.read.MvccScanner;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.error.Refusals;
import dev.cairn.server.handler.EncodedPairs;
import dev.cairn.server.handler.KeyPrefix;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import dev.cairn.server.handler.ScanRange;
import java.util.List;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.ScanResponse;
import org.jspecify.annotations.Nullable;

/// Handles KvScan, forward or reverse, on one Region at a timestamp. A locked key yields an error
/// in place of its pair; in a scan of the latest versions that error is the whole response, as in
/// [KvBatchGet]. Fewer pairs than the limit means that the range or the Region has ended.
final class KvScan extends NamedHandler<ScanRequest, ScanResponse> {
  private final TxnReadContext readContext;

  private KvScan(TxnReadContext readContext) {
    super("kv_scan", ScanRequest::getContext);
    this.readContext = readContext;
  }

  static RequestHandler<ScanRequest, ScanResponse> create(TxnReadContext readContext) {
    return new StaleReadFallback<>(
        new KvScan(readContext),
        (request, context) -> request.toBuilder().setContext(context).build(),
        ScanResponse::getRegionError);
  }

  @Override
  public void handle(ScanRequest request, ResponseCallback<ScanResponse> callback) {
    var low = request.getReverse() ? request.getEndKey() : request.getStartKey();
    var high = request.getReverse() ? request.getStartKey() : request.getEndKey();
    String invalid = readContext.rules().validateScan(name(), request.getContext(), low, high);
    if (invalid != null) {
      callback.send(errorResponse(KeyErrors.abort(invalid)));
      return;
    }
    var range = readContext.rules().range(request.getContext(), low, high, request.getReverse());
    readContext.read(
        request.getContext(),
        TxnReadContext.maxTs(request.getContext(), request.getVersion()),
        request.getSerializedSize(),
        new ScanTask(request, range, readContext),
        callback);
  }

  private static ScanResponse errorResponse(KeyError error) {
    return ScanResponse.newBuilder().setError(error).addPairs(Refusals.failedPair(error)).build();
  }

  private record ScanTask(ScanRequest request, ScanRange range, TxnReadContext readContext)
      implements TxnReadContext.TxnReadTask<ScanResponse> {
    @Override
    public RegionContext regionContext(Context context) {
      var fullRange = range.within(KeyRange.ALL);
      return TxnReadContext.regionContext(
          context, request.getVersion(), fullRange == null ? List.of() : List.of(fullRange));
    }

    @Override
    public ScanResponse find(RegionView view, RequestMemory memory) {
      var outside = check(view.region());
      if (outside != null) {
        return regionErrorResponse(ErrorMapper.regionError(outside));
      }
      var part = range.within(view.region().range());
      if (part == null || request.getLimit() == 0) {
        return ScanResponse.getDefaultInstance();
      }
      var at = TxnReadContext.readOptions(request.getContext(), request.getVersion());
      var inMemory = readContext.memoryLocks().prepareSnapshotRead(at.timestamp(), part);
      try (var snapshot = view.snapshot()) {
        var belowSafePoint = SafePointCheck.range(view, part, at.timestamp());
        if (belowSafePoint != null) {
          return keyErrorResponse(belowSafePoint);
        }
        var sink =
            new Sink(
                request,
                at,
                new EncodedPairs(
                    memory,
                    RegionRequests.responseBytesMax(
                        request.getContext(), readContext.rules().responseBytesMax())));
        var reader =
            new MvccScanner(
                snapshot, part, inMemory, readContext.newest(), at, request.getKeyOnly());
        if (range.reverse()) {
          reader.scanBackward(sink);
        } else {
          reader.scanForward(sink.limit, sink);
        }
        recordReadStats(view, part, sink);
        return toResponse(sink);
      }
    }

    /// client-go sends a reverse scan without an upper bound to the first Region instead of the
    /// last. In API V2 it fills in the end of the keyspace.
    private @Nullable RegionError check(Region region) {
      var outside = range.check(region);
      if (outside == null || !range.reverse()) {
        return outside;
      }
      if (range.start().isEmpty()) {
        // Cairn's client omits the bound if the Region's end is not a key that it could name.
        return MemComparable.isEncoded(region.range().end().bytes()) ? outside : null;
      }
      boolean startsAtKeyspaceEnd =
          request.getContext().getApiVersion() == APIVersion.V2
              && request.getStartKey().size() == KeyPrefix.KEYSPACE_BYTES;
      return startsAtKeyspaceEnd ? new RegionError.OpenReverseScan(region.id()) : outside;
    }

    private void recordReadStats(RegionView view, KeyRange part, Sink sink) {
      Key last = sink.last;
      var from = part.start();
      var to = part.end();
      if (last != null && range.reverse()) {
        from = last;
      } else if (last != null) {
        to = last.next();
      }
      view.countRead(from, to, sink.bytesRead);
    }

    private ScanResponse toResponse(Sink sink) {
      var failure = sink.failure;
      if (failure != null) {
        return keyErrorResponse(failure);
      }
      var response =
          ScanResponse.newBuilder()
              .setUnknownFields(sink.pairs.asField(ScanResponse.PAIRS_FIELD_NUMBER))
              .build();
      // The store's metrics and its tracking of locks read the errors.
      return sink.hasErrors ? EncodedPairs.decode(response) : response;
    }

    @Override
    public ScanResponse regionErrorResponse(Error error) {
      return ScanResponse.newBuilder().setRegionError(error).build();
    }

    @Override
    public ScanResponse keyErrorResponse(KeyError error) {
      return errorResponse(error);
    }
  }

  /// Collects every pair, or every `sample_step`-th.
  private static final class Sink implements MvccScanner.Sink {
    private final MvccReadOptions at;
    private final EncodedPairs pairs;
    private final long limit;
    private final long step;
    private long values;
    private long results;
    private long bytesRead;
    private boolean hasErrors;
    private @Nullable Key last;
    private @Nullable KeyError failure;

    Sink(ScanRequest request, MvccReadOptions at, EncodedPairs pairs) {
      this.at = at;
      this.pairs = pairs;
      this.limit = Integer.toUnsignedLong(request.getLimit());
      this.step = Math.max(1, Integer.toUnsignedLong(request.getSampleStep()));
    }

    @Override
    public boolean accept(Key key, GetResult found) {
      boolean more = add(key, found) && results < limit;
      if (!more) {
        last = key;
      }
      return more;
    }

    private boolean add(Key key, GetResult found) {
      if (found instanceof GetResult.Value value) {
        if (values++ % step == 0) {
          byte[] clientKey = StoredKeys.clientKey(key);
          pairs.add(clientKey, value.bytes(), value.bytes().length);
          bytesRead += (long) clientKey.length + value.bytes().length;
          results++;
        }
        return true;
      }
      var error = TxnReadContext.keyError(key, found, at);
      if (error != null
          && (found instanceof GetResult.NewerVersion || !Timestamps.isConcrete(at.timestamp()))) {
        failure = error;
        return false;
      }
      if (error != null) {
        pairs.add(Refusals.failedPair(error));
        hasErrors = true;
        results++;
      }
      return true;
    }
  }
}
