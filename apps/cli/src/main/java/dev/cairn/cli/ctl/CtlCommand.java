package dev.cairn.cli.ctl;

import dev.cairn.cli.terminal.CommandGroup;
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
      "  cairn ctl hot write",
      "  cairn ctl split --parts 100 --from user/ --to user0 --scatter"
    },
    subcommands = {
      StoreCtl.class,
      RegionCtl.class,
      SplitCtl.class,
      MemberCtl.class,
      HealthCtl.class,
      ClusterCtl.class,
      FormatLevelCtl.class,
      EncryptionCtl.class,
      MetadataCtl.class,
      HotCtl.class,
      ConfigCtl.class,
      TopCtl.class,
      LogCtl.class,
      KeyspaceCtl.class,
      QuotaCtl.class,
      FenceCtl.class,
      GcCtl.class,
      CompactCtl.class,
      RuleCtl.class,
      SchedulerCtl.class,
      OperatorCtl.class,
      TsoCtl.class,
      MinResolvedCtl.class,
      TransferCtl.class,
      UnsafeRecoveryCtl.class,
      UnsafeRecoveryCtl.Unsafe.class
    })
public final class CtlCommand extends CommandGroup {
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
