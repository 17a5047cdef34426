package dev.cairn.functions.run;

import dev.cairn.engine.replicated.RegionError;
import kvproto.cairnpb.FunctionResult;

/// How a call ended.
public sealed interface CallOutcome {
  /// Its writes are applied.
  record Returned(FunctionResult result) implements CallOutcome {}

  /// It has written nothing.
  record Failed(String reason, FunctionResult costs) implements CallOutcome {}

  /// The error says whether it may have been applied.
  record Refused(RegionError error) implements CallOutcome {}
}
