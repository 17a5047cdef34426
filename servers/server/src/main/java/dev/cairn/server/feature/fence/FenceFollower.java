package dev.cairn.server.feature.fence;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Periodic;
import dev.cairn.rpc.placement.PdCall;
import dev.cairn.rpc.placement.PdClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import kvproto.cairnpb.FenceHeartbeatRequest;
import kvproto.cairnpb.FenceHeartbeatResponse;
import kvproto.cairnpb.FenceSet;
import kvproto.cairnpb.FencesGrpc;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a store's fences at the highest revision that it or PD has. While PD cannot be reached,
/// the last ones stay in force. Thread-safe.
final class FenceFollower {
  private static final Logger log = LoggerFactory.getLogger(FenceFollower.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final long store;
  private final PdClient pd;
  private final FenceGuard guard;
  private final FenceFile file;
  private final Loop loop;

  /// Changed only on the loop.
  private volatile FenceSet known;

  FenceFollower(long store, PdClient pd, FenceGuard guard, FenceFile file, Loop loop) {
    this.store = store;
    this.pd = pd;
    this.guard = guard;
    this.file = file;
    this.loop = loop;
    this.known = file.read();
  }

  long store() {
    return store;
  }

  /// Blocks until the first call to PD has ended, and then runs until the loop is closed. If that
  /// call fails, writes get a retryable error until a later one succeeds.
  void start() {
    var _ = PdClient.await(Periodic.poll(loop, INTERVAL, this::refresh));
    guard.enforceForReads(known);
  }

  /// Asks PD. Completes when its answer is in force and saved.
  CompletableFuture<?> refresh() {
    var sent = known;
    var request =
        FenceHeartbeatRequest.newBuilder().setStoreId(store).setRevision(sent.getRevision());
    return ask(request.build())
        .thenCompose(response ->
            response.hasFences() && response.getFences().getRevision() < sent.getRevision()
                ? ask(request.setCopy(sent).build())
                : CompletableFuture.completedFuture(response))
        .thenAcceptAsync(response -> apply(response.getFences()), loop::execute);
  }

  private CompletableFuture<FenceHeartbeatResponse> ask(FenceHeartbeatRequest request) {
    return pd.call(
        new PdCall<>(
            FencesGrpc.getFenceHeartbeatMethod(),
            header -> request.toBuilder().setHeader(header).build(),
            FenceHeartbeatResponse::getHeader));
  }

  private void apply(FenceSet received) {
    if (received.getRevision() <= known.getRevision()) {
      guard.enforce(known);
      return;
    }
    known = received;
    guard.enforce(received);
    file.write(received);
    log.atInfo().addKeyValue("fences", received.getFencesCount()).log("write fences changed");
  }
}
