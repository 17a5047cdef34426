package dev.cairn.server.raw;

import dev.cairn.engine.Cursor;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.mvcc.read.RawPairScan;
import dev.cairn.rpc.channel.WireBytes;
import dev.cairn.server.handler.ResponseItems;
import java.util.List;
import kvproto.kvrpcpb.KvPair;

/// Collects the unexpired pairs of a raw scan, within a limit per range. Not thread-safe.
final class RawPairCollector implements RawRangeScan.Sink {
  private static final byte[] EMPTY = {};

  private final RawRules rules;
  private final long nowSeconds;
  private final int limit;
  private final boolean keyOnly;
  private final ResponseItems<KvPair> pairs;
  private final ExpiredPairRemover.Skipped expired;
  private int remaining;
  private long bytes;

  RawPairCollector(RawRules rules, int limit, boolean keyOnly, RequestMemory memory) {
    this.pairs = new ResponseItems<>(memory, rules.responseBytesMax());
    this.rules = rules;
    this.nowSeconds = rules.nowSeconds();
    this.expired = new ExpiredPairRemover.Skipped(nowSeconds);
    this.limit = limit;
    this.keyOnly = keyOnly;
    this.remaining = limit;
  }

  /// Resets the limit for the next range.
  void nextRange() {
    remaining = limit;
  }

  @Override
  public boolean accept(byte[] key, Cursor cursor) {
    if (rules.format() == RawFormat.V1) {
      add(key, keyOnly ? EMPTY : cursor.value());
    } else {
      byte[] stored = cursor.value();
      if (rules.format().isLive(stored, nowSeconds)) {
        add(rules.clientKey(key), keyOnly ? EMPTY : rules.format().value(stored));
      } else if (!expired.isFull()) {
        expired.add(key);
      }
    }
    return remaining > 0;
  }

  /// Like [#accept], with the fields that a standby needs. The value of a transaction counts
  /// towards the limit, which bounds the work of a request.
  boolean acceptForReplication(RawPairScan scan) {
    if (scan.isRaw()) {
      byte[] stored = scan.value();
      var format = rules.format();
      if (format.isLive(stored, nowSeconds)) {
        add(
            KvPair.newBuilder().setCairnExpiry(format.expiry(stored)),
            rules.clientKey(scan.key()),
            keyOnly ? EMPTY : format.value(stored));
      }
    } else {
      add(KvPair.newBuilder().setCairnIsTxnValue(true), scan.key(), EMPTY);
    }
    return remaining > 0;
  }

  private void add(byte[] key, byte[] value) {
    add(KvPair.newBuilder(), key, value);
  }

  private void add(KvPair.Builder pair, byte[] key, byte[] value) {
    pair.setKey(WireBytes.wrap(key));
    bytes += (long) key.length + value.length;
    if (value.length > 0) {
      pair.setValue(WireBytes.wrap(value));
    }
    pairs.add(pair.build());
    remaining--;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  ExpiredPairRemover.Skipped expired() {
    return expired;
  }

  List<KvPair> pairs() {
    return pairs.list();
  }
}
