package dev.cairn.store.split;

import dev.cairn.base.bytes.Redaction.UserText;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.multiraft.group.Group;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.config.StorageSettings;
import dev.cairn.store.heartbeat.RegionHeartbeatReporter;
import dev.cairn.store.lifecycle.LifecycleHandler;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.SplitMessage;
import dev.cairn.store.message.SplitOutcome;
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.pd.SplitRegionIds;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.write.WriteQueue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes a peer's splits from request to proposal, and acts on applied splits.
///
/// Thread: the peer's poller.

public final class SplitHandler {
  private static final Logger log = LoggerFactory.getLogger(SplitHandler.class);

  /// PD allocates ids for at most this many Regions at once.
  private static final int KEYS_MAX = 2048;

  private static final int REQUEST_KEYS_MAX = 8 * KEYS_MAX;
  private static final long BACKOFF_MILLIS = 500;

  private final LocalPeer peer;
  private final Group group;
  private final PeerServices services;
  private final SplitChecker checker;
  private final SplitPeerCreator creator;
  private final WriteQueue writes;
  private final RegionHeartbeatReporter heartbeat;
  private final LifecycleHandler lifecycle;
  private final SplitQueue pending;

  public SplitHandler(
      LocalPeer peer,
      SplitChecker checker,
      SplitPeerCreator creator,
      WriteQueue writes,
      RegionHeartbeatReporter heartbeat,
      LifecycleHandler lifecycle) {
    this.peer = peer;
    this.group = peer.group();
    this.services = peer.services();
    this.checker = checker;
    this.creator = creator;
    this.writes = writes;
    this.heartbeat = heartbeat;
    this.lifecycle = lifecycle;
    this.pending = new SplitQueue(group.id());
  }

  public void handle(SplitMessage message) {
    switch (message) {
      case SplitMessage.SizeChanged _ -> checker.invalidate();
      case SplitMessage.Checked result -> onChecked(result);
      case SplitMessage.CheckFailed _ -> checker.onFailed();
      case SplitMessage.Request request -> onRequest(request);
      case SplitMessage.IdsAllocated(var request, var ids) -> onIdsAllocated(request, ids);
      case SplitMessage.Written(var split) ->
          creator.startLogs(group, split.created(), () -> peer.send(split));
      case SplitMessage.Applied applied -> onApplied(applied);
      case SplitMessage.Initialize(var region, var campaign) ->
          creator.replaceUninitialized(peer, region, campaign);
    }
  }

  /// Starts the split that PD requests. PD repeats its command until it sees the result.
  public void onPdCommand(RegionScheduleCommand.Split command) {
    if (!pending.isEmpty()) {
      return;
    }
    long version = command.epoch().version();
    if (!command.keys().isEmpty()) {
      onRequest(new SplitMessage.Request(version, command.keys(), this::onPdSplitFinished));
    } else if (version == peer.region().epoch().version()) {
      checker.checkForHalves();
    }
  }

  private void onPdSplitFinished(SplitOutcome outcome) {
    if (outcome instanceof SplitOutcome.Refused(var error)) {
      logFailure("region split requested by PD failed", error.message());
    }
  }

  private void onChecked(SplitMessage.Checked result) {
    if (result.version() != peer.region().epoch().version()) {
      checker.onFailed();
      return;
    }
    heartbeat.onSizeChecked(result.size(), result.bucketKeys());
    checker.onChecked();
    if (!result.splitKeys().isEmpty()) {
      log.atInfo()
          .addKeyValue("region", group.id())
          .addKeyValue("bytes", result.size().bytes())
          .addKeyValue("keys", result.size().keys())
          .addKeyValue("split_keys", result.splitKeys().size())
          .log("size-based split triggered");
      onRequest(
          new SplitMessage.Request(
              result.version(), result.splitKeys(), this::onSizeSplitFinished));
    }
  }

  private void onSizeSplitFinished(SplitOutcome outcome) {
    if (outcome instanceof SplitOutcome.Refused(var error)) {
      checker.onFailed();
      logFailure("size-based split failed; the next split check retries it", error.message());
    }
  }

