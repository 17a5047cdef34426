package dev.cairn.server.raw;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteOutcome;
import org.jspecify.annotations.Nullable;

/// How a raw write has ended.
///
/// @param rejection why the write is invalid; if set, nothing was written and `outcome` has no
///   meaning
/// @param resumeAfter the last key that an unfinished range deletion has covered
public record RawWriteResult(
    WriteOutcome outcome, @Nullable String rejection, @Nullable Key resumeAfter) {
  public static RawWriteResult of(WriteOutcome outcome) {
    return new RawWriteResult(outcome, null, null);
  }

  static RawWriteResult refused(RegionError error) {
    return of(new WriteOutcome.Refused(error));
  }

  static RawWriteResult rejected(String reason) {
    return new RawWriteResult(WriteOutcome.Applied.INSTANCE, reason, null);
  }

  @Nullable RegionError regionError() {
    return outcome instanceof WriteOutcome.Refused(var error) ? error : null;
  }
}
