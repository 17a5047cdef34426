package dev.cairn.server.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.ResponseCallback;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import kvproto.kvrpcpb.DeleteRangeRequest;
import kvproto.kvrpcpb.DeleteRangeResponse;
import org.jspecify.annotations.Nullable;

/// Handles KvDeleteRange: atomically deletes all values, versions and locks in a range of one
/// Region. The range must be out of use, because readers at older timestamps lose its data too. In
/// API V1 the raw pairs of `default` stay, and a range with very many long values takes several
/// writes.
final class KvDeleteRange extends NamedHandler<DeleteRangeRequest, DeleteRangeResponse> {
  private final ReplicatedKv kv;
  private final ReadExecutor reads;
  private final TxnRules rules;

  KvDeleteRange(ReplicatedKv kv, ReadExecutor reads, TxnRules rules) {
    super("kv_delete_range", DeleteRangeRequest::getContext);
    this.kv = kv;
    this.reads = reads;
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
    var bounds =
        rules.range(request.getContext(), request.getStartKey(), request.getEndKey(), false);
    var range = new KeyRange(bounds.start(), bounds.end());
    var leader = RegionRequests.leaderContext(request.getContext());
    Consumer<DeleteRangeResponse> respond = callback::send;
    if (rules.format() != RawFormat.V1) {
      delete(leader, range, List.of(deletion(ColumnFamily.DEFAULT, range)), respond);
      return;
    }
    deleteAmongRawPairs(leader, range, respond);
  }

  private void deleteAmongRawPairs(
      RegionContext leader, KeyRange range, Consumer<DeleteRangeResponse> respond) {
    kv.read(
        leader,
        read -> {
          switch (read) {
            case ReadOutcome.Refused(var error) -> respond.accept(refusal(error));
            case ReadOutcome.Granted(var view) ->
                reads.<Runnable>readSnapshot(
                    view,
                    snapshot -> plan(view, snapshot, leader, range, respond),
                    error -> () -> respond.accept(refusal(error)),
                    Runnable::run);
          }
        });
  }

  /// Returns the next step. The write refuses a range that is not within the Region.
  private Runnable plan(
      RegionView view,
      Reads snapshot,
      RegionContext leader,
      KeyRange range,
      Consumer<DeleteRangeResponse> respond) {
    var own = view.region().range();
    var inRegion =
        range.end().isEmpty() && own.contains(range.start())
            ? new KeyRange(range.start(), own.end())
            : range;
    var step =
        own.contains(inRegion)
            ? RangeDeletionStep.plan(snapshot, inRegion, kv.entryBytesMax() / 2)
            : new RangeDeletionStep(List.of(), null);
    var changed = view.confirm();
    if (changed != null) {
      return () -> respond.accept(refusal(changed));
    }
    var rest = step.rest();
    if (rest == null) {
      return () -> delete(leader.fencedBy(view), range, step.values(), respond);
    }
    Consumer<DeleteRangeResponse> next =
        response -> {
          if (response.hasRegionError()) {
            respond.accept(response);
          } else {
            deleteAmongRawPairs(leader, new KeyRange(rest, range.end()), respond);
          }
        };
    return () ->
        delete(leader.fencedBy(view), new KeyRange(range.start(), rest), step.values(), next);
  }

  private void delete(
      RegionContext leader,
      KeyRange range,
      List<Mutation> values,
      Consumer<DeleteRangeResponse> respond) {
    var deletes = new ArrayList<Mutation>();
    deletes.add(deletion(ColumnFamily.LOCK, range));
    deletes.add(deletion(ColumnFamily.WRITE, range));
    deletes.addAll(values);
    kv.write(
        leader, new WriteCommand.Mutate(deletes), outcome -> respond.accept(toResponse(outcome)));
  }

  private static Mutation deletion(ColumnFamily family, KeyRange range) {
    return new Mutation.DeleteRange(family, range.start().bytes(), range.end().bytes());
  }

  private static DeleteRangeResponse refusal(RegionError error) {
    return toResponse(new WriteOutcome.Refused(error));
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
