package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.mvcc.command.SafePointCheck;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.MvccReadOptions;
import dev.cairn.mvcc.read.MvccScanner;
import dev.cairn.mvcc.record.Timestamps;
import dev.cairn.server.admission.Hold;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.operation.Answer;
import dev.cairn.server.operation.Operation;
import dev.cairn.server.operation.ScanRange;
import java.util.List;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.ScanResponse;
import org.jspecify.annotations.Nullable;

/// Handles KvScan, forward or reverse, on one Region at a timestamp. A locked key yields an error
/// in place of its pair; in a scan of the latest versions that error is the whole response, as in
/// [KvBatchGet]. Fewer pairs than the limit means that the range or the Region has ended.
final class KvScan implements Operation<ScanRequest, ScanResponse> {
  private final ReadParts parts;

  KvScan(ReadParts parts) {
    this.parts = parts;
  }

  @Override
  public String name() {
    return "kv_scan";
  }

  @Override
  public Context context(ScanRequest request) {
    return request.getContext();
  }

  @Override
  public void run(ScanRequest request, Answer<ScanResponse> answer) {
    var low = request.getReverse() ? request.getEndKey() : request.getStartKey();
    var high = request.getReverse() ? request.getStartKey() : request.getEndKey();
    String wrong = parts.rules().refuseRange(name(), request.getContext(), low, high);
    if (wrong != null) {
      answer.send(answerOf(KeyErrors.abort(wrong)));
      return;
    }
    var range = parts.rules().range(request.getContext(), low, high, request.getReverse());
    parts.read(
        request.getContext(),
        ReadParts.maxTs(request.getContext(), request.getVersion()),
        request.getSerializedSize(),
        new Range(request, range, parts),
        answer);
  }

  private static ScanResponse answerOf(KeyError error) {
    return ScanResponse.newBuilder().setError(error).addPairs(FoundPairs.failed(error)).build();
  }

  private record Range(ScanRequest request, ScanRange range, ReadParts parts)
      implements ReadParts.Reader<ScanResponse> {
    @Override
    public RegionContext address(Context context) {
      var whole = range.within(KeyRange.ALL);
      return ReadParts.address(
          context, request.getVersion(), whole == null ? List.of() : List.of(whole));
    }

    @Override
    public ScanResponse find(RegionView view, Hold hold) {
      var outside = range.check(view.region());
      if (outside != null) {
        return refused(ErrorMapper.regionError(outside));
      }
      var part = range.within(view.region().range());
      if (part == null || request.getLimit() == 0) {
        return ScanResponse.getDefaultInstance();
      }
      var at = ReadParts.at(request.getContext(), request.getVersion());
      var inMemory = parts.memory().prepareSnapshotRead(at.timestamp(), part);
      try (var snapshot = view.snapshot()) {
        var collected = SafePointCheck.range(view, part, at.timestamp());
        if (collected != null) {
          return failed(collected);
        }
        var sink = new Sink(request, at, new FoundPairs(hold, parts.rules().answerBytesMax()));
        var reader =
            new MvccScanner(snapshot, part, inMemory, parts.newest(), at, request.getKeyOnly());
        if (range.reverse()) {
          reader.scanBackward(sink);
        } else {
          reader.scanForward(sink);
        }
        count(view, part, sink);
        return answer(sink);
      }
    }

    private void count(RegionView view, KeyRange part, Sink sink) {
      Key last = sink.last;
      var from = part.start();
      var to = part.end();
      if (last != null && range.reverse()) {
        from = last;
      } else if (last != null) {
        to = last.next();
      }
      view.countRead(from, to, sink.pairs.bytesRead());
    }

    private ScanResponse answer(Sink sink) {
      var busy = sink.pairs.refusal();
      if (busy != null) {
        return refused(ErrorMapper.regionError(busy));
      }
      var failure = sink.failure == null ? sink.pairs.failure() : sink.failure;
      return failure != null
          ? failed(failure)
          : ScanResponse.newBuilder().addAllPairs(sink.pairs.pairs()).build();
    }

    @Override
    public ScanResponse refused(Error error) {
      return ScanResponse.newBuilder().setRegionError(error).build();
    }

    @Override
    public ScanResponse failed(KeyError error) {
      return answerOf(error);
    }
  }

  /// Collects every pair, or every `sample_step`-th.
  private static final class Sink implements MvccScanner.Sink {
    private final MvccReadOptions at;
    private final FoundPairs pairs;
    private final long limit;
    private final long step;
    private long values;
    private @Nullable Key last;
    private @Nullable KeyError failure;

    Sink(ScanRequest request, MvccReadOptions at, FoundPairs pairs) {
      this.at = at;
      this.pairs = pairs;
      this.limit = Integer.toUnsignedLong(request.getLimit());
      this.step = Math.max(1, Integer.toUnsignedLong(request.getSampleStep()));
    }

    @Override
    public boolean accept(Key key, GetResult found) {
      boolean more = add(key, found) && pairs.size() < limit;
      if (!more) {
        last = key;
      }
      return more;
    }

    private boolean add(Key key, GetResult found) {
      if (found instanceof GetResult.Value value) {
        boolean isSample = values % step == 0;
        values++;
        return !isSample || pairs.add(TxnProtoConverter.toClientKey(key), value, false);
      }
      var error = ReadParts.error(key, found, at);
      if (error != null
          && (found instanceof GetResult.NewerVersion || !Timestamps.isConcrete(at.timestamp()))) {
        failure = error;
        return false;
      }
      return error == null || pairs.add(error);
    }
  }
}
