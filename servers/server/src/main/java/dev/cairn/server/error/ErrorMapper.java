package dev.cairn.server.error;

import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.RegionError;
import kvproto.errorpb.DataIsNotReady;
import kvproto.errorpb.DiskFull;
import kvproto.errorpb.EpochNotMatch;
import kvproto.errorpb.Error;
import kvproto.errorpb.FlashbackInProgress;
import kvproto.errorpb.FlashbackNotPrepared;
import kvproto.errorpb.KeyNotInRegion;
import kvproto.errorpb.MismatchPeerId;
import kvproto.errorpb.NotLeader;
import kvproto.errorpb.ProposalInMergingMode;
import kvproto.errorpb.RaftEntryTooLarge;
import kvproto.errorpb.ReadIndexNotReady;
import kvproto.errorpb.RegionNotFound;
import kvproto.errorpb.RegionNotInitialized;
import kvproto.errorpb.ServerIsBusy;
import kvproto.errorpb.StaleCommand;
import kvproto.errorpb.StoreNotMatch;
import kvproto.errorpb.UndeterminedResult;

/// Converts Region errors to `errorpb`. The message is always set, because clients match words in
/// it.
public final class ErrorMapper {

  private ErrorMapper() {}

  public static Error regionError(RegionError error) {
    var message = Error.newBuilder().setMessage(error.message());
    switch (error) {
      case RegionError.StoreNotMatch(var requested, var actual) ->
          message.setStoreNotMatch(
              StoreNotMatch.newBuilder().setRequestStoreId(requested).setActualStoreId(actual));
      case RegionError.RegionNotFound(var region) ->
          message.setRegionNotFound(RegionNotFound.newBuilder().setRegionId(region));
      case RegionError.PeerNotMatch(_, var requested, var actual) ->
          message.setMismatchPeerId(
              MismatchPeerId.newBuilder().setRequestPeerId(requested).setStorePeerId(actual));
      case RegionError.NotLeader notLeader -> message.setNotLeader(notLeader(notLeader));
      // On NotLeader without a hint, clients back off, ask PD and try the other peers. That is
      // right here, because this store may be the one that is partitioned.
      case RegionError.NoQuorum(var region, _) ->
          message.setNotLeader(NotLeader.newBuilder().setRegionId(region).setCairnNoQuorum(true));
      case RegionError.NotInitialized(var region) ->
          message.setRegionNotInitialized(RegionNotInitialized.newBuilder().setRegionId(region));
      case RegionError.StaleCommand() -> message.setStaleCommand(StaleCommand.getDefaultInstance());
      case RegionError.EpochNotMatch mismatch -> message.setEpochNotMatch(epochNotMatch(mismatch));
      case RegionError.KeyNotInRegion outside -> message.setKeyNotInRegion(keyNotInRegion(outside));
      case RegionError.BadSplit _, RegionError.ProposalDropped _ -> {
        // errorpb has no field for these, so only the message is set.
      }
      case RegionError.EntryTooLarge(var region, var size, _) ->
          message.setRaftEntryTooLarge(
              RaftEntryTooLarge.newBuilder().setRegionId(region).setEntrySize(size));
      // Clients do not retry these errors, and a retry would not help.
      case RegionError.ResponseTooLarge(var region, var limit) ->
          message.setRaftEntryTooLarge(
              RaftEntryTooLarge.newBuilder().setRegionId(region).setEntrySize(limit));
      case RegionError.RequestTooLarge(var region, var limit) ->
          message.setRaftEntryTooLarge(
              RaftEntryTooLarge.newBuilder().setRegionId(region).setEntrySize(limit));
      case RegionError.OpenReverseScan _ ->
          message.setRaftEntryTooLarge(RaftEntryTooLarge.getDefaultInstance());
      case RegionError.ServerBusy(var reason, var backoffMillis, var waitMillis) ->
          message.setServerIsBusy(
              ServerIsBusy.newBuilder()
                  .setReason(reason)
                  .setBackoffMs(backoffMillis)
                  .setEstimatedWaitMs((int) Math.min(waitMillis, Integer.MAX_VALUE)));
      case RegionError.DiskFull(var stores, var reason) ->
          message.setDiskFull(DiskFull.newBuilder().addAllStoreId(stores).setReason(reason));
      case RegionError.ReadIndexNotReady(var region, var reason) ->
          message.setReadIndexNotReady(
              ReadIndexNotReady.newBuilder().setRegionId(region).setReason(reason));
      case RegionError.ReadHeld(var region, _) ->
          message.setReadIndexNotReady(
              ReadIndexNotReady.newBuilder().setRegionId(region).setReason(error.message()));
      case RegionError.DataNotReady(var region, var peer, var safeTs) ->
          message.setDataIsNotReady(
              DataIsNotReady.newBuilder().setRegionId(region).setPeerId(peer).setSafeTs(safeTs));
      case RegionError.FlashbackInProgress(var region, var startTs) ->
          message.setFlashbackInProgress(
              FlashbackInProgress.newBuilder().setRegionId(region).setFlashbackStartTs(startTs));
      case RegionError.FlashbackNotPrepared(var region) ->
          message.setFlashbackNotPrepared(FlashbackNotPrepared.newBuilder().setRegionId(region));
      case RegionError.Merging(var region, _) ->
          message.setProposalInMergingMode(ProposalInMergingMode.newBuilder().setRegionId(region));
      case RegionError.Undetermined(var reason) ->
          message.setUndeterminedResult(UndeterminedResult.newBuilder().setMessage(reason));
    }
    return message.build();
  }

  /// The error for a request whose deadline passed before it started. It had no effect.
  public static Error deadlineExceeded() {
    return regionError(RegionError.ServerBusy.DEADLINE_EXCEEDED).toBuilder()
        .setMessage("Deadline is exceeded")
        .build();
  }

  private static NotLeader notLeader(RegionError.NotLeader error) {
    var message = NotLeader.newBuilder().setRegionId(error.region());
    var leader = error.leader();
    if (leader != null) {
      message.setLeader(RegionCodec.toProto(leader));
    }
    return message.build();
  }

  private static EpochNotMatch epochNotMatch(RegionError.EpochNotMatch error) {
    var message = EpochNotMatch.newBuilder();
    for (var region : error.current()) {
      message.addCurrentRegions(RegionCodec.toProto(region));
    }
    return message.build();
  }

  private static KeyNotInRegion keyNotInRegion(RegionError.KeyNotInRegion error) {
    var range = error.region().range();
    return KeyNotInRegion.newBuilder()
        .setKey(UnsafeByteOperations.unsafeWrap(error.key().bytes()))
        .setRegionId(error.region().id())
        .setStartKey(UnsafeByteOperations.unsafeWrap(range.start().bytes()))
        .setEndKey(UnsafeByteOperations.unsafeWrap(range.end().bytes()))
        .build();
  }
}
