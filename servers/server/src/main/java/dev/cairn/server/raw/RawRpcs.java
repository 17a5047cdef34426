package dev.cairn.server.raw;

import com.google.protobuf.Message;
import dev.cairn.mvcc.concurrency.TxnValueLatch;
import dev.cairn.server.error.Refusals;
import dev.cairn.server.handler.Cost.Weight;
import dev.cairn.server.handler.Cost.Work;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.Rpc;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import kvproto.kvrpcpb.KvPair;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsResponse.Response;

/// The raw rows of the RPC table. An instance holds what the handlers of one store share.
public final class RawRpcs {
  public static final List<Rpc<RawRpcs, ?, ?>> ROWS =
      List.of(
          rpc("RawGet", raw -> new RawGet(raw.reads, raw.rules))
              .reads((scope, get) -> scope.key(get.getKey()))
              .batched(Request::getRawGet, Response.Builder::setRawGet)
              .withWeight(Weight.SMALL),
          rpc("RawGetKeyTTL", raw -> new RawGetKeyTtl(raw.reads, raw.rules))
              .reads((scope, get) -> scope.key(get.getKey()))
              .withWeight(Weight.SMALL),
          rpc("RawBatchGet", raw -> new RawBatchGet(raw.reads, raw.rules))
              .reads((scope, get) -> scope.keys(get.getKeysList()))
              .batched(Request::getRawBatchGet, Response.Builder::setRawBatchGet)
              .withRefusalForm(Refusals::repeatInRegionError)
              .withWeight(get -> Weight.ofKeys(get.getKeysCount())),
          rpc("RawScan", raw -> new RawScan(raw.reads, raw.rules, raw.remover))
              .reads((scope, scan) ->
                  scope.range(scan.getStartKey(), scan.getEndKey(), scan.getReverse()))
              .batched(Request::getRawScan, Response.Builder::setRawScan)
              .withRefusalForm(Refusals::repeatInRegionError)
              .withWeight(scan -> Weight.ofKeys(scan.getLimit())),
          rpc("RawBatchScan", raw -> new RawBatchScan(raw.reads, raw.rules, raw.remover))
              .reads((scope, scan) -> scope.ranges(scan.getRangesList(), scan.getReverse()))
              .batched(Request::getRawBatchScan, Response.Builder::setRawBatchScan)
              .withRefusalForm(Refusals::repeatInRegionError),
          rpc("RawChecksum", raw -> new RawChecksum(raw.reads, raw.rules))
              .reads((scope, checksum) -> scope.ranges(checksum.getRangesList(), false))
              .withRefusalForm(Refusals::repeatInRegionError)
              .withWork(checksum -> Work.reading(checksum.getTotalBytes())),
          rpc("RawPut", raw -> new RawPut(raw.writer))
              .writes((scope, put) -> scope.key(put.getKey()))
              .batched(Request::getRawPut, Response.Builder::setRawPut)
              .withWeight(Weight.SMALL),
          rpc("RawBatchPut", raw -> new RawBatchPut(raw.writer))
              .writes((scope, put) ->
                  scope.keys(put.getPairsList().stream().map(KvPair::getKey).toList()))
              .batched(Request::getRawBatchPut, Response.Builder::setRawBatchPut),
          rpc("RawDelete", raw -> new RawDelete(raw.writer))
              .writes((scope, delete) -> scope.key(delete.getKey()))
              .batched(Request::getRawDelete, Response.Builder::setRawDelete)
              .withWeight(Weight.SMALL),
          rpc("RawBatchDelete", raw -> new RawBatchDelete(raw.writer))
              .writes((scope, delete) -> scope.keys(delete.getKeysList()))
              .batched(Request::getRawBatchDelete, Response.Builder::setRawBatchDelete),
          rpc("RawDeleteRange", raw -> new RawDeleteRange(raw.writer))
              .writes((scope, delete) -> scope.range(delete.getStartKey(), delete.getEndKey()))
              .batched(Request::getRawDeleteRange, Response.Builder::setRawDeleteRange),
          rpc("RawCompareAndSwap", raw -> new RawCompareAndSwap(raw.writer))
              .writes((scope, swap) -> scope.key(swap.getKey()))
              .withWeight(Weight.SMALL));

  private final ReadExecutor reads;
  private final RawRules rules;
  private final RawWriteExecutor writer;
  private final ExpiredPairRemover remover;

  /// Writes share the Regions of `reads`. `passedTimestamp` supplies, without blocking, a timestamp
  /// that PD and the store's own clock have both reached, or 0.
  public RawRpcs(
      ReadExecutor reads,
      RawRules rules,
      LongSupplier passedTimestamp,
      RawWriteGate gate,
      TxnValueLatch latch) {
    this.reads = reads;
    this.rules = rules;
    this.writer = new RawWriteExecutor(reads.kv(), rules, gate, new RawOnlyWriter(reads, latch));
    this.remover = new ExpiredPairRemover(writer, passedTimestamp);
  }

  public RawWriteExecutor writer() {
    return writer;
  }

  public ExpiredPairRemover remover() {
    return remover;
  }

  private static <Q extends Message, R extends Message> Rpc.Builder<RawRpcs, Q, R> rpc(
      String name, Function<RawRpcs, RequestHandler<Q, R>> newHandler) {
    return Rpc.named(name, newHandler);
  }
}
