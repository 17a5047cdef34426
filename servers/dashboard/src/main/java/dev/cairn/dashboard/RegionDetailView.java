package dev.cairn.dashboard;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.api.grpc.PeerLogReader;
import dev.cairn.pd.api.grpc.PeerLogReader.Position;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// One Region, with the log position of each peer as its store reports it now.
record RegionDetailView(PlacementDriver driver, RegionCensusCache censusCache, PeerLogReader logs)
    implements DashboardView {
  private static final Duration WAIT_MAX = Duration.ofMillis(400);

  record Detail(RegionJson region, Lag lag) {}

  /// @param error names the stores that gave no position, and why
  record Lag(@Nullable String error, List<PeerLag> peers) {}

  /// The numbers are null if unknown.
  ///
  /// @param lastIndex the last entry in the peer's log
  /// @param entriesBehind the entries that the leader has committed and the peer has not applied
  record PeerLag(
      String id,
      String store,
      @Nullable Long lastIndex,
      @Nullable Long appliedIndex,
      @Nullable Long entriesBehind) {}

  @Override
  public Detail answer(ViewRequest request) {
    long id = request.id("id");
    var info = driver.region(id);
    if (info == null) {
      throw new NoSuchElementException("there is no Region " + Long.toUnsignedString(id));
    }
    var diagnosis = censusCache.diagnosis();
    var reads = new LinkedHashMap<Peer, CompletableFuture<Position>>();
    info.region().peers().forEach(peer -> reads.put(peer, read(peer, id, diagnosis)));
    BoundedWait.forAll(reads.values(), WAIT_MAX);
    return new Detail(
        new RegionJson.Converter(driver, diagnosis, request).convert(info, false),
        lag(reads, diagnosis.liveLeader(info)));
  }

  private CompletableFuture<Position> read(Peer peer, long region, RegionDiagnosis diagnosis) {
    var store = driver.store(peer.store());
    return store == null || !diagnosis.liveStores().contains(peer.store())
        ? CompletableFuture.failedFuture(new IOException("it sends no heartbeats"))
        : logs.read(store.meta().address(), region);
  }

  private Lag lag(Map<Peer, CompletableFuture<Position>> reads, @Nullable Peer leader) {
    var positions = new HashMap<Long, Position>();
    var errors = new ArrayList<String>();
    reads.forEach((peer, read) -> {
      var store = "store " + driver.storeTitle(peer.store()) + ": ";
      switch (read.state()) {
        case SUCCESS -> positions.put(peer.id(), read.resultNow());
        case FAILED ->
            errors.add(store + Wording.plain(String.valueOf(read.exceptionNow().getMessage())));
        case RUNNING, CANCELLED -> errors.add(store + "it did not respond in time");
      }
    });
    var ofLeader = leader == null ? null : positions.get(leader.id());
    return new Lag(
        errors.isEmpty() ? null : String.join("; ", errors),
        reads.keySet().stream()
            .map(peer -> peerLag(peer, positions.get(peer.id()), ofLeader))
            .toList());
  }

  /// The positions are read at slightly different times, so a peer can appear to be ahead.
  private static PeerLag peerLag(Peer peer, @Nullable Position own, @Nullable Position ofLeader) {
    return new PeerLag(
        Long.toUnsignedString(peer.id()),
        Long.toUnsignedString(peer.store()),
        own == null ? null : own.lastIndex(),
        own == null ? null : own.appliedIndex(),
        own == null || ofLeader == null
            ? null
            : Math.max(0, ofLeader.commitIndex() - own.appliedIndex()));
  }
}
