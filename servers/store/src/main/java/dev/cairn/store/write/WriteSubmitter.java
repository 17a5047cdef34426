package dev.cairn.store.write;

import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.command.WriteCodec;
import dev.cairn.store.flow.FlowControl;
import dev.cairn.store.flow.FollowerFlowControl;
import dev.cairn.store.flow.WritePacer;
import dev.cairn.store.message.WriteMessage;
import dev.cairn.store.message.WriteRequest;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.peer.ReadDelegate;
import org.jspecify.annotations.Nullable;

/// Applies flow control to a write, encodes it and queues it for the Region's leader. Thread-safe.

public final class WriteSubmitter {
  private final PeerServices services;
  private final FlowControl flow;
  private final FollowerFlowControl followerFlow;
  private final long backlogBytesMax;

  /// @param backlogBytesMax writes are rejected while more than this waits to be persisted or
  ///   applied
  public WriteSubmitter(
      PeerServices services,
      FlowControl flow,
      FollowerFlowControl followerFlow,
      long backlogBytesMax) {
    this.services = services;
    this.flow = flow;
    this.followerFlow = followerFlow;
    this.backlogBytesMax = backlogBytesMax;
  }

  /// Submits a write whose `context` matches `delegate`. A rejection calls back on this thread.
  public void submit(
      ReadDelegate delegate, RegionContext context, WriteCommand command, WriteListener callback) {
    var error = validate(delegate, context, command);
    if (error == null) {
      error = enqueue(delegate.region(), context, command, callback);
    }
    if (error != null) {
      callback.accept(new WriteOutcome.Refused(error));
    }
  }

  private @Nullable RegionError validate(
      ReadDelegate delegate, RegionContext context, WriteCommand command) {
    if (!delegate.role().isLeader()) {
      return new RegionError.NotLeader(context.region(), delegate.role().leader());
    }
    byte[] outside = WriteCodec.firstKeyOutside(command, delegate.region());
    if (outside != null) {
      return delegate.checkKey(outside);
    }
    var diskFull =
        services.disk().checkWrite(delegate.region(), allowedDiskUsage(context, command));
    if (diskFull != null) {
      return diskFull;
    }
    long backlog = services.multiRaft().backlogBytes();
    return backlog > backlogBytesMax
        ? new RegionError.ServerBusy(
            backlog + " bytes wait to be written or applied on this store",
            PeerServices.BUSY_BACKOFF_MILLIS)
        : flow.checkWrite();
  }

  /// Deletions are accepted on an almost full disk, since they free space.
  private static DiskUsage allowedDiskUsage(RegionContext context, WriteCommand command) {
    return command.addsData()
        ? context.diskAtMost()
        : context.diskAtMost().max(DiskUsage.ALMOST_FULL);
  }

  private @Nullable RegionError enqueue(
      Region region, RegionContext context, WriteCommand command, WriteListener callback) {
    byte[] encoded = WriteCodec.encode(command, region);
    long size = LogEntryCodec.writesSize(1, encoded.length);
    long limit = services.entryBytesMax();
    if (size > limit) {
      return new RegionError.EntryTooLarge(region.id(), size, limit);
    }
    var request =
        new WriteRequest(
            region.epoch().version(), context.readTerm(), encoded, context.stages(), callback);
    var write = new WriteMessage.Write(request);
    int bytes = encoded.length;
    Step post =
        WriteQueue.waitsForOthers(encoded)
            ? () -> services.submitPaced(region.id(), write)
            : () -> services.submit(region.id(), write);
    Step paced = () -> pace(flow.pacer(), FlowControl.TOO_FAST, bytes, post, callback);
    var busy =
        followerFlow.isPaced(region.id())
            ? pace(followerFlow.pacer(), FollowerFlowControl.TOO_FAST, bytes, paced, callback)
            : paced.run();
    if (busy == null) {
      services.disk().onWriteAccepted(bytes);
    }
    return busy;
  }

  /// Runs `next` when `pacer` allows it. The peer checks leadership and epoch again, so the delay
  /// cannot let an outdated write through.
  private static @Nullable RegionError pace(
      WritePacer pacer, RegionError tooFast, int bytes, Step next, WriteListener callback) {
    if (pacer.tryPass(bytes)) {
      return next.run();
    }
    Runnable later =
        () -> {
          var busy = next.run();
          if (busy != null) {
            callback.accept(new WriteOutcome.Refused(busy));
          }
        };
    return pacer.delay(bytes, later) ? null : tooFast;
  }

  private interface Step {
    /// Passes a write on. Returns why it is rejected, or null.
    @Nullable RegionError run();
  }
}
