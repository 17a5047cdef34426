package dev.cairn.server.feature.records;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.mvcc.read.DamageScan;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RegionRequests;
import kvproto.cairnpb.CheckRecordsResponse;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;

/// Looks for damaged keys at the start of a range, with a bounded amount of work.
record DamagePage(KeyRange range) implements ReadExecutor.ReadTask<CheckRecordsResponse> {
  /// The repair of this many of the longest keys fits one Raft entry.
  static final int KEYS_MAX = 128;

  private static final long COST_BYTES_MAX = 16 << 20;

  @Override
  public RegionContext regionContext(Context context) {
    return RegionRequests.leaderContext(context);
  }

  @Override
  public CheckRecordsResponse read(RegionView view, RequestMemory memory) {
    var outside = RegionRequests.checkKeyInRegion(view.region(), range.start().bytes());
    if (outside != null) {
      return regionErrorResponse(outside);
    }
    var response = CheckRecordsResponse.newBuilder();
    var inRegion = range;
    if (!view.region().range().contains(range)) {
      inRegion = new KeyRange(range.start(), view.region().range().end());
      response.setNextKey(ByteString.copyFrom(inRegion.end().bytes()));
    }
    memory.stream();
    try (var snapshot = view.snapshot()) {
      snapshot.prepareBulkScan();
      try (var scan = new DamageScan(snapshot, inRegion)) {
        fill(response, scan);
      }
    }
    return response.build();
  }

  private static void fill(CheckRecordsResponse.Builder response, DamageScan scan) {
    for (var key = scan.nextKey(); key != null; key = scan.nextKey()) {
      if (scan.costBytes() >= COST_BYTES_MAX || response.getDamageCount() == KEYS_MAX) {
        response.setNextKey(ByteString.copyFrom(key.bytes()));
        return;
      }
      var damage = scan.inspectNext();
      if (damage != null) {
        response
            .addDamageBuilder()
            .setKey(ByteString.copyFrom(key.bytes()))
            .setDescription(damage.describe());
      }
    }
  }

  @Override
  public CheckRecordsResponse regionErrorResponse(Error error) {
    return CheckRecordsResponse.newBuilder().setRegionError(error).build();
  }
}
