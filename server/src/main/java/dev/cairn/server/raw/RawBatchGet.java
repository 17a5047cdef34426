package dev.cairn.server.raw;

import com.google.protobuf.ByteString;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.server.admission.Hold;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.operation.Answer;
import dev.cairn.server.operation.Checks;
import dev.cairn.server.operation.Operation;
import dev.cairn.server.operation.Reading;
import dev.cairn.server.operation.WireBytes;
import java.util.ArrayList;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.RawBatchGetRequest;
import kvproto.kvrpcpb.RawBatchGetResponse;

/// Handles RawBatchGet: reads keys of one Region from one snapshot, in request order. Keys without
/// a value are omitted.
final class RawBatchGet implements Operation<RawBatchGetRequest, RawBatchGetResponse> {
  private final Reading reading;
  private final RawRules rules;

  RawBatchGet(Reading reading, RawRules rules) {
    this.reading = reading;
    this.rules = rules;
  }

  @Override
  public String name() {
    return "raw_batch_get";
  }

  @Override
  public Context context(RawBatchGetRequest request) {
    return request.getContext();
  }

  @Override
  public void run(RawBatchGetRequest request, Answer<RawBatchGetResponse> answer) {
    String wrong = rules.refuseReads(name(), request.getContext(), request.getKeysList());
    var family = rules.family(request.getCf());
    if (wrong != null || family == null) {
      String text = wrong != null ? wrong : rules.unknownFamily(request.getCf());
      answer.send(RawBatchGetResponse.newBuilder().addPairs(Pairs.failed(text)).build());
      return;
    }
    reading.read(
        request.getContext(),
        request.getSerializedSize(),
        new Keys(request, family, rules),
        answer);
  }

  private record Keys(RawBatchGetRequest request, ColumnFamily family, RawRules rules)
      implements Reading.Reader<RawBatchGetResponse> {
    @Override
    public RawBatchGetResponse read(RegionView view, Hold hold) {
      var keys = new ArrayList<byte[]>(request.getKeysCount());
      for (ByteString wireKey : request.getKeysList()) {
        byte[] key = rules.storedKey(wireKey);
        var outside = Checks.inside(view.region(), key);
        if (outside != null) {
          return refused(ErrorMapper.regionError(outside));
        }
        keys.add(key);
      }
      try (var snapshot = view.snapshot()) {
        var response = RawBatchGetResponse.newBuilder();
        long now = rules.nowSeconds();
        long bytes = 0;
        for (int i = 0; i < keys.size(); i++) {
          byte[] stored = snapshot.get(family, keys.get(i));
          view.countRead(keys.get(i), Reading.bytes(keys.get(i), stored));
          if (stored != null && rules.format().isLive(stored, now)) {
            bytes += stored.length + PairSink.PAIR_OVERHEAD_BYTES;
            if (bytes > rules.answerBytesMax()) {
              long limit = rules.answerBytesMax();
              return refused(
                  ErrorMapper.regionError(
                      new RegionError.AnswerTooLarge(view.region().id(), limit)));
            }
            if (!hold.tryAdd(stored.length + PairSink.PAIR_MEMORY_BYTES)) {
              return refused(ErrorMapper.regionError(hold.busy()));
            }
            response.addPairs(
                KvPair.newBuilder()
                    .setKey(request.getKeys(i))
                    .setValue(WireBytes.wrap(rules.format().value(stored))));
          }
        }
        return response.build();
      }
    }

    @Override
    public RawBatchGetResponse refused(Error error) {
      return RawBatchGetResponse.newBuilder().setRegionError(error).build();
    }
  }
}
