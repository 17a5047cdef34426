package dev.cairn.cli.playground;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Console;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.placement.PdClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import kvproto.metapb.PeerRole;
import kvproto.pdpb.Region;

/// Waits until a cluster is ready: all stores are registered with PD, and the first Region has a
/// leader and all its replicas.
final class ReadinessWaiter {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration REPORT_DELAY = Duration.ofSeconds(2);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final PlaygroundConfig plan;
  private final Console console;
  private final CompletableFuture<Throwable> failure;
  private String lastStatus = "";

  /// `failure` completes if a server fails during the wait.
  ReadinessWaiter(PlaygroundConfig plan, Console console, CompletableFuture<Throwable> failure) {
    this.plan = plan;
    this.console = console;
    this.failure = failure;
  }

  void await() {
    long startNanos = System.nanoTime();
    long reportAt = startNanos + REPORT_DELAY.toNanos();
    try (var cluster =
        ClusterConnection.connect(List.of(plan.pdAddress()), Duration.ofSeconds(2), 1)) {
      while (System.nanoTime() - startNanos < TIMEOUT.toNanos()) {
        var missing = missing(cluster.pd());
        if (missing.isEmpty()) {
          return;
        }
        if (System.nanoTime() - reportAt > 0 && !missing.equals(lastStatus)) {
          console.note("  waiting: " + missing);
          lastStatus = missing;
        }
        if (failure.isDone()) {
          throw new CairnException(
              ErrorCode.REQUEST_FAILED, "a playground server failed", failure.join());
        }
        Thread.sleep(POLL_INTERVAL);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CairnException(ErrorCode.REQUEST_FAILED, "interrupted", interrupted);
    }
    throw new CairnException(
        ErrorCode.REQUEST_FAILED,
        "the playground was not ready after " + TIMEOUT.toMinutes() + " minutes: " + lastStatus);
  }

  /// What the cluster still lacks; empty when it is ready.
  private String missing(PdClient pd) {
    try {
      return queryStatus(pd);
    } catch (CairnException failed) {
      if (failed.code() == ErrorCode.PD_UNREACHABLE) {
        return "PD is starting";
      }
      throw failed;
    }
  }

  private String queryStatus(PdClient pd) {
    if (!PdClient.await(pd.isBootstrapped())) {
      return "the first store is bootstrapping the cluster";
    }
    int stores = PdClient.await(pd.stores(false)).size();
    if (stores < plan.stores().size()) {
      return stores + " of " + plan.stores().size() + " stores";
    }
    var region = PdClient.await(pd.region(ByteString.EMPTY));
    if (region.isEmpty() || !region.get().hasLeader() || region.get().getLeader().getId() == 0) {
      return "the first Region has no leader yet";
    }
    long replicas = countCaughtUpVoters(region.get());
    return replicas >= plan.replicas()
        ? ""
        : replicas + " of " + plan.replicas() + " replicas of the first Region";
  }

  private static long countCaughtUpVoters(Region region) {
    return region.getRegion().getPeersList().stream()
        .filter(peer -> peer.getRole() == PeerRole.Voter)
        .filter(peer -> !region.getPendingPeersList().contains(peer))
        .count();
  }
}
