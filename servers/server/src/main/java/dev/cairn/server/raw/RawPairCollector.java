package dev.cairn.server.raw;

import dev.cairn.engine.Cursor;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.read.RawPairScan;
import dev.cairn.net.channel.WireBytes;
import dev.cairn.server.admission.MemoryPermit;
import java.util.ArrayList;
import java.util.List;
import kvproto.kvrpcpb.KvPair;
import org.jspecify.annotations.Nullable;

/// Collects the unexpired pairs of a raw scan, within a limit per range, a response size limit and
/// the memory quota. Clients take a short result to mean that the Region has no more pairs, so a
/// response that does not fit fails instead of being truncated. Not thread-safe.
final class RawPairCollector implements RawRangeScan.Sink {
  /// The maximum encoded size of a pair besides its key and value.
  static final long PAIR_OVERHEAD_BYTES = 64;

  /// The memory of a pair besides its key and value.
  static final int PAIR_MEMORY_BYTES = 192;

  private static final byte[] EMPTY = {};

  private final RawRules rules;
  private final long nowSeconds;
  private final int limit;
  private final MemoryPermit permit;
  private final boolean keyOnly;
  private final List<KvPair> pairs = new ArrayList<>();
  private final ExpiredPairRemover.Skipped expired;
  private int remaining;
  private long bytes;
  private @Nullable RegionError quotaError;

  RawPairCollector(RawRules rules, int limit, boolean keyOnly, MemoryPermit permit) {
    this.permit = permit;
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
  public boolean accept(Cursor cursor) {
    if (rules.format() == RawFormat.V1) {
      add(cursor.key(), keyOnly ? EMPTY : cursor.value());
    } else {
      byte[] stored = cursor.value();
      if (rules.format().isLive(stored, nowSeconds)) {
        add(rules.clientKey(cursor.key()), keyOnly ? EMPTY : rules.format().value(stored));
      } else if (!expired.isFull()) {
        expired.add(cursor.key());
      }
    }
    return hasRoom();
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
    return hasRoom();
  }

  private boolean hasRoom() {
    return remaining > 0 && !isTooLarge() && quotaError == null;
  }

  private void add(byte[] key, byte[] value) {
    add(KvPair.newBuilder(), key, value);
  }

  private void add(KvPair.Builder pair, byte[] key, byte[] value) {
    pair.setKey(WireBytes.wrap(key));
    bytes += (long) key.length + value.length + PAIR_OVERHEAD_BYTES;
    if (value.length > 0) {
      pair.setValue(WireBytes.wrap(value));
    }
    pairs.add(pair.build());
    remaining--;
    if (!permit.tryAdd((long) key.length + value.length + PAIR_MEMORY_BYTES)) {
      quotaError = permit.busyError();
    }
  }

  @Override
  public long bytes() {
    return bytes - pairs.size() * PAIR_OVERHEAD_BYTES;
  }

  private boolean isTooLarge() {
    return bytes > rules.responseBytesMax();
  }

  /// Returns why the pairs cannot be sent, or null.
  @Nullable RegionError regionError(long region) {
    return quotaError == null && isTooLarge()
        ? new RegionError.AnswerTooLarge(region, rules.responseBytesMax())
        : quotaError;
  }

  ExpiredPairRemover.Skipped expired() {
    return expired;
  }

  List<KvPair> pairs() {
    return pairs;
  }
}
