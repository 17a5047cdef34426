package dev.cairn.server.raw;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.operation.Answer;
import dev.cairn.server.operation.Checks;
import dev.cairn.server.operation.Operation;
import dev.cairn.server.operation.Reading;
import dev.cairn.server.operation.WireBytes;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawGetResponse;

/// Handles RawGet. A block cache hit is served on the thread that received the request.
final class RawGet implements Operation<RawGetRequest, RawGetResponse> {
  private static final RawGetResponse NOT_FOUND =
      RawGetResponse.newBuilder().setNotFound(true).build();

  private final Reading reading;
  private final RawRules rules;

  RawGet(Reading reading, RawRules rules) {
    this.reading = reading;
    this.rules = rules;
  }

  @Override
  public String name() {
    return "raw_get";
  }

  @Override
  public Context context(RawGetRequest request) {
    return request.getContext();
  }

  @Override
  public void run(RawGetRequest request, Answer<RawGetResponse> answer) {
    String wrong = rules.refuseRead(name(), request.getContext(), request.getKey());
    if (wrong != null) {
      answer.send(error(wrong));
      return;
    }
    var family = rules.family(request.getCf());
    if (family == null) {
      answer.send(error(rules.unknownFamily(request.getCf())));
      return;
    }
    byte[] key = rules.storedKey(request.getKey());
    reading
        .kv()
        .read(Checks.address(request.getContext()), outcome -> read(outcome, family, key, answer));
  }

  private void read(
      ReadOutcome outcome, ColumnFamily family, byte[] key, Answer<RawGetResponse> answer) {
    switch (outcome) {
      case ReadOutcome.Refused(var error) -> answer.send(refused(error));
      case ReadOutcome.Granted(var view) ->
          reading.readKey(view, reads -> read(view, reads, family, key), RawGet::refused, answer);
    }
  }

  private RawGetResponse read(RegionView view, Reads reads, ColumnFamily family, byte[] key) {
    var outside = Checks.inside(view.region(), key);
    if (outside != null) {
      return refused(outside);
    }
    byte[] stored = reads.get(family, key);
    var changed = view.confirm();
    if (changed != null) {
      return refused(changed);
    }
    view.countRead(key, Reading.bytes(key, stored));
    if (stored == null || !rules.format().isLive(stored, rules.nowSeconds())) {
      return NOT_FOUND;
    }
    return RawGetResponse.newBuilder()
        .setValue(WireBytes.wrap(rules.format().value(stored)))
        .build();
  }

  private static RawGetResponse refused(RegionError error) {
    return RawGetResponse.newBuilder().setRegionError(ErrorMapper.regionError(error)).build();
  }

  private static RawGetResponse error(String text) {
    return RawGetResponse.newBuilder().setError(text).build();
  }
}