  private void onRequest(SplitMessage.Request request) {
    var error = peer.checkProposal(request.version());
    if (error != null) {
      SplitQueue.reject(request.callback(), error);
      return;
    }
    var region = peer.region();
    var keys = SplitCommand.usableKeys(request.keys(), region.range());
    var invalid =
        keys.size() > REQUEST_KEYS_MAX
            ? "a region is split at up to %d keys at once".formatted(REQUEST_KEYS_MAX)
            : SplitCommand.validateKeys(keys, region, hasEncodedKeys());
    if (invalid != null) {
      SplitQueue.reject(request.callback(), new RegionError.BadSplit(invalid));
      return;
    }
    new SplitBatches(KEYS_MAX, services.raftstore().rightDeriveWhenSplit(), this::askForIds)
        .run(new SplitMessage.Request(request.version(), keys, request.callback()));
  }

  private void askForIds(SplitMessage.Request request) {
    var error = peer.checkProposal(request.version());
    if (error != null) {
      SplitQueue.reject(request.callback(), error);
      return;
    }
    var region = peer.region();
    pending.awaitIds(request.callback());
    services
        .pd()
        .askSplit(
            region,
            request.keys().size(),
            ids -> {
              var allocated = new SplitMessage.IdsAllocated(request, ids);
              services.preAdminHook().prepare(region.id(), () -> peer.send(allocated));
            });
  }

  private void onIdsAllocated(SplitMessage.Request request, List<SplitRegionIds> ids) {
    if (!pending.onIdsAllocated(request.callback())) {
      return;
    }
    var error = peer.checkProposal(request.version());
    if (error == null) {
      writes.propose();
      error = propose(request, ids);
    }
    if (error != null) {
      SplitQueue.reject(request.callback(), error);
    }
  }

  /// Returns why the split was not passed to Raft, or null.
  private @Nullable RegionError propose(SplitMessage.Request request, List<SplitRegionIds> ids) {
    if (ids.size() != request.keys().size()) {
      return new RegionError.ServerBusy(
          "PD did not allocate ids for the new regions", BACKOFF_MILLIS);
    }
    var parts = new ArrayList<SplitCommand.Part>();
    for (int i = 0; i < ids.size(); i++) {
      parts.add(
          new SplitCommand.Part(request.keys().get(i), ids.get(i).region(), ids.get(i).peers()));
    }
    var region = peer.region();
    var split =
        new SplitCommand(region.epoch(), services.raftstore().rightDeriveWhenSplit(), parts);
    byte[] entry = LogEntryCodec.split(split.encode());
    long limit = services.entryBytesMax();
    if (entry.length > limit) {
      return new RegionError.EntryTooLarge(region.id(), entry.length, limit);
    }
    var invalid = split.validate(region);
    if (invalid != null) {
      logFailure("region split failed", invalid);
      return new RegionError.ServerBusy(invalid, BACKOFF_MILLIS);
    }
    pending.propose(group, entry, request.callback());
    return null;
  }

  /// Publishes the smaller range. Only then do the new peers start and the followers learn of the
  /// commit, so no leader is elected for keys that this peer's lease still covers.
  private void onApplied(SplitMessage.Applied applied) {
    for (var part : applied.regions()) {
      if (part.id() == group.id()) {
        peer.setRegion(part);
      }
    }
    peer.invalidateReads();
    checker.invalidate();
    heartbeat.invalidateSize();
    log.atInfo()
        .addKeyValue("region", group.id())
        .addKeyValue("parts", applied.regions())
        .log("region split applied");
    boolean isLeader = group.isLeader() && !peer.isStopped();
    applied.created().forEach(services.regions()::claim);
    if (peer.isStopped()) {
      services.regions().claim(peer.region());
    } else {
      peer.publish();
    }
    applied.created().forEach(region -> creator.create(region, isLeader));
    peer.resumeApply(applied.index());
    if (isLeader) {
      group.broadcastCommit();
      services.pd().reportSplit(applied.regions());
      heartbeat.send();
    }
    pending.complete(applied.index(), applied.term(), new SplitOutcome.Done(applied.regions()));
    lifecycle.onApplyProgress();
  }

  public void onRejected(ApplyResult.SplitRejected result) {
    var error = new RegionError.EpochNotMatch(List.of(peer.region()));
    pending.complete(result.index(), result.term(), new SplitOutcome.Refused(error));
  }

  /// Fails all pending splits, whose results this peer will not deliver.
  public void failPending(RegionError error) {
    pending.failAll(error);
  }

  private void logFailure(String message, String reason) {
    log.atInfo()
        .addKeyValue("region", group.id())
        .addKeyValue("reason", new UserText(reason))
        .log(message);
  }

  private boolean hasEncodedKeys() {
    return services.settings().get(StorageSettings.class).rawFormat() == RawFormat.V2;
  }
}
