package dev.cairn.cli.aot;

import dev.cairn.base.error.CairnException;
import dev.cairn.embedded.internal.ReadinessWaiter;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.tools.io.ErrorLine;
import dev.cairn.tools.io.PdHttpClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Splits the training cluster's Region and assigns the leaders to the stores in turn, so that
/// every store records the work of both a leader and a follower.
final class TrainingRegions {
  private static final int STORES = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private TrainingRegions() {}

  static void spread(TrainingCluster training, List<String> splitKeys) {
    var flags = training.flags(TIMEOUT);
    try (var cluster = flags.connect(1);
        var http = new JsonHttpClient(TIMEOUT, flags.tls())) {
      var goal =
          new ReadinessWaiter.Goal("training cluster", STORES, STORES, /* allRegions= */ true);
      var waiter = new ReadinessWaiter(cluster.pd(), goal, new CompletableFuture<>());
      var pd = new PdHttpClient(flags.pd(), http);
      waiter.await(_ -> {});
      TrainingCommands.run(training, "ctl split --txn " + String.join(" ", splitKeys));
      waiter.awaitCondition(() ->
          pd.regions("/regions").size() > splitKeys.size() ? "" : "the split is not complete");
      var stores = PdClient.await(cluster.pd().stores(false));
      int next = 0;
      for (var region : pd.regions("/regions")) {
        long store = stores.get(next++ % STORES).getId();
        waiter.awaitCondition(() -> moveLeader(pd, region.id(), store));
      }
    }
  }

  /// Returns what is missing; empty once `store` leads the Region.
  private static String moveLeader(PdHttpClient pd, long region, long store) {
    if (pd.leaderStore(region) == store) {
      return "";
    }
    try {
      pd.transferLeader(region, store);
      return "store " + store + " does not lead Region " + region;
    } catch (CairnException e) {
      // PD refuses while the Region has an operator, such as that of the previous call.
      return ErrorLine.of(e);
    }
  }
}
