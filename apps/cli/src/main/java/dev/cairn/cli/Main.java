package dev.cairn.cli;

import dev.cairn.base.error.CairnException;
import dev.cairn.cli.backup.BackupCommand;
import dev.cairn.cli.backup.LogBackupCommand;
import dev.cairn.cli.backup.RestoreCommand;
import dev.cairn.cli.backup.UndoCommand;
import dev.cairn.cli.bench.BenchCommand;
import dev.cairn.cli.cluster.CertCommand;
import dev.cairn.cli.cluster.ClusterCommand;
import dev.cairn.cli.cluster.OperatorCommand;
import dev.cairn.cli.ctl.CtlCommand;
import dev.cairn.cli.ctl.CtlFlags;
import dev.cairn.cli.ctl.DiagnosticsCommand;
import dev.cairn.cli.ctl.StatusCommand;
import dev.cairn.cli.drill.DrillCommand;
import dev.cairn.cli.feed.ReplicateCommand;
import dev.cairn.cli.feed.WatchCommand;
import dev.cairn.cli.function.FunctionCommand;
import dev.cairn.cli.gateway.GatewayCommand;
import dev.cairn.cli.http.HttpCommand;
import dev.cairn.cli.http.TokenCommand;
import dev.cairn.cli.log.LogSetup;
import dev.cairn.cli.playground.PlaygroundCommand;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.raw.ContextCommand;
import dev.cairn.cli.raw.RawCommand;
import dev.cairn.cli.recover.PdRecoverCommand;
import dev.cairn.cli.server.PdCommand;
import dev.cairn.cli.server.StoreCommand;
import dev.cairn.cli.sim.SimCommand;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.CommandGroup;
import dev.cairn.cli.terminal.CompletionCommand;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.cli.terminal.HelpCommand;
import dev.cairn.cli.terminal.InheritedOptionProvider;
import dev.cairn.cli.terminal.Subcommand;
import dev.cairn.cli.transfer.ExportCommand;
import dev.cairn.cli.transfer.ImportCommand;
import dev.cairn.cli.txn.TxnCommand;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/// The `cairn` command.
@Command(
    name = "cairn",
    mixinStandardHelpOptions = true,
    versionProvider = VersionProvider.class,
    synopsisSubcommandLabel = "COMMAND",
    description = {
      "A distributed key-value database compatible with TiKV clients.",
      "",
      "Start a local cluster, then use it from a second terminal:",
      "",
      "  cairn playground",
      "  cairn raw put greeting hello",
      "  cairn raw get greeting",
      "",
      "To run the servers separately, start one PD and at least three stores:",
      "",
      "  cairn pd    --data-dir pd",
      "  cairn store --data-dir s1 --addr 127.0.0.1:20160 --status-addr 127.0.0.1:20180",
      "  cairn store --data-dir s2 --addr 127.0.0.1:20161 --status-addr 127.0.0.1:20181",
      "  cairn store --data-dir s3 --addr 127.0.0.1:20162 --status-addr 127.0.0.1:20182",
      ""
    },
    footer = {
      "",
      "Run 'cairn help COMMAND' for details. The ./cairn launcher adds: optimize, test, format,"
          + " build, install.",
      "Exit codes: 0 success, 1 failure, 2 usage error."
    })
public final class Main implements Runnable {
  private static final char REPLACEMENT_CHARACTER = 0xFFFD;

  private static final List<Subcommand> COMMANDS =
      List.of(
          new Subcommand("playground", PlaygroundCommand.class),
          new Subcommand("pd", PdCommand.class),
          new Subcommand("store", StoreCommand.class),
          new Subcommand("http", HttpCommand.class),
          new Subcommand("cluster", ClusterCommand.class),
          new Subcommand("cert", CertCommand.class),
          new Subcommand("token", TokenCommand.class),
          new Subcommand("operator", OperatorCommand.class),
          new Subcommand("context", ContextCommand.class),
          new Subcommand("status", StatusCommand.class),
          new Subcommand("diagnostics", DiagnosticsCommand.class),
          new Subcommand("raw", RawCommand.class),
          new Subcommand("txn", TxnCommand.class),
          new Subcommand("function", FunctionCommand.class),
          new Subcommand("export", ExportCommand.class),
          new Subcommand("import", ImportCommand.class),
          new Subcommand("watch", WatchCommand.class),
          new Subcommand("replicate", ReplicateCommand.class),
          new Subcommand("gateway", GatewayCommand.class),
          new Subcommand("ctl", CtlCommand.class),
          new Subcommand("backup", BackupCommand.class),
          new Subcommand("log", LogBackupCommand.class),
          new Subcommand("restore", RestoreCommand.class),
          new Subcommand("undo", UndoCommand.class),
          new Subcommand("pd-recover", PdRecoverCommand.class),
          new Subcommand("bench", BenchCommand.class),
          new Subcommand("drill", DrillCommand.class),
          new Subcommand("sim", SimCommand.class),
          new Subcommand("help", HelpCommand.class),
          new Subcommand("completion", CompletionCommand.class));

