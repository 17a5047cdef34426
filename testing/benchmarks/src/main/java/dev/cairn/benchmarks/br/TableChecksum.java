package dev.cairn.benchmarks.br;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.concurrent.ConcurrentLinkedQueue;
import kvproto.coprocessor.Request;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyRange;
import kvproto.pdpb.Region;
import kvproto.tikvpb.TikvGrpc;
import kvproto.tipb.ChecksumAlgorithm;
import kvproto.tipb.ChecksumRequest;
import kvproto.tipb.ChecksumResponse;
import kvproto.tipb.ChecksumScanOn;

/// Has the coprocessor compute the checksum of a table as of `ts`.
///
/// @param oldPrefix replaces `prefix` in the keys that are summed
record TableChecksum(BrConnection connection, ByteString prefix, ByteString oldPrefix, long ts) {
  private static final int CHECKSUM_REQUEST_TYPE = 105;
  private static final int CONCURRENCY = 4;

  BrChecksum compute() {
    var table = Bounds.table(prefix);
    var start = Bounds.encode(table.getStartKey());
    var end = Bounds.encode(table.getEndKey());
    var locks = Context.newBuilder();
    return connection.retrying(() -> {
      var sums = new ConcurrentLinkedQueue<BrChecksum>();
      BrConnection.inParallel(
          connection.regions(start, end),
          CONCURRENCY,
          region -> sums.add(inRegion(region, table, locks)));
      return sums.stream().reduce(BrChecksum.EMPTY, BrChecksum::plus);
    });
  }

  /// `locks` has the transactions that earlier attempts have resolved, and guards itself.
  private BrChecksum inRegion(Region region, KeyRange table, Context.Builder locks) {
    var checksum =
        ChecksumRequest.newBuilder()
            .setScanOn(ChecksumScanOn.Table)
            .setAlgorithm(ChecksumAlgorithm.Crc64_Xor);
    if (!oldPrefix.equals(prefix)) {
      checksum.getRuleBuilder().setOldPrefix(oldPrefix).setNewPrefix(prefix);
    }
    var request =
        Request.newBuilder()
            .setTp(CHECKSUM_REQUEST_TYPE)
            .setStartTs(ts)
            .setData(checksum.build().toByteString());
    synchronized (locks) {
      request.setContext(connection.clientContext(region, prefix).mergeFrom(locks.build()));
    }
    var meta = region.getRegion();
    request
        .addRangesBuilder()
        .setStart(Bounds.laterStart(table.getStartKey(), Bounds.decode(meta.getStartKey())))
        .setEnd(Bounds.earlierEnd(table.getEndKey(), Bounds.decode(meta.getEndKey())));
    var response =
        connection.call(
            region.getLeader().getStoreId(), TikvGrpc.getCoprocessorMethod(), request.build());
    if (response.hasLocked()) {
      synchronized (locks) {
        new BrLockResolver(connection).resolve(response.getLocked(), ts, locks);
      }
    }
    if (response.hasLocked() || response.hasRegionError()) {
      throw new RetryException("checksum", response);
    }
    if (!response.getOtherError().isEmpty()) {
      throw new BrException("the checksum failed: " + response.getOtherError());
    }
    try {
      var sum = ChecksumResponse.parseFrom(response.getData());
      return new BrChecksum(sum.getChecksum(), sum.getTotalKvs(), sum.getTotalBytes());
    } catch (InvalidProtocolBufferException e) {
      throw new BrException("the response to a checksum request is damaged", e);
    }
  }
}
