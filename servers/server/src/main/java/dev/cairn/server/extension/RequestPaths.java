package dev.cairn.server.extension;

import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.server.handler.ClientObserver;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RequestLimiter;
import dev.cairn.server.handler.WriteGuard;
import dev.cairn.server.raw.RawWriteGate;
import dev.cairn.server.region.RangeDestroyer;

/// The points at which an extension can act on the requests of the store. To add a step, it wraps
/// one of them.
///
/// @param reads runs reads; its [#kv] also takes all writes except those of transactions and GC
/// @param destroyer serves UnsafeDestroyRange
/// @param rawWrites comes before [#kv] for raw writes
/// @param limiter comes before every handler of the RPC table
/// @param guard comes before every request that starts a change of user data
/// @param observer comes before the limiter, and sees every response
public record RequestPaths(
    ReadExecutor reads,
    RangeDestroyer destroyer,
    RawWriteGate rawWrites,
    RequestLimiter limiter,
    WriteGuard guard,
    ClientObserver observer) {
  /// The paths of a store without extensions.
  public RequestPaths(ReadExecutor reads, RangeDestroyer destroyer) {
    this(
        reads,
        destroyer,
        RawWriteGate.OPEN,
        RequestLimiter.NONE,
        WriteGuard.OPEN,
        ClientObserver.NONE);
  }

  public ReplicatedKv kv() {
    return reads.kv();
  }

  public RequestPaths withKv(ReplicatedKv kv, RangeDestroyer other) {
    return new RequestPaths(reads.withKv(kv), other, rawWrites, limiter, guard, observer);
  }

  public RequestPaths withRawWrites(RawWriteGate other) {
    return new RequestPaths(reads, destroyer, other, limiter, guard, observer);
  }

  public RequestPaths withLimiter(RequestLimiter other) {
    return new RequestPaths(reads, destroyer, rawWrites, other, guard, observer);
  }

  public RequestPaths withGuard(WriteGuard other) {
    return new RequestPaths(reads, destroyer, rawWrites, limiter, other, observer);
  }

  public RequestPaths withObserver(ClientObserver other) {
    return new RequestPaths(reads, destroyer, rawWrites, limiter, guard, other);
  }
}
