package dev.cairn.server.recovery;

import com.google.protobuf.Message;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Reads;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Region;
import dev.cairn.net.access.BlockFile;
import dev.cairn.net.recovery.StoreSurvey;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import dev.cairn.store.region.StoreSafePoints;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.BooleanSupplier;
import kvproto.metapb.Store;
import org.jspecify.annotations.Nullable;

/// Takes the [StoreSurvey] of a store's data, which may be in use. Takes as long as a scan of the
/// `write` column family.
///
/// @param hasKeyspaces whether the data is in API V2
/// @param level the level that the data directory is marked with
public record Surveyor(
    Reads engine, RaftLog log, boolean hasKeyspaces, FormatLevel level, BlockFile.Contents blocks) {
  private static final Epoch INITIAL_EPOCH = new Epoch(1, 1);

  /// What only a serving store knows.
  ///
  /// @param timestamp an upper bound of the timestamps that PD may have issued by now
  public record Memory(Store registration, long timestamp, GcSafePoints safePoints) {}

  /// Surveys a store that does not serve.
  public StoreSurvey survey(String source) {
    return survey(source, null, () -> false);
  }

  /// Surveys a store; `memory` is null unless it serves.
  public StoreSurvey survey(String source, @Nullable Memory memory, BooleanSupplier isCancelled) {
    var ident =
        LocalStateStorage.ident(engine)
            .orElseThrow(() ->
                new CairnException(
                    ErrorCode.REQUEST_FAILED, source + " has never been part of a cluster"));
    var scan = new DataScan(hasKeyspaces, isCancelled);
    var regions = new ArrayList<String>();
    var formerRegions = new ArrayList<String>();
    var ranges = new ArrayList<KeyRange>();
    long highestId = ident.store();
    for (var state : LocalStateStorage.allPeers(engine)) {
      var region = state.region();
      highestId = Math.max(highestId, Math.max(state.peerId(), highestId(region)));
      if (state.isTombstone()) {
        if (state.merge() == null) {
          formerRegions.add(encode(RegionCodec.toProto(region)));
        }
      } else if (!isUnusedFirstRegion(state)) {
        regions.add(encode(RegionCodec.toProto(region)));
        ranges.add(region.range());
        scan.addTimestamp(region.flashback());
        // The log comes first: what is applied meanwhile is then found in the engine.
        scan.scanLog(log, region.id(), LocalStateStorage.applied(engine, region.id()).index());
      }
    }
    int unreadable = scanEngine(scan, ranges);
    if (memory != null) {
      scan.addTimestamp(memory.timestamp());
      scan.addSafePoints(memory.safePoints());
    }
    return new StoreSurvey(
        ident.cluster(),
        ident.store(),
        unreadable == 0 ? source : source + ", " + unreadable + " Regions in corrupt files",
        memory == null ? "" : encode(memory.registration()),
        highestId,
        scan.highestTimestamp(),
        scan.safePoints().clusterWide(),
        scan.safePoints().keyspaces(),
        scan.keyspaces(),
        level.number(),
        regions,
        formerRegions,
        blocks);
  }

  /// Returns how many ranges are in corrupt files. Their repair needs PD, so they must not hold up
  /// its recovery; the other replicas report for them.
  private int scanEngine(DataScan scan, List<KeyRange> ranges) {
    int unreadable = 0;
    for (var range : ranges) {
      scan.addRange(range);
      try {
        scan.scanEngine(engine, range);
      } catch (CorruptDataException _) {
        unreadable++;
      }
    }
    scan.addSafePoints(StoreSafePoints.read(engine));
    return unreadable;
  }

  /// A store that lost the race to bootstrap the cluster may still have the Region it prepared.
  private boolean isUnusedFirstRegion(LocalPeerState state) {
    return state.region().epoch().equals(INITIAL_EPOCH)
        && log.lastIndex(state.region().id()) == ApplyState.INITIAL.index();
  }

  private static long highestId(Region region) {
    long highest = region.id();
    for (var peer : region.peers()) {
      highest = Math.max(highest, Math.max(peer.id(), peer.store()));
    }
    return highest;
  }

  private static String encode(Message message) {
    return Base64.getEncoder().encodeToString(message.toByteArray());
  }
}
