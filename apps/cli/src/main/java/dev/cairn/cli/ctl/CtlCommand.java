package dev.cairn.cli.ctl;

import dev.cairn.cli.terminal.CommandGroup;
import dev.cairn.cli.terminal.Subcommand;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `cairn ctl`.
@Command(
    name = "ctl",
    description = {
      "Inspects and administers a cluster: stores, Regions, PD members and scheduling.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn ctl store",
      "  cairn ctl store delete 4",
      "  cairn ctl region --pd 10.0.1.10:2379 --json",
      "  cairn ctl region 4",
      "  cairn ctl region --check",
      "  cairn ctl top",
      "  cairn ctl clients",
      "  cairn ctl hot write",
      "  cairn ctl split --parts 100 --from user/ --to user0 --scatter"
    })
public final class CtlCommand extends CommandGroup {
  /// In the order of the help.
  public static final List<Subcommand> SUBCOMMANDS =
      List.of(
          new Subcommand("store", StoreCtl.class),
          new Subcommand("region", RegionCtl.class),
          new Subcommand("split", SplitCtl.class),
          new Subcommand("member", MemberCtl.class),
          new Subcommand("health", HealthCtl.class),
          new Subcommand("cluster", ClusterCtl.class),
          new Subcommand("format-level", FormatLevelCtl.class),
          new Subcommand("encryption", EncryptionCtl.class),
          new Subcommand("metadata", MetadataCtl.class),
          new Subcommand("hot", HotCtl.class),
          new Subcommand("config", ConfigCtl.class),
          new Subcommand("top", TopCtl.class),
          new Subcommand("clients", ClientsCtl.class),
          new Subcommand("abort", AbortCtl.class),
          new Subcommand("block", BlockCtl.Block.class),
          new Subcommand("unblock", BlockCtl.Unblock.class),
          new Subcommand("log", LogCtl.class),
          new Subcommand("keyspace", KeyspaceCtl.class),
          new Subcommand("quota", QuotaCtl.class),
          new Subcommand("fence", FenceCtl.class),
          new Subcommand("gc", GcCtl.class),
          new Subcommand("compact", CompactCtl.class),
          new Subcommand("rule", RuleCtl.class),
          new Subcommand("scheduler", SchedulerCtl.class),
          new Subcommand("operator", OperatorCtl.class),
          new Subcommand("tso", TsoCtl.class),
          new Subcommand("min-resolved-ts", MinResolvedCtl.class),
          new Subcommand("transfer-region-leader", TransferCtl.class),
          new Subcommand("unsafe-recovery", UnsafeRecoveryCtl.class),
          new Subcommand("unsafe", UnsafeRecoveryCtl.Unsafe.class));

  @Option(
      names = "--host",
      paramLabel = "HOST:PORT",
      description =
          "For transfer-region-leader: address of the store that must be the current leader. For compact: address of the store.")
  private String host = "";

  CtlCommand() {}

  /// The value of `--host`; empty if not given.
  String host() {
    return host;
  }
}
