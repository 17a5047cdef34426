package dev.cairn.server.raw;

import dev.cairn.base.bytes.Crc64;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.ReadAheadCursor;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.ResponseCallback;
import java.util.ArrayList;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.ChecksumAlgorithm;
import kvproto.kvrpcpb.KeyRange;
import kvproto.kvrpcpb.RawChecksumRequest;
import kvproto.kvrpcpb.RawChecksumResponse;

/// Handles RawChecksum over ranges of one Region, on one snapshot. The checksum is the XOR of each
/// pair's CRC-64 (key, then value), so it is independent of order and partial results can be
/// combined. It covers keys and values as clients see them, without expired pairs.
final class RawChecksum extends NamedHandler<RawChecksumRequest, RawChecksumResponse> {
  private final ReadExecutor readExecutor;
  private final RawRules rules;

  RawChecksum(ReadExecutor readExecutor, RawRules rules) {
    super("raw_checksum", RawChecksumRequest::getContext);
    this.readExecutor = readExecutor;
    this.rules = rules;
  }

  @Override
  public void handle(RawChecksumRequest request, ResponseCallback<RawChecksumResponse> callback) {
    String invalid = rules.validateApiVersion(name(), request.getContext());
    for (KeyRange range : request.getRangesList()) {
      if (invalid == null) {
        invalid =
            RawRangeScan.validate(rules, name(), range.getStartKey(), range.getEndKey(), false);
      }
    }
    if (invalid == null && request.getAlgorithmValue() != ChecksumAlgorithm.Crc64_Xor_VALUE) {
      invalid = "unknown checksum algorithm " + request.getAlgorithmValue();
    }
    if (invalid != null) {
      callback.send(RawChecksumResponse.newBuilder().setError(invalid).build());
      return;
    }
    readExecutor.read(request.getContext(), new ChecksumTask(request, rules), callback);
  }

  private record ChecksumTask(RawChecksumRequest request, RawRules rules)
      implements ReadExecutor.ReadTask<RawChecksumResponse> {
    @Override
    public RawChecksumResponse read(RegionView view, RequestMemory memory) {
      var scans = new ArrayList<RawRangeScan>(request.getRangesCount());
      for (KeyRange range : request.getRangesList()) {
        var scan = RawRangeScan.of(rules, range.getStartKey(), range.getEndKey(), false);
        var outside = scan.check(view.region());
        if (outside != null) {
          return regionErrorResponse(ErrorMapper.regionError(outside));
        }
        scans.add(scan);
      }
      memory.stream();
      try (var snapshot = view.snapshot()) {
        var sum = new ChecksumSink(rules);
        for (RawRangeScan scan : scans) {
          scan.run(view, snapshot, ColumnFamily.DEFAULT, rules.hidesTxnData(), sum);
        }
        return RawChecksumResponse.newBuilder()
            .setChecksum(sum.checksum)
            .setTotalKvs(sum.pairs)
            .setTotalBytes(sum.bytes)
            .build();
      }
    }

    @Override
    public RawChecksumResponse regionErrorResponse(Error error) {
      return RawChecksumResponse.newBuilder().setRegionError(error).build();
    }
  }

  private static final class ChecksumSink implements RawRangeScan.Sink {
    private final RawRules rules;
    private final long nowSeconds;
    private long checksum;
    private long pairs;
    private long bytes;

    ChecksumSink(RawRules rules) {
      this.rules = rules;
      this.nowSeconds = rules.nowSeconds();
    }

    @Override
    public boolean accept(byte[] key, ReadAheadCursor pair) {
      byte[] stored = pair.value();
      if (rules.format().isLive(stored, nowSeconds)) {
        add(rules.clientKey(key), rules.format().value(stored));
      }
      return true;
    }

    @Override
    public int valuesWanted() {
      return Integer.MAX_VALUE;
    }

    @Override
    public long bytes() {
      return bytes;
    }

    private void add(byte[] key, byte[] value) {
      var crc = new Crc64();
      crc.update(key);
      crc.update(value);
      checksum ^= crc.value();
      pairs++;
      bytes += (long) key.length + value.length;
    }
  }
}
