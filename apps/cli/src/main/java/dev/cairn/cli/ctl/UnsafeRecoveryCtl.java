package dev.cairn.cli.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.base.env.Interrupts;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.net.pdapi.UnsafeRecoveryResponse;
import dev.cairn.tools.io.PdHttpClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `cairn ctl unsafe-recovery`.
@Command(
    name = "unsafe-recovery",
    description = {
      "Recovers Regions that have permanently lost their quorum. Committed writes may be lost.",
      "",
      "First try to bring the failed stores back: that loses nothing and needs no recovery."
          + " Otherwise list all failed stores. PD collects reports from the surviving stores"
          + " and shows its plan: each affected Region continues from the longest surviving"
          + " log, and a range with no surviving replica becomes an empty Region. Regions that"
          + " still have a quorum are not changed.",
      "",
      "After you confirm, the failed stores become Tombstone and must never be started again."
          + " If you interrupt this command, PD continues; 'show' reports its progress.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn ctl unsafe-recovery 4,5",
      "  cairn ctl unsafe-recovery show"
    })
class UnsafeRecoveryCtl extends CtlSubcommand {
  private static final String UNSAFE = "/admin/unsafe/remove-failed-stores";
  private static final String PLAN = UNSAFE + "/plan";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final int PLAN_POLLS_MAX = 120;

  @Parameters(
      paramLabel = "STORE",
      split = ",",
      hideParamSyntax = true,
      arity = "1..*",
      description = "IDs or names of all permanently failed stores, or 'show'.")
  private List<String> stores = List.of();

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  /// `cairn ctl unsafe`, the spelling of `pd-ctl`.
  @Command(
      name = "unsafe",
      mixinStandardHelpOptions = true,
      subcommands = RemoveFailedStores.class,
      description = "Alias of unsafe-recovery: unsafe remove-failed-stores STORE[,...]")
  static final class Unsafe implements Runnable {

    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
      throw new ParameterException(spec.commandLine(), "missing subcommand: remove-failed-stores");
    }
  }

  /// `cairn ctl unsafe remove-failed-stores`.
  @Command(name = "remove-failed-stores")
  static final class RemoveFailedStores extends UnsafeRecoveryCtl {}

  @Override
  public Integer call() {
    var pd = http();
    if (stores.equals(List.of("show"))) {
      return report(pd.get(PLAN));
    }
    stores = stores.stream().map(store -> Long.toString(storeNames().id(store))).toList();
    if (pd.get(PLAN, UnsafeRecoveryResponse.class).state().equals("running")) {
      if (!yes) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED,
            "unsafe recovery is already running; see 'cairn ctl unsafe-recovery show'. To add more"
                + " failed stores, pass --yes; no new plan is shown");
      }
      return runRecovery(pd);
    }
    var plan = plan(pd);
    int regions = steps(plan).size();
    if (regions == 0) {
      say("Every Region still has a quorum without these stores; nothing was changed.");
      stores.forEach(store ->
          say("To replace the store's replicas: cairn ctl store delete " + store + " --force"));
      return Exit.OK;
    }
    printPlan(plan);
    note(
        "PD cannot tell a lost store from one that is cut off from it. Make sure that these stores are stopped: one that runs may still serve clients, with outdated data and writes that are lost.");
    if (!yes && !confirmed(regions)) {
      say("Cancelled; nothing was changed.");
      return Exit.FAILED;
    }
    return runRecovery(pd);
  }

  private int runRecovery(PdHttpClient pd) {
    var body = JsonNodeFactory.instance.objectNode();
    var list = body.putArray("stores");
    stores.forEach(store -> list.add(Long.parseLong(store)));
    pd.send("POST", UNSAFE, body);
    return report(awaitFinished(pd));
  }

  /// Waits until all surviving stores have reported, and returns PD's plan.
  private UnsafeRecoveryResponse plan(PdHttpClient pd) {
    var lastStatus = "";
    for (int i = 0; i < PLAN_POLLS_MAX; i++) {
      var response =
          pd.get(PLAN + "?stores=" + String.join(",", stores), UnsafeRecoveryResponse.class);
      if (response.regions() != null) {
        return response;
      }
      lastStatus = printIfChanged(lastStatus, describeAwaited(response));
      pause();
    }
    throw new CairnException(
        ErrorCode.REQUEST_FAILED,
        "some surviving stores have not reported; start them, or list them too if they are lost. "
            + lastStatus);
  }

  private String describeAwaited(UnsafeRecoveryResponse response) {
    var names = response.awaited().stream().map(storeNames()::describe).toList();
    return names.isEmpty()
        ? "All surviving stores have reported"
        : "Waiting for reports from " + String.join(", ", names);
  }

  /// Prints a status unless it equals the previous one.
  private String printIfChanged(String before, String now) {
    if (!now.equals(before)) {
      note(now);
    }
    return now;
  }

  private void printPlan(UnsafeRecoveryResponse plan) {
    var titles = stores.stream().map(Long::valueOf).map(storeNames()::title).toList();
    note("Current recovery plan without stores " + String.join(", ", titles) + ":");
    steps(plan).forEach(step -> note("  " + step));
  }

  /// One line for each Region that the plan recovers or creates.
  private static List<String> steps(UnsafeRecoveryResponse plan) {
    var steps = new ArrayList<String>();
    Objects.requireNonNull(plan.regions()).forEach(region -> steps.add(region.what()));
    for (var range : Objects.requireNonNull(plan.empty(), "PD's plan lacks the field empty")) {
      steps.add(
          "Keys [%s, %s) (hexadecimal) have no surviving replica: an empty Region will be created"
              .formatted(range.startKey(), range.endKey()));
    }
    return steps;
  }

  private boolean confirmed(int regions) {
    note("Lost data cannot be restored afterwards, and these stores must never be started again.");
    note("To confirm, type the number of affected Regions (%d):".formatted(regions));
    try {
      var typed = new BufferedReader(new InputStreamReader(System.in, UTF_8)).readLine();
      return typed != null && typed.strip().equals(String.valueOf(regions));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the confirmation from standard input", e);
    }
  }

  private JsonNode awaitFinished(PdHttpClient pd) {
    var lastStatus = "";
    while (true) {
      var response = pd.get(PLAN);
      var progress = PdJson.read(PLAN, response, UnsafeRecoveryResponse.class);
      if (progress.state().equals("finished")) {
        return response;
      }
      lastStatus = printIfChanged(lastStatus, describeProgress(progress));
      pause();
    }
  }

  private String describeProgress(UnsafeRecoveryResponse progress) {
    if (progress.regions() == null) {
      return describeAwaited(progress);
    }
    int regions = steps(progress).size();
    return regions == 0
        ? "All Regions recovered; verifying"
        : regions + (regions == 1 ? " Region" : " Regions") + " left to recover";
  }

  private int report(JsonNode response) {
    if (flags().json()) {
      say(PdHttpClient.pretty(response));
      return Exit.OK;
    }
    var progress = PdJson.read(PLAN, response, UnsafeRecoveryResponse.class);
    progress.done().forEach(this::say);
    say(
        switch (progress.state()) {
          case "finished" ->
              "Unsafe recovery finished: every Region has a quorum. PD now adds the missing replicas.\nWatches, standbys and the log backup cannot continue across it. Keep a standby or a log: it may have the only copy of a lost commit.";
          case "running" -> "Unsafe recovery is running. " + describeProgress(progress);
          default -> "No unsafe recovery has been started.";
        });
    return Exit.OK;
  }

  private static void pause() {
    Interrupts.sleep(POLL_INTERVAL, "interrupted; a recovery that has started continues in PD");
  }
}
