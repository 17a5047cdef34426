package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.PdHttp;
import dev.cairn.tools.io.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// What `cairn ctl store` changes. Each says what follows from it, or, with `--json`, how the store
/// is now.
final class StoreChanges {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private StoreChanges() {}

  /// A command that changes one store.
  abstract static class OneStore implements Callable<Integer> {
    private final Console console;

    @Mixin private final CtlFlags flags = new CtlFlags();

    @Parameters(index = "0", paramLabel = "ID", description = "The store.")
    private long id;

    OneStore(Console console) {
      this.console = console;
    }

    /// Does it; answers what to tell people.
    abstract String change(PdHttp pd, String store);

    @Override
    public Integer call() {
      var pd = flags.http();
      var store = "/store/" + Long.toUnsignedString(id);
      var news = change(pd, store);
      console.say(flags.json() ? PdHttp.pretty(pd.get(store)) : news);
      return Exit.OK;
    }

    String name() {
      return "store " + Long.toUnsignedString(id);
    }
  }

  /// `cairn ctl store delete`.
  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = {
        "Has a store leave the cluster: PD moves everything off it, then it is a Tombstone.",
        "",
        "The store goes on serving meanwhile; do not stop it before it is a Tombstone. Enough"
            + " stores",
        "must be left for all replicas. 'cairn ctl store cancel-delete ID' takes it back.",
        ""
      },
      footer = {
        "",
        "Examples:",
        "  cairn ctl store delete 4",
        "  cairn ctl store delete 4 --force"
      })
  static final class Delete extends OneStore {
    @Option(
        names = "--force",
        description = {
          "The machine or its disk is lost: nothing is read from it, it can never come back,",
          "and nobody asks whether enough stores are left."
        })
    private boolean force;

    Delete(Console console) {
      super(console);
    }

    @Override
    String change(PdHttp pd, String store) {
      pd.send("DELETE", store + (force ? "?force" : ""), null);
      var regions = pd.get(store).path("status").path("region_count").asText("0");
      return force
          ? name() + " is given up; " + regions + " Regions get a new replica elsewhere"
          : name()
              + " is being emptied, "
              + regions
              + " Regions to go: stop it once 'cairn ctl "
              + name()
              + "' shows a Tombstone";
    }
  }

  /// `cairn ctl store cancel-delete`.
  @Command(
      name = "cancel-delete",
      mixinStandardHelpOptions = true,
      description = {
        "Lets a store stay that was to leave. Not after --force, and not once it is a Tombstone.",
        ""
      })
  static final class CancelDelete extends OneStore {
    CancelDelete(Console console) {
      super(console);
    }

    @Override
    String change(PdHttp pd, String store) {
      pd.send("POST", store + "/state?state=Up", null);
      return name() + " stays";
    }
  }

  /// `cairn ctl store remove-tombstone`.
  @Command(
      name = "remove-tombstone",
      mixinStandardHelpOptions = true,
      description = {
        "Removes the records of all stores that have left. PD remembers their ids, so that nobody",
        "waits for them; an id is never given out again.",
        ""
      })
  static final class RemoveTombstone extends PdChange {
    RemoveTombstone(Console console) {
      super(console);
    }

    @Override
    JsonNode send(PdHttp pd) {
      return pd.send("DELETE", "/stores/remove-tombstone", null);
    }
  }

  /// `cairn ctl store label`.
  @Command(
      name = "label",
      mixinStandardHelpOptions = true,
      description = {
        "Says where a store stands, so that PD can keep replicas apart.",
        "",
        "A store's own --labels win over these when it starts.",
        ""
      },
      footer = {
        "",
        "Examples:",
        "  cairn ctl store label 4 zone=a rack=7",
        "  cairn ctl store label 4 --remove rack"
      })
  static final class Label extends OneStore {
    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "1..*", paramLabel = "KEY=VALUE", description = "What is to be said.")
    private final Map<String, String> labels = new LinkedHashMap<>();

    @Option(names = "--replace", description = "Forget all other labels of the store.")
    private boolean replace;

    @Option(
        names = "--remove",
        paramLabel = "KEY[,...]",
        split = ",",
        hideParamSyntax = true,
        description = "Labels to forget.")
    private List<String> removed = List.of();

    Label(Console console) {
      super(console);
    }

    @Override
    String change(PdHttp pd, String store) {
      if (labels.isEmpty() && removed.isEmpty() && !replace) {
        throw new ParameterException(spec.commandLine(), "say KEY=VALUE, or --remove KEY");
      }
      for (var key : removed) {
        pd.send("DELETE", store + "/label", NODES.textNode(key));
      }
      if (!labels.isEmpty() || replace) {
        var form = NODES.objectNode();
        labels.forEach(form::put);
        pd.send("POST", store + "/label" + (replace ? "?force" : ""), form);
      }
      return String.join("\n", StoreCtl.table(pd.get(store)).lines());
    }
  }

  /// `cairn ctl store weight`.
  @Command(
      name = "weight",
      mixinStandardHelpOptions = true,
      description = {
        "How many leaders and how many replicas a store shall have, against others. Default: 1 1.",
        ""
      },
      footer = {"", "A machine twice as large as the others:", "  cairn ctl store weight 4 2 2"})
  static final class Weight extends OneStore {
    @Parameters(index = "1", paramLabel = "LEADERS", description = "Its weight for leaders.")
    private double leaders;

    @Parameters(index = "2", paramLabel = "REGIONS", description = "Its weight for replicas.")
    private double regions;

    Weight(Console console) {
      super(console);
    }

    @Override
    String change(PdHttp pd, String store) {
      pd.send(
          "POST",
          store + "/weight",
          NODES.objectNode().put("leader", leaders).put("region", regions));
      return name() + " counts " + leaders + " for leaders and " + regions + " for replicas";
    }
  }

  /// `cairn ctl store limit`.
  @Command(
      name = "limit",
      mixinStandardHelpOptions = true,
      description = {
        "Shows or sets how many replicas may come to a store, and leave it, in a minute.",
        "",
        "A higher limit spreads or empties stores faster and takes more of their disks and"
            + " network.",
        ""
      },
      footer = {
        "",
        "Examples:",
        "  cairn ctl store limit",
        "  cairn ctl store limit all 60",
        "  cairn ctl store limit 4 5 add-peer",
        "  cairn ctl store limit disk=hdd 5",
        "  cairn ctl store limit all 600 --for 3600"
      })
  static final class Limit implements Callable<Integer> {
    private final Console console;

    @SuppressWarnings("FieldCanBeFinal") // picocli sets it
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin private final CtlFlags flags = new CtlFlags();

    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "ID|all|KEY=VALUE",
        description = "One store; all, those to come too; or those that have the label now.")
    private @Nullable String which;

    @Parameters(index = "1", arity = "0..1", paramLabel = "RATE", description = "In a minute.")
    private @Nullable Double rate;

    @Parameters(
        index = "2",
        arity = "0..1",
        paramLabel = "add-peer|remove-peer",
        description = "Only those that come, or leave. Default: both.")
    private @Nullable String kind;

    @Option(
        names = "--for",
        paramLabel = "SECONDS",
        description = "Only for so long; 0 ends what was set so. Not with KEY=VALUE.")
    private @Nullable Long seconds;

    Limit(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() {
      var pd = flags.http();
      if (which != null) {
        if (rate == null) {
          throw new ParameterException(
              spec.commandLine(), "say how many replicas a minute: limit " + which + " RATE");
        }
        set(pd, which, rate);
      }
      var limits = pd.get("/stores/limit");
      return flags.show(console, limits, table(limits));
    }

    private void set(PdHttp pd, String store, double perMinute) {
      var form = NODES.objectNode().put("rate", perMinute);
      if (kind != null) {
        form.put("type", kind);
      }
      int equals = store.indexOf('=');
      if (equals > 0) {
        form.putObject("labels").put(store.substring(0, equals), store.substring(equals + 1));
      } else if (!store.equals("all") && !store.matches("\\d+")) {
        throw new ParameterException(
            spec.commandLine(),
            "'" + store + "' is neither the id of a store, nor 'all', nor a label as disk=hdd");
      }
      var path = store.matches("\\d+") ? "/store/" + store + "/limit" : "/stores/limit";
      pd.send("POST", path + (seconds == null ? "" : "?ttlSecond=" + seconds), form);
    }

    private static Table table(JsonNode limits) {
      var table = new Table("STORE", "ADD-PEER/MIN", "REMOVE-PEER/MIN");
      limits
          .properties()
          .forEach(one ->
              table.row(
                  one.getKey(),
                  one.getValue().path("add-peer").asText(),
                  one.getValue().path("remove-peer").asText()));
      return table;
    }
  }
}
