package dev.cairn.server.raw;

import dev.cairn.engine.Cursor;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.server.admission.Hold;
import dev.cairn.server.operation.WireBytes;
import java.util.ArrayList;
import java.util.List;
import kvproto.kvrpcpb.KvPair;
import org.jspecify.annotations.Nullable;

/// Collects the unexpired pairs of a raw scan, within a limit per range, a response size limit and
/// the memory quota. Clients take a short result to mean that the Region has no more pairs, so a
/// response that does not fit fails instead of being truncated. Not thread-safe.
final class PairSink implements RangeScan.Sink {
  /// The maximum encoded size of a pair besides its key and value.
  static final long PAIR_OVERHEAD_BYTES = 64;

  /// The memory of a pair besides its key and value.
  static final int PAIR_MEMORY_BYTES = 192;

  private static final byte[] NOTHING = {};

  private final RawRules rules;
  private final long nowSeconds;
  private final int limit;
  private final Hold hold;
  private final boolean keyOnly;
  private final List<KvPair> pairs = new ArrayList<>();
  private int left;
  private long bytes;
  private @Nullable RegionError refusal;

  PairSink(RawRules rules, int limit, boolean keyOnly, Hold hold) {
    this.hold = hold;
    this.rules = rules;
    this.nowSeconds = rules.nowSeconds();
    this.limit = limit;
    this.keyOnly = keyOnly;
    this.left = limit;
  }

  /// Resets the limit for the next range.
  void nextRange() {
    left = limit;
  }

  @Override
  public boolean take(Cursor cursor) {
    if (rules.format() == RawFormat.V1) {
      add(cursor.key(), keyOnly ? NOTHING : cursor.value());
    } else {
      byte[] stored = cursor.value();
      if (rules.format().isLive(stored, nowSeconds)) {
        add(rules.clientKey(cursor.key()), keyOnly ? NOTHING : rules.format().value(stored));
      }
    }
    return left > 0 && !isOverfull() && refusal == null;
  }

  private void add(byte[] key, byte[] value) {
    var pair = KvPair.newBuilder().setKey(WireBytes.wrap(key));
    bytes += (long) key.length + value.length + PAIR_OVERHEAD_BYTES;
    if (value.length > 0) {
      pair.setValue(WireBytes.wrap(value));
    }
    pairs.add(pair.build());
    left--;
    if (!hold.tryAdd((long) key.length + value.length + PAIR_MEMORY_BYTES)) {
      refusal = hold.busy();
    }
  }

  @Override
  public long bytes() {
    return bytes - pairs.size() * PAIR_OVERHEAD_BYTES;
  }

  private boolean isOverfull() {
    return bytes > rules.answerBytesMax();
  }

  /// Returns why the pairs cannot be sent, or null.
  @Nullable RegionError refusal(long region) {
    return refusal == null && isOverfull()
        ? new RegionError.AnswerTooLarge(region, rules.answerBytesMax())
        : refusal;
  }

  List<KvPair> pairs() {
    return pairs;
  }
}
