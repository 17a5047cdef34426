package dev.cairn.functions;

import com.google.protobuf.ByteString;

/// A function that runs in a store. Thread-safe. A call may run several times before one run is
/// committed, so it must have no effects outside of its context.
@FunctionalInterface
public interface StoreFunction {
  /// Returns the result. Throws [FunctionException] to fail the call and discard its writes.
  ByteString run(CallContext context);
}
