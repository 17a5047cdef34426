package dev.cairn.server.feature.clients;

import com.google.protobuf.Message;
import dev.cairn.server.handler.Cost;
import dev.cairn.server.handler.Rpc;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import org.jspecify.annotations.Nullable;

/// This store's copy of the blocked clients. Thread-safe.
final class BlockedClients {
  private final AtomicLong reads = new AtomicLong();
  private volatile Set<String> names = Set.of();

  /// The number of the read that `names` is from. Guarded by `this`.
  private long applied;

  /// Completes when the result of `read`, or of a later one, is in force.
  CompletableFuture<?> refresh(Supplier<CompletableFuture<Set<String>>> read) {
    long number = reads.incrementAndGet();
    return read.get().thenAccept(found -> apply(number, found));
  }

  private synchronized void apply(long number, Set<String> found) {
    if (number > applied) {
      applied = number;
      names = Set.copyOf(found);
    }
  }

  boolean contains(String client) {
    return names.contains(client);
  }

  /// A blocked client may still end its transactions, but its locks expire without heartbeats.
  /// Diagnosis and administration pass too, since PD's GC may have the same name.
  @Nullable String refusal(String client, Rpc<?, ?, ?> rpc, Message request) {
    if (!contains(client) || (rpc.kind() != Rpc.Kind.READ && rpc.kind() != Rpc.Kind.WRITE)) {
      return null;
    }
    return rpc.weightOf(request) == Cost.Weight.SETTLES_LOCKS
            && !(request instanceof TxnHeartBeatRequest)
        ? null
        : "the request had no effect, because an administrator has blocked the client '%s'"
            .formatted(client);
  }
}
