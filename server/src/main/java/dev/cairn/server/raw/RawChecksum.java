package dev.cairn.server.raw;

import dev.cairn.base.bytes.Crc64;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.server.admission.Hold;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.operation.Answer;
import dev.cairn.server.operation.Operation;
import dev.cairn.server.operation.Reading;
import java.util.ArrayList;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.ChecksumAlgorithm;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyRange;
import kvproto.kvrpcpb.RawChecksumRequest;
import kvproto.kvrpcpb.RawChecksumResponse;

/// Handles RawChecksum over ranges of one Region, on one snapshot. The checksum is the XOR of each
/// pair's CRC-64 (key, then value), so it is independent of order and partial results can be
/// combined. It covers keys and values as clients see them, without expired pairs.
final class RawChecksum implements Operation<RawChecksumRequest, RawChecksumResponse> {
  private final Reading reading;
  private final RawRules rules;

  RawChecksum(Reading reading, RawRules rules) {
    this.reading = reading;
    this.rules = rules;
  }

  @Override
  public String name() {
    return "raw_checksum";
  }

  @Override
  public Context context(RawChecksumRequest request) {
    return request.getContext();
  }

  @Override
  public void run(RawChecksumRequest request, Answer<RawChecksumResponse> answer) {
    String wrong = rules.refuse(name(), request.getContext());
    for (KeyRange range : request.getRangesList()) {
      if (wrong == null) {
        wrong = RangeScan.refuse(rules, name(), range.getStartKey(), range.getEndKey(), false);
      }
    }
    if (wrong == null && request.getAlgorithmValue() != ChecksumAlgorithm.Crc64_Xor_VALUE) {
      wrong = "unknown checksum algorithm " + request.getAlgorithmValue();
    }
    if (wrong != null) {
      answer.send(RawChecksumResponse.newBuilder().setError(wrong).build());
      return;
    }
    reading.read(
        request.getContext(), request.getSerializedSize(), new Ranges(request, rules), answer);
  }

  private record Ranges(RawChecksumRequest request, RawRules rules)
      implements Reading.Reader<RawChecksumResponse> {
    @Override
    public RawChecksumResponse read(RegionView view, Hold hold) {
      var scans = new ArrayList<RangeScan>(request.getRangesCount());
      for (KeyRange range : request.getRangesList()) {
        var scan = RangeScan.of(rules, range.getStartKey(), range.getEndKey(), false);
        var outside = scan.check(view.region());
        if (outside != null) {
          return refused(ErrorMapper.regionError(outside));
        }
        scans.add(scan);
      }
      try (var snapshot = view.snapshot()) {
        var sum = new Sum(rules);
        for (RangeScan scan : scans) {
          scan.run(view, snapshot, ColumnFamily.DEFAULT, sum);
        }
        return RawChecksumResponse.newBuilder()
            .setChecksum(sum.checksum)
            .setTotalKvs(sum.pairs)
            .setTotalBytes(sum.bytes)
            .build();
      }
    }

    @Override
    public RawChecksumResponse refused(Error error) {
      return RawChecksumResponse.newBuilder().setRegionError(error).build();
    }
  }

  private static final class Sum implements RangeScan.Sink {
    private final RawRules rules;
    private final long nowSeconds;
    private long checksum;
    private long pairs;
    private long bytes;

    Sum(RawRules rules) {
      this.rules = rules;
      this.nowSeconds = rules.nowSeconds();
    }

    @Override
    public boolean take(Cursor cursor) {
      byte[] stored = cursor.value();
      if (rules.format().isLive(stored, nowSeconds)) {
        add(rules.clientKey(cursor.key()), rules.format().value(stored));
      }
      return true;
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
