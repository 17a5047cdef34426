package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.net.pdapi.QuotaResponse;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `cairn ctl quota`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "quota",
    description = {
      "Shows the rate limits that the stores enforce, and their use.",
      "",
      "A quota applies to a client certificate, a keyspace or a function, across all stores. One request unit (RU) pays for 8 reads, 64 KiB read, 3 ms of a query or a function, one write or 1 KiB written.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn ctl quota set --keyspace shop 5000",
      "  cairn ctl quota set --name reports 200",
      "  cairn ctl quota set --function reserve --name shop 100",
      "  cairn ctl quota",
      "  cairn ctl quota delete --name reports"
    },
    subcommands = {QuotaCtl.SetQuota.class, QuotaCtl.Delete.class})
final class QuotaCtl extends CtlSubcommand {
  @Override
  public Integer call() {
    return showTable("/quotas", QuotaResponse[].class, QuotaCtl::table);
  }

  private static TextTable table(QuotaResponse[] response) {
    var table = new TextTable("NAME", "KEYSPACE", "FUNCTION", "RU/S", "USED RU/S", "THROTTLED");
    for (var quota : response) {
      table.row(
          Objects.toString(quota.name(), "-"),
          Objects.toString(quota.keyspace(), "-"),
          quota.function().isEmpty() ? "-" : quota.function(),
          quota.ruPerSec(),
          Math.round(quota.usedRuPerSec()),
          quota.throttled() ? "yes" : "no");
    }
    return table;
  }

  /// Whose quota a command changes.
  static final class TenantFlags {
    @Option(
        names = "--name",
        paramLabel = "NAME",
        description =
            "The common name of a client certificate. Has an effect only with mutual TLS.")
    private @Nullable String name;

    @Option(names = "--keyspace", paramLabel = "NAME", description = "A keyspace of API V2.")
    private @Nullable String keyspace;

    @Option(
        names = "--function",
        paramLabel = "NAME",
        description = "The calls of a function: by anyone, or by --name.")
    private @Nullable String function;

    ObjectNode toJson() {
      return JsonNodeFactory.instance
          .objectNode()
          .put("name", name)
          .put("keyspace", keyspace)
          .put("function", function);
    }
  }

  /// `cairn ctl quota set`.
  @Command(
      name = "set",
      description = "Sets the quota of a certificate name, a keyspace or a function.")
  static final class SetQuota extends PdChangeCommand {
    @Mixin private final TenantFlags tenant = new TenantFlags();

    @Parameters(paramLabel = "RU_PER_SEC", description = "Request units per second.")
    private long rate;

    @Override
    JsonNode send(PdHttpClient pd) {
      return pd.send("POST", "/quotas", tenant.toJson().put("ru_per_sec", rate));
    }
  }

  /// `cairn ctl quota delete`.
  @Command(
      name = "delete",
      description = "Removes the quota of a certificate name, a keyspace or a function.")
  static final class Delete extends PdChangeCommand {
    @Mixin private final TenantFlags tenant = new TenantFlags();

    @Override
    JsonNode send(PdHttpClient pd) {
      return pd.send("POST", "/quotas/delete", tenant.toJson());
    }
  }
}
