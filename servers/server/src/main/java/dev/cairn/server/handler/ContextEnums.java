package dev.cairn.server.handler;

import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.DiskFullOpt;
import kvproto.kvrpcpb.IsolationLevel;
import org.jspecify.annotations.Nullable;

/// Refuses unknown values of the enums in a `Context` that change the meaning of a request.
public final class ContextEnums {
  private ContextEnums() {}

  /// Returns an error message, or null if the values are known.
  public static @Nullable String check(Context context) {
    if (context.getIsolationLevel() == IsolationLevel.UNRECOGNIZED) {
      return "unknown isolation_level " + context.getIsolationLevelValue();
    }
    return context.getDiskFullOpt() == DiskFullOpt.UNRECOGNIZED
        ? "unknown disk_full_opt " + context.getDiskFullOptValue()
        : null;
  }
}
