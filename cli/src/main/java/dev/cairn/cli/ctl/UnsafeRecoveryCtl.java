package dev.cairn.cli.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.PdHttp;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `cairn ctl unsafe-recovery`.
@Command(
    name = "unsafe-recovery",
    mixinStandardHelpOptions = true,
    description = {
      "Brings back Regions most of whose replicas are lost for good. Data may be lost.",
      "",
      "First see whether the stores can be brought back: then nothing is lost, and nothing has to"
          + " be",
      "done. If they cannot, name all stores that are lost. PD asks the others what they have and",
      "shows what it would do: a Region goes on with the longest log that is left, one of which",
      "nothing is left begins without data. Only once you have confirmed that, the lost stores"
          + " become",
      "Tombstones and it is done. They must never be started again. Regions that still have a"
          + " quorum",
      "are left as they are. It can be interrupted: PD goes on, and 'show' tells how far it is.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn ctl unsafe-recovery 4,5",
      "  cairn ctl unsafe-recovery show"
    })
class UnsafeRecoveryCtl implements Callable<Integer> {
  private static final String UNSAFE = "/admin/unsafe/remove-failed-stores";
  private static final long PAUSE_MILLIS = 500;
  private static final int PLAN_PAUSES_MAX = 120;

  private final Console console;

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Spec
  private CommandSpec spec = CommandSpec.create();

  @Mixin private final CtlFlags flags = new CtlFlags();

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(
      paramLabel = "STORE",
      split = ",",
      hideParamSyntax = true,
      arity = "1..*",
      description = "The ids of all stores that are lost for good; or 'show'.")
  private List<String> stores = List.of();

  @Option(names = "--yes", description = "Do it without asking.")
  private boolean yes;

  UnsafeRecoveryCtl(Console console) {
    this.console = console;
  }

  /// `cairn ctl unsafe`, as upstream's tool has it.
  @Command(
      name = "unsafe",
      mixinStandardHelpOptions = true,
      subcommands = RemoveFailedStores.class,
      description = "Another name for unsafe-recovery: unsafe remove-failed-stores STORE[,...]")
  static final class Unsafe implements Runnable {
    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Spec
    private CommandSpec spec = CommandSpec.create();

    private Unsafe() {}

    @Override
    public void run() {
      throw new ParameterException(spec.commandLine(), "say what to do: remove-failed-stores");
    }
  }

  /// `cairn ctl unsafe remove-failed-stores`.
  @Command(name = "remove-failed-stores")
  static final class RemoveFailedStores extends UnsafeRecoveryCtl {
    RemoveFailedStores(Console console) {
      super(console);
    }
  }

  @Override
  public Integer call() {
    var pd = flags.http();
    if (stores.equals(List.of("show"))) {
      return report(pd.get(UNSAFE + "/plan"));
    }
    for (var store : stores) {
      if (!store.matches("[0-9]{1,18}")) {
        throw new ParameterException(spec.commandLine(), "'" + store + "' is no id of a store");
      }
    }
    if (pd.get(UNSAFE + "/plan").path("state").asText().equals("running")) {
      if (!yes) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED,
            "PD is at it already: see 'cairn ctl unsafe-recovery show'; to give up more stores"
                + " meanwhile, add --yes, for there is no new plan");
      }
      return giveUp(pd);
    }
    var plan = plan(pd);
    int regions = plan.path("regions").size() + plan.path("empty").size();
    if (regions == 0) {
      console.say("Without these stores, every Region still has its quorum: nothing was done.");
      stores.forEach(store ->
          console.say(
              "To have its replicas replaced: cairn ctl store delete " + store + " --force"));
      return Exit.OK;
    }
    show(plan);
    if (!yes && !confirmed(regions)) {
      console.say("Nothing was done.");
      return Exit.FAILED;
    }
    return giveUp(pd);
  }

  private int giveUp(PdHttp pd) {
    var form = JsonNodeFactory.instance.objectNode();
    var list = form.putArray("stores");
    stores.forEach(store -> list.add(Long.parseLong(store)));
    pd.send("POST", UNSAFE, form);
    return report(finished(pd));
  }

  /// What PD would do, once all living stores have told what they have.
  private JsonNode plan(PdHttp pd) {
    var said = "";
    for (int i = 0; i < PLAN_PAUSES_MAX; i++) {
      var answer = pd.get(UNSAFE + "/plan?stores=" + String.join(",", stores));
      if (answer.has("regions")) {
        return answer;
      }
      said = tell(said, awaited(answer));
      pause();
    }
    throw new CairnException(
        ErrorCode.REQUEST_FAILED,
        "not all other stores tell what they have; start them, or name them too if they are lost. "
            + said);
  }

  private static String awaited(JsonNode answer) {
    var names = new ArrayList<String>();
    answer.path("awaited").forEach(store -> names.add("store " + store.asText()));
    return names.isEmpty()
        ? "All stores have told what they have"
        : "Waiting to hear what is left on " + String.join(", ", names);
  }

  /// Says it, unless it was said last.
  private String tell(String before, String now) {
    if (!now.equals(before)) {
      console.note(now);
    }
    return now;
  }

  private void show(JsonNode plan) {
    console.note("Without stores " + String.join(", ", stores) + ", as things stand:");
    plan.path("regions").forEach(region -> console.note("  " + region.path("what").asText()));
    for (var range : plan.path("empty")) {
      console.note(
          "  Nothing is left of the keys [%s, %s) (hexadecimal): a Region begins there without data"
              .formatted(range.path("start_key").asText(), range.path("end_key").asText()));
    }
  }

  private boolean confirmed(int regions) {
    console.note(
        "What is lost cannot be brought back afterwards, and these stores must never start again.");
    console.note("Type the number of Regions concerned (%d) to do it:".formatted(regions));
    try {
      var typed = new BufferedReader(new InputStreamReader(System.in, UTF_8)).readLine();
      return typed != null && typed.strip().equals(String.valueOf(regions));
    } catch (IOException e) {
      throw new UncheckedIOException("nothing can be typed", e);
    }
  }

  private JsonNode finished(PdHttp pd) {
    var said = "";
    while (true) {
      var answer = pd.get(UNSAFE + "/plan");
      if (answer.path("state").asText().equals("finished")) {
        return answer;
      }
      said = tell(said, answer.has("regions") ? left(answer) : awaited(answer));
      pause();
    }
  }

  private static String left(JsonNode answer) {
    int regions = answer.path("regions").size() + answer.path("empty").size();
    return regions == 0
        ? "No Region is left; making sure"
        : regions + (regions == 1 ? " Region" : " Regions") + " to go";
  }

  private int report(JsonNode answer) {
    if (flags.json()) {
      console.say(PdHttp.pretty(answer));
      return Exit.OK;
    }
    answer.path("done").forEach(line -> console.say(line.asText()));
    console.say(
        switch (answer.path("state").asText()) {
          case "finished" -> "Done: every Region has a quorum. PD now makes new replicas.";
          case "running" ->
              "PD is at it. " + (answer.has("regions") ? left(answer) : awaited(answer));
          default -> "No stores were given up.";
        });
    return Exit.OK;
  }

  private static void pause() {
    try {
      Thread.sleep(PAUSE_MILLIS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CairnException(ErrorCode.REQUEST_FAILED, "interrupted; PD goes on", interrupted);
    }
  }
}
