package dev.cairn.cli.recover;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.recovery.RecoveryApi;
import dev.cairn.net.recovery.RecoveryClient;
import dev.cairn.net.recovery.RecoveryStatus;
import dev.cairn.net.recovery.RecoveryStatus.Phase;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn pd-recover`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "pd-recover",
    sortOptions = false,
    description = {
      "Turns a new, empty PD into the PD of existing stores, after PD's data was lost.",
      "",
      "The stores report their cluster id, Regions, highest id and timestamp and GC safe point to",
      "PD. It serves again once every store with replicas has reported. Nothing needs a restart.",
      "Until then, run the command again to add or correct flags.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn pd-recover --endpoints http://10.0.1.10:2379",
      "  cairn pd-recover --endpoints http://10.0.1.10:2379 --from-file pd.meta --gone-stores 7",
      "  cairn pd-recover --endpoints http://10.0.1.10:2379 --resume"
    })
public final class PdRecoverCommand extends CliCommand {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration LEADER_WAIT = Duration.ofSeconds(20);
  private static final int WAIT_SECONDS = 60;
  private static final int WAIT_SECONDS_WITH_IDS = 5;
  private static final List<String> ACTIONS = List.of("--status", "--resume", "--cancel");

  @Mixin private final EndpointFlags endpoints = new EndpointFlags();

  @Mixin(name = "recovery")
  private final RecoveryFlags recovery = new RecoveryFlags();

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description =
          "How long to wait for the stores before failing. Default: 60. With --cluster-id and"
              + " --alloc-id, the default is to succeed after 5 and let PD finish on its own.")
  private @Nullable Integer waitSeconds;

  @Option(names = "--status", description = "Show the recovery in progress, or the last one.")
  private boolean status;

  @Option(names = "--resume", description = "Let GC and replica scheduling run after a recovery.")
  private boolean resume;

  @Option(names = "--cancel", description = "Abandon the recovery in progress.")
  private boolean cancel;

  @Override
  public Integer call() throws InterruptedException {
    checkActionIsAlone();
    try (var pd = endpoints.client()) {
      if (status) {
        show(send(pd, "GET", RecoveryApi.RECOVERY, null));
      } else if (resume) {
        var _ = send(pd, "DELETE", RecoveryApi.HOLD, null);
        say("GC and replica scheduling are running.");
      } else if (cancel) {
        say(summary(send(pd, "DELETE", RecoveryApi.RECOVERY, null)));
      } else {
        recover(pd);
      }
    }
    return Exit.OK;
  }

  private void checkActionIsAlone() {
    var parsed = spec().commandLine().getParseResult();
    var actions = ACTIONS.stream().filter(parsed::hasMatchedOption).toList();
    var flags = spec().mixins().get("recovery");
    boolean hasFlags = flags != null && flags.options().stream().anyMatch(parsed::hasMatchedOption);
    if (actions.size() + (hasFlags ? 1 : 0) > 1) {
      throw usageError(actions.getFirst() + " takes only --endpoints and the TLS flags");
    }
  }

  private void recover(RecoveryClient pd) throws InterruptedException {
    // Bad input must be found before PD changes.
    var start = recovery.start();
    var surveys = recovery.surveys();
    var current = send(pd, "POST", RecoveryApi.RECOVERY, start);
    for (var survey : surveys) {
      current = send(pd, "POST", RecoveryApi.SURVEY, survey);
    }
    boolean mayLeaveWaiting = recovery.givesIds() && waitSeconds == null;
    int defaultSeconds = mayLeaveWaiting ? WAIT_SECONDS_WITH_IDS : WAIT_SECONDS;
    long deadline =
        deadline(Duration.ofSeconds(waitSeconds == null ? defaultSeconds : waitSeconds));
    if (current.phase() == Phase.COLLECTING) {
      note("Waiting for the stores to report to PD.");
    }
    // PD does not push its state, so it is polled.
    while (current.phase() == Phase.COLLECTING && !hasPassed(deadline)) {
      Thread.sleep(POLL_INTERVAL);
      current = send(pd, "GET", RecoveryApi.RECOVERY, null);
    }
    show(current);
    if (current.phase() == Phase.EMPTY) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "the recovery was cancelled");
    }
    if (current.phase() == Phase.COLLECTING && !mayLeaveWaiting) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "PD is not recovered yet: " + current.obstacles().getFirst());
    }
  }

  /// Retries while a new PD starts or elects its leader.
  private static RecoveryStatus send(
      RecoveryClient pd, String method, String path, @Nullable Object body)
      throws InterruptedException {
    long deadline = deadline(LEADER_WAIT);
    while (true) {
      try {
        return pd.send(method, path, body, RecoveryStatus.class);
      } catch (CairnException e) {
        if (e.code() != ErrorCode.PD_UNREACHABLE || hasPassed(deadline)) {
          throw e;
        }
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private static long deadline(Duration wait) {
    return System.nanoTime() + wait.toNanos();
  }

  private static boolean hasPassed(long deadline) {
    return System.nanoTime() - deadline >= 0;
  }

  private void show(RecoveryStatus current) {
    current.findings().forEach(this::say);
    current.obstacles().forEach(obstacle -> say("waiting: " + obstacle));
    say(summary(current));
    if (current.phase() == Phase.SERVING && current.held()) {
      say(
          "GC and replica repair are stopped. Check max-replicas, placement rules, gc-life-time,"
              + " the GC owner and GC barriers, then run `cairn pd-recover --resume`.");
    }
  }

  private static String summary(RecoveryStatus current) {
    return switch (current.phase()) {
      case EMPTY -> "PD is empty, and no recovery is in progress.";
      case COLLECTING ->
          "PD keeps waiting, also after a restart, and finishes on its own; see --status, or give up with --cancel.";
      case SERVING -> "PD serves cluster " + current.cluster() + ".";
    };
  }
}
