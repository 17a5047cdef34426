package dev.cairn.tools.drill;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.CairnClient;
import dev.cairn.client.error.RejectedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs `site-down`: loses a primary under load, and cuts over to its standby by force. It uses
/// `cairn replicate` as an operator would, in processes of its own.
///
/// @param within the longest outage with which the drill passes
/// @param progress receives progress lines
public record SiteDrill(
    ServerLauncher launcher,
    DrillRunner.Layout layout,
    Duration within,
    Consumer<String> progress,
    Consumer<String> warn) {
  private static final Duration LOAD_TIME = Duration.ofSeconds(10);
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(5);

  /// Short, because the last write of each client waits this long for the lost primary.
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);

  private static final Pattern CLAIM =
      Pattern.compile("consistent at (\\d+)[^;\\n]*(?:; raw keys up to (\\d+))?");

  /// Starts both clusters, and removes them at the end.
  public SiteDrillResult run() throws InterruptedException {
    try (var primary = cluster("primary");
        var standby = cluster("standby")) {
      var splitKeys = SiteWorkload.splitKeys(layout.regions());
      primary.start(splitKeys, line -> progress.accept("Primary: " + line));
      standby.start(splitKeys, line -> progress.accept("Standby: " + line));
      try (var replicator = replicate("replicator", standby, "--from", addresses(primary))) {
        progress.accept("Starting the replicator");
        replicator.awaitReady(COMMAND_TIMEOUT, () -> isFollowing(standby));
        return losePrimary(primary, standby);
      }
    }
  }

  private DrillCluster cluster(String name) {
    Path parent = layout.dataDir();
    var directory = parent == null ? null : parent.resolve(name);
    return new DrillCluster(launcher, DrillKind.SITE_DOWN, layout.stores(), directory, null, warn);
  }

  private boolean isFollowing(DrillCluster standby) {
    try (var status = replicate("status", standby, "--status")) {
      return status.awaitExit(COMMAND_TIMEOUT) == 0;
    }
  }

  private SiteDrillResult losePrimary(DrillCluster primary, DrillCluster standby)
      throws InterruptedException {
    try (var old = CairnClient.builder(addresses(primary)).timeout(WRITE_TIMEOUT).connect();
        var next = CairnClient.connect(addresses(standby));
        var workload = new SiteWorkload(old, layout.regions())) {
      if (takesWrites(next)) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED, "the standby takes writes while it follows the primary");
      }
      progress.accept("Writing transactions and raw keys for " + LOAD_TIME.toSeconds() + " s");
      workload.start();
      Thread.sleep(LOAD_TIME);
      primary.fleet().checkAlive();
      long lostNanos = System.nanoTime();
      Stream.concat(primary.fleet().stores().stream(), primary.fleet().pds().stream())
          .forEach(ServerProcess::sendKill);
      workload.stop();
      progress.accept("All processes of the primary are killed (SIGKILL); cutting over by force");
      try (var cutOver = replicate("cut-over", standby, "--cut-over", "--force")) {
        awaitWrites(next, cutOver);
        var outage = Duration.ofNanos(System.nanoTime() - lostNanos);
        var claim = claimOf(cutOver);
        var loss = new SiteLoss(workload.finish(), SiteWorkload.read(next), claim);
        progress.accept("");
        return new SiteDrillResult(loss, outage, within);
      }
    }
  }

  private static void awaitWrites(CairnClient standby, ServerProcess cutOver) {
    var _ =
        ClusterHealthWaiter.await(
            COMMAND_TIMEOUT, () -> takesWrites(standby) || cutOver.hasExited());
    if (!takesWrites(standby)) {
      throw cutOver.failureWithLog("has not made the standby take writes");
    }
  }

  private static boolean takesWrites(CairnClient cluster) {
    try {
      cluster
          .txn()
          .execute(transaction -> transaction.put(DrillWorkload.PREFIX + "probe/txn", "1"));
      cluster.raw().put(DrillWorkload.PREFIX + "probe/raw", "1");
      return true;
    } catch (RejectedException _) {
      return false;
    }
  }

  private static SiteLoss.Claim claimOf(ServerProcess cutOver) {
    int code = cutOver.awaitExit(COMMAND_TIMEOUT);
    // The log of a kept directory also has the output of earlier drills.
    var claim = CLAIM.matcher(cutOver.output()).results().reduce((_, later) -> later);
    if (code != 0 || claim.isEmpty()) {
      throw cutOver.failureWithLog("exited with code " + code + " or printed no timestamp");
    }
    var raw = claim.get().group(2);
    return new SiteLoss.Claim(
        Long.parseLong(claim.get().group(1)), raw == null ? 0 : Long.parseLong(raw));
  }

  /// Starts `cairn replicate`, whose log is among the standby's.
  private ServerProcess replicate(String name, DrillCluster standby, String... flags) {
    var arguments = new ArrayList<>(List.of("replicate", "--to", addresses(standby)));
    arguments.addAll(List.of(flags));
    var log = standby.fleet().pds().getFirst().log().resolveSibling(name + ".log");
    var process = new ServerProcess(launcher, name, "", log, List.of(), arguments, Map.of());
    process.start();
    return process;
  }

  private static String addresses(DrillCluster cluster) {
    return String.join(",", cluster.fleet().pdAddresses());
  }
}
