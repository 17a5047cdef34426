package dev.cairn.server.txn;

import com.google.protobuf.ByteString;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.ResponseCallback;
import java.util.ArrayList;
import java.util.List;
import kvproto.kvrpcpb.DeleteRangeRequest;
import kvproto.kvrpcpb.DeleteRangeResponse;
import org.jspecify.annotations.Nullable;

/// Handles KvDeleteRange: atomically deletes all values, versions and locks in a range of one
/// Region. The range must be out of use, because readers at older timestamps lose its data too.
final class KvDeleteRange extends NamedHandler<DeleteRangeRequest, DeleteRangeResponse> {
  private static final List<ColumnFamily> FAMILIES =
      List.of(ColumnFamily.LOCK, ColumnFamily.WRITE, ColumnFamily.DEFAULT);

  private final ReplicatedKv kv;
  private final MemoryQuota quota;
  private final TxnRules rules;

  KvDeleteRange(ReplicatedKv kv, MemoryQuota quota, TxnRules rules) {
    super("kv_delete_range", DeleteRangeRequest::getContext);
    this.kv = kv;
    this.quota = quota;
    this.rules = rules;
  }

  @Override
  public void handle(DeleteRangeRequest request, ResponseCallback<DeleteRangeResponse> callback) {
    String invalid = validate(request);
    // `notify_only` just informs the replicas, and nothing here subscribes to that.
    if (invalid != null || request.getNotifyOnly()) {
      callback.send(
          DeleteRangeResponse.newBuilder().setError(invalid == null ? "" : invalid).build());
      return;
    }
    long bytes = request.getSerializedSize();
    if (!quota.tryAcquireWrite(bytes)) {
      callback.send(toResponse(new WriteOutcome.Refused(quota.busyError())));
      return;
    }
    var range =
        rules.range(request.getContext(), request.getStartKey(), request.getEndKey(), false);
    var deletes = new ArrayList<Mutation>();
    for (var family : FAMILIES) {
      deletes.add(new Mutation.DeleteRange(family, range.start().bytes(), range.end().bytes()));
    }
    kv.write(
        RegionRequests.leaderContext(request.getContext()),
        new WriteCommand.Mutate(deletes),
        outcome -> {
          quota.releaseWrite(bytes);
          callback.send(toResponse(outcome));
        });
  }

  private @Nullable String validate(DeleteRangeRequest request) {
    var low = request.getStartKey();
    var high = request.getEndKey();
    boolean isBackwards =
        !high.isEmpty() && ByteString.unsignedLexicographicalComparator().compare(low, high) > 0;
    return isBackwards
        ? "invalid delete range command, the start key is greater than the end key"
        : rules.validateRange(name(), request.getContext(), low, high);
  }

  private static DeleteRangeResponse toResponse(WriteOutcome outcome) {
    return outcome instanceof WriteOutcome.Refused(var error)
        ? DeleteRangeResponse.newBuilder().setRegionError(ErrorMapper.regionError(error)).build()
        : DeleteRangeResponse.getDefaultInstance();
  }
}