  /// The commands that describe the others, and so need their models.
  private static final List<String> DESCRIBING = List.of("help", "completion");

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Spec
  private CommandSpec spec = CommandSpec.create();

  private final Exit exit;

  private Main(Exit exit) {
    this.exit = exit;
  }

  @Option(
      names = "--debug",
      scope = ScopeType.INHERIT,
      description = "Print the stack trace on failure.")
  void debug(boolean on) {
    exit.showTraces(on);
  }

  /// Runs the command line and exits the process with its exit code.
  public static void main(String[] args) {
    NameCache.shorten();
    var code = runProcess(Console.system(), args);
    LogSetup.flush();
    Runtime.getRuntime().exit(code);
  }

  private static int runProcess(Console console, String[] args) {
    for (int i = 0; i < args.length; i++) {
      // The JVM replaces each byte that it cannot decode, which would make different keys equal.
      if (args[i].indexOf(REPLACEMENT_CHARACTER) >= 0) {
        console.note(
            "cairn: argument %d is not text in %s, the encoding of the locale; in a key or value, write bytes as \\xHH or use --hex"
                .formatted(i + 1, System.getProperty("native.encoding")));
        return Exit.USAGE;
      }
    }
    return run(console, args);
  }

  /// Runs the command line and returns its exit code.
  public static int run(Console console, String... args) {
    var first = args.length == 0 ? "" : args[0];
    var second = args.length < 2 ? "" : args[1];
    var commands = DESCRIBING.contains(first) ? COMMANDS : Subcommand.namedOrAll(COMMANDS, first);
    int code = commandLine(console, commands, first.equals("ctl") ? second : "").execute(args);
    try {
      if (code == Exit.OK) {
        console.checkOutput();
      }
      return code;
    } catch (CairnException e) {
      console.note("cairn: " + e.getMessage());
      return Exit.FAILED;
    }
  }

  /// The model of all commands.
  public static CommandLine commandLine(Console console) {
    return commandLine(console, COMMANDS, "");
  }

  private static CommandLine commandLine(
      Console console, List<Subcommand> commands, String ctlName) {
    var exit = new Exit(console);
    var factory = new CommandFactory(console);
    var line = new CommandLine(new Main(exit), factory);
    for (var command : commands) {
      var model = new CommandLine(command.type(), factory);
      if (command.type() == CtlCommand.class) {
        Subcommand.namedOrAll(CtlCommand.SUBCOMMANDS, ctlName)
            .forEach(sub -> model.addSubcommand(new CommandLine(sub.type(), factory)));
      }
      line.addSubcommand(model);
    }
    line.getSubcommands()
        .values()
        .forEach(sub -> sub.getCommandSpec().versionProvider(new VersionProvider()));
    addClusterFlagsToGroups(line);
    return line.setDefaultValueProvider(new InheritedOptionProvider())
        .setOut(console.out())
        .setErr(console.err())
        .setExecutionStrategy(Main::execute)
        .setExecutionExceptionHandler((failure, command, parsed) -> {
          // Flush first, so that the error is the last line.
          LogSetup.flush();
          return exit.handleExecutionException(failure, command, parsed);
        })
        .setParameterExceptionHandler(exit)
        // A key or value may begin with @.
        .setExpandAtFiles(false)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setUsageHelpAutoWidth(false)
        .setUsageHelpWidth(100);
  }

  private static int execute(CommandLine.ParseResult parsed) {
    try {
      return new CommandLine.RunLast().execute(parsed);
    } finally {
      for (var mixin : parsed.asCommandLineList().getLast().getMixins().values()) {
        if (mixin instanceof CtlFlags flags) {
          flags.close();
        }
      }
    }
  }

  /// Accepts the connection flags before the subcommand too; see [InheritedOptionProvider].
  private static void addClusterFlagsToGroups(CommandLine line) {
    for (var sub : line.getSubcommands().values()) {
      if (sub.getCommand() instanceof CommandGroup) {
        sub.addMixin("cluster", new ClusterFlags());
        addClusterFlagsToGroups(sub);
      }
    }
  }

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing command");
  }

  /// Creates commands and gives them the console.
  private record CommandFactory(Console console) implements CommandLine.IFactory {
    @Override
    public <K> K create(Class<K> type) throws Exception {
      var created = CommandLine.defaultFactory().create(type);
      if (created instanceof CliCommand command) {
        command.setConsole(console);
      }
      return created;
    }
  }
}
