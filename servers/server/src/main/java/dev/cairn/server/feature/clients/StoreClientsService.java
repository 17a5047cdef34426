package dev.cairn.server.feature.clients;

import dev.cairn.base.env.Loop;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.server.extension.StoreContext;
import dev.cairn.server.grpc.CallerNames;
import dev.cairn.server.grpc.UnaryCalls;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.UncheckedIOException;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import kvproto.cairnpb.PrepareAbortRequest;
import kvproto.cairnpb.PrepareAbortResponse;
import kvproto.cairnpb.StoreClientsGrpc;
import kvproto.cairnpb.SyncBlocksRequest;
import kvproto.cairnpb.SyncBlocksResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements `cairnpb.StoreClients`. Thread-safe.
final class StoreClientsService extends StoreClientsGrpc.StoreClientsImplBase {
  private static final Logger log = LoggerFactory.getLogger(StoreClientsService.class);

  private final StoreContext context;
  private final AbortedTransactions aborted;
  private final BlockFollower blocks;
  private final Predicate<String> isActive;
  private volatile @Nullable Started started;

  /// What exists once the store has started.
  ///
  /// @param loop may block
  record Started(LeaderLocks locks, PdClient pd, Loop loop) {}

  StoreClientsService(
      StoreContext context,
      AbortedTransactions aborted,
      BlockFollower blocks,
      Predicate<String> isActive) {
    this.context = context;
    this.aborted = aborted;
    this.blocks = blocks;
    this.isActive = isActive;
  }

  void attach(Started parts) {
    started = parts;
  }

  @Override
  public void prepareAbort(PrepareAbortRequest request, StreamObserver<PrepareAbortResponse> out) {
    var parts = accept(request.getClusterId(), out);
    if (parts == null) {
      return;
    }
    auditor().accept("request abort of transaction", Long.toUnsignedString(request.getStartTs()));
    aborted.add(request.getStartTs());
    parts.loop.execute(() -> {
      try {
        UnaryCalls.respond(
            out,
            PrepareAbortResponse.newBuilder()
                .addAllLocks(parts.locks.find(request.getStartTs()))
                .setIsApiV2(context.format() == RawFormat.V2)
                .build());
      } catch (CorruptDataException e) {
        UnaryCalls.fail(out, Status.UNAVAILABLE, "cannot read the locks: " + e.getMessage());
      }
    });
  }

  @Override
  public void syncBlocks(SyncBlocksRequest request, StreamObserver<SyncBlocksResponse> out) {
    var parts = accept(request.getClusterId(), out);
    if (parts == null) {
      return;
    }
    var auditor = auditor();
    var client = request.getClient();
    var _ =
        blocks
            .refresh(parts.pd, parts.loop)
            .whenComplete((_, failure) -> {
              if (failure != null) {
                var reason =
                    failure.getCause() instanceof UncheckedIOException unsaved
                        ? "it " + unsaved.getMessage() + ": " + unsaved.getCause()
                        : "it cannot read the blocks from PD";
                UnaryCalls.fail(out, Status.UNAVAILABLE, reason);
                return;
              }
              var current = blocks.current();
              boolean isBlocked = current.clients().contains(client);
              if (!request.hasKeyspaceId()) {
                auditor.accept(isBlocked ? "block client" : "unblock client", client);
              }
              UnaryCalls.respond(
                  out,
                  SyncBlocksResponse.newBuilder()
                      .setIsBlocked(isBlocked)
                      .setIsActive(isActive.test(client))
                      .setIsKeyspaceRefused(
                          current.keyspaces().containsKey(request.getKeyspaceId()))
                      .build());
            });
  }

  /// Null if the call has been refused.
  private @Nullable Started accept(long clusterId, StreamObserver<?> out) {
    // With a cancel handler set, responding to a disconnected client does not throw.
    ((ServerCallStreamObserver<?>) out).setOnCancelHandler(() -> {});
    var parts = started;
    if (clusterId != context.clusterId()) {
      UnaryCalls.fail(
          out, Status.INVALID_ARGUMENT, "the store at this address is of another cluster");
      return null;
    }
    if (parts == null) {
      UnaryCalls.fail(out, Status.UNAVAILABLE, "it is starting");
    }
    return parts;
  }

  /// Records an action and its subject for the current call's client, in the store's log if it has
  /// no audit log.
  private BiConsumer<String, String> auditor() {
    var access = context.access();
    var caller = CallerNames.caller();
    var client = CallerNames.client();
    return access != null
        ? (action, subject) -> access.audit(caller, action + " " + subject, "OK")
        : (action, subject) ->
            log.atInfo().addKeyValue("subject", subject).addKeyValue("by", client).log(action);
  }
}
