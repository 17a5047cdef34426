package dev.cairn.server.pd;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.command.ChangePeers;
import dev.cairn.store.pd.PdGateway;
import dev.cairn.store.pd.PeerReport;
import dev.cairn.store.pd.RegionBuckets;
import dev.cairn.store.pd.RegionReport;
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.pd.SplitRegionIds;
import dev.cairn.store.pd.StoreReport;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Takes PD's place for a scratch store of the warm-up, so that the cluster never learns of it. Its
/// only decision is to promote the learners of the one Region. Thread-safe.
public final class ScratchPlacement implements PdGateway {
  private final FormatLevel level;
  private volatile PdGateway.@Nullable CommandListener listener;

  public ScratchPlacement(FormatLevel level) {
    this.level = level;
  }

  @Override
  public void regionHeartbeat(RegionReport report) {
    var region = report.region();
    var store = listener;
    for (var peer : region.peers()) {
      if (store != null && peer.role() == Peer.Role.LEARNER) {
        var promotion =
            new ChangePeers.PeerChange(ChangePeers.Kind.ADD_VOTER, peer.id(), peer.store());
        store.onCommand(
            new RegionScheduleCommand.ConfChange(region.id(), region.epoch(), List.of(promotion)));
      }
    }
  }

  @Override
  public void setCommandListener(PdGateway.CommandListener store) {
    listener = store;
  }

  @Override
  public FormatLevel formatLevel() {
    return level;
  }

  // The interface allows reports and questions with a callback to be lost.

  @Override
  public void storeHeartbeat(StoreReport report) {}

  @Override
  public void storeHeartbeat(StoreReport report, List<PeerReport> peers) {}

  @Override
  public void reportBuckets(RegionBuckets buckets) {}

  @Override
  public void reportSplit(List<Region> regions) {}

  @Override
  public void getRegionAsync(long id, Consumer<Optional<Region>> callback) {}

  @Override
  public void askSplit(Region region, int count, Consumer<List<SplitRegionIds>> callback) {}

  @Override
  public Optional<Region> region(long id) {
    throw noPd();
  }

  @Override
  public long clusterId() {
    throw noPd();
  }

  @Override
  public long allocateId() {
    throw noPd();
  }

  @Override
  public boolean isBootstrapped() {
    throw noPd();
  }

  @Override
  public boolean bootstrap(long store, Region first) {
    throw noPd();
  }

  private static CairnException noPd() {
    return new CairnException(ErrorCode.PD_UNREACHABLE, "a scratch store has no PD");
  }
}
