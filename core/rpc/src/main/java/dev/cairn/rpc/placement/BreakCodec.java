package dev.cairn.rpc.placement;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.history.HistoryBreak;
import kvproto.cairnpb.BreakInfo;

/// Converts a [HistoryBreak] to and from its message. Their enum constants have the same names.
public final class BreakCodec {
  private BreakCodec() {}

  public static BreakInfo encode(HistoryBreak change) {
    return BreakInfo.newBuilder()
        .setId(change.id())
        .setCause(BreakInfo.Cause.valueOf(change.cause().name()))
        .setStartKey(ByteString.copyFrom(change.range().start().bytes()))
        .setEndKey(ByteString.copyFrom(change.range().end().bytes()))
        .setCommitTs(change.commitTs())
        .setEndTs(change.endTs())
        .setEnding(BreakInfo.Ending.valueOf(change.ending().name()))
        .setLoggedBy(change.loggedBy())
        .build();
  }

  /// Throws [IllegalArgumentException] for an unknown cause or a range that runs backwards.
  public static HistoryBreak decode(BreakInfo info) {
    return new HistoryBreak(
        info.getId(),
        HistoryBreak.Cause.valueOf(info.getCause().name()),
        new KeyRange(
            Key.of(info.getStartKey().toByteArray()), Key.of(info.getEndKey().toByteArray())),
        info.getCommitTs(),
        info.getEndTs(),
        HistoryBreak.Ending.valueOf(info.getEnding().name()),
        info.getLoggedBy());
  }
}
