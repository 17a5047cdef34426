package dev.cairn.server.raw;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.server.admission.Hold;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.operation.Answer;
import dev.cairn.server.operation.Operation;
import dev.cairn.server.operation.Reading;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.RawScanRequest;
import kvproto.kvrpcpb.RawScanResponse;

/// Handles RawScan, forward or reverse, on one snapshot of one Region. Fewer pairs than the limit
/// means that the range or the Region has ended.
final class RawScan implements Operation<RawScanRequest, RawScanResponse> {
  private final Reading reading;
  private final RawRules rules;

  RawScan(Reading reading, RawRules rules) {
    this.reading = reading;
    this.rules = rules;
  }

  @Override
  public String name() {
    return "raw_scan";
  }

  @Override
  public Context context(RawScanRequest request) {
    return request.getContext();
  }

  @Override
  public void run(RawScanRequest request, Answer<RawScanResponse> answer) {
    String wrong = rules.refuse(name(), request.getContext());
    if (wrong == null) {
      wrong =
          RangeScan.refuse(
              rules, name(), request.getStartKey(), request.getEndKey(), request.getReverse());
    }
    var family = rules.family(request.getCf());
    if (wrong != null || family == null) {
      String text = wrong != null ? wrong : rules.unknownFamily(request.getCf());
      answer.send(RawScanResponse.newBuilder().addKvs(Pairs.failed(text)).build());
      return;
    }
    reading.read(
        request.getContext(),
        request.getSerializedSize(),
        new Range(request, family, rules),
        answer);
  }

  private record Range(RawScanRequest request, ColumnFamily family, RawRules rules)
      implements Reading.Reader<RawScanResponse> {
    @Override
    public RawScanResponse read(RegionView view, Hold hold) {
      var scan =
          RangeScan.of(rules, request.getStartKey(), request.getEndKey(), request.getReverse());
      var outside = scan.check(view.region());
      if (outside != null) {
        return refused(ErrorMapper.regionError(outside));
      }
      try (var snapshot = view.snapshot()) {
        if (request.getLimit() <= 0) {
          return RawScanResponse.getDefaultInstance();
        }
        var sink = new PairSink(rules, request.getLimit(), request.getKeyOnly(), hold);
        scan.run(view, snapshot, family, sink);
        var refusal = sink.refusal(view.region().id());
        return refusal != null
            ? refused(ErrorMapper.regionError(refusal))
            : RawScanResponse.newBuilder().addAllKvs(sink.pairs()).build();
      }
    }

    @Override
    public RawScanResponse refused(Error error) {
      return RawScanResponse.newBuilder().setRegionError(error).build();
    }
  }
}
