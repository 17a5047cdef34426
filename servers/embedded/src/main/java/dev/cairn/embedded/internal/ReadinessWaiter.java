package dev.cairn.embedded.internal;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Interrupts;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.placement.PdClient;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kvproto.metapb.PeerRole;
import kvproto.pdpb.Region;

/// Waits until a cluster is ready: all stores are registered with PD, and its Regions have a leader
/// and all their replicas.
public final class ReadinessWaiter {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(25);
  private static final Duration REPORT_DELAY = Duration.ofSeconds(2);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /// What to wait for.
  ///
  /// @param name what error messages call the cluster
  /// @param allRegions whether every Region counts, or only the first
  public record Goal(String name, int stores, int replicas, boolean allRegions) {}

  private final PdClient pd;
  private final Goal goal;
  private final CompletableFuture<Throwable> failure;

  /// `failure` completes if a server fails during the wait.
  public ReadinessWaiter(PdClient pd, Goal goal, CompletableFuture<Throwable> failure) {
    this.pd = pd;
    this.goal = goal;
    this.failure = failure;
  }

  /// Waits for the goal. If that takes long, `progress` is told what is missing.
  public void await(Consumer<String> progress) {
    await(this::queryStatus, progress);
  }

  /// Waits until PD answers.
  public void awaitPd() {
    awaitCondition(() -> PdClient.await(pd.clusterId().thenApply(unused -> "")));
  }

  /// Waits until `condition`, which describes what is missing, returns an empty string.
  public void awaitCondition(Supplier<String> condition) {
    await(condition, unused -> {});
  }

  private void await(Supplier<String> condition, Consumer<String> progress) {
    long startNanos = System.nanoTime();
    var reported = "";
    long progressNanos = startNanos;
    var seen = new HashSet<String>();
    while (System.nanoTime() - progressNanos < TIMEOUT.toNanos()) {
      var missing = missing(condition);
      if (missing.isEmpty()) {
        return;
      }
      if (System.nanoTime() - startNanos > REPORT_DELAY.toNanos() && !missing.equals(reported)) {
        progress.accept(missing);
        reported = missing;
      }
      if (seen.add(missing)) {
        progressNanos = System.nanoTime();
      }
      if (failure.isDone()) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED, "a " + goal.name + " server failed", failure.join());
      }
      Interrupts.sleep(POLL_INTERVAL, "interrupted");
    }
    throw new CairnException(
        ErrorCode.REQUEST_FAILED,
        "the %s was not ready after %d minutes without progress: %s"
            .formatted(goal.name, TIMEOUT.toMinutes(), reported));
  }

  private static String missing(Supplier<String> condition) {
    try {
      return condition.get();
    } catch (CairnException failed) {
      if (failed.code() == ErrorCode.PD_UNREACHABLE) {
        return "PD is starting";
      }
      throw failed;
    }
  }

  private String queryStatus() {
    if (!PdClient.await(pd.isBootstrapped())) {
      return "the first store is bootstrapping the cluster";
    }
    int stores = PdClient.await(pd.stores(false)).size();
    if (stores < goal.stores) {
      return stores + " of " + goal.stores + " stores";
    }
    List<Region> regions =
        PdClient.await(pd.scanRegions(ByteString.EMPTY, ByteString.EMPTY, goal.allRegions ? 0 : 1));
    if (regions.isEmpty()) {
      return "the first Region has no leader yet";
    }
    return regions.stream()
        .map(this::missingIn)
        .filter(text -> !text.isEmpty())
        .findFirst()
        .orElse("");
  }

  private String missingIn(Region region) {
    var meta = region.getRegion();
    var name = meta.getStartKey().isEmpty() ? "the first Region" : "Region " + meta.getId();
    if (region.getLeader().getId() == 0) {
      return name + " has no leader yet";
    }
    long replicas = countCaughtUpVoters(region);
    return replicas >= goal.replicas
        ? ""
        : replicas + " of " + goal.replicas + " replicas of " + name;
  }

  private static long countCaughtUpVoters(Region region) {
    return region.getRegion().getPeersList().stream()
        .filter(peer -> peer.getRole() == PeerRole.Voter)
        .filter(peer -> !region.getPendingPeersList().contains(peer))
        .count();
  }
}
