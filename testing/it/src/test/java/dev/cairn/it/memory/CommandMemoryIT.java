package dev.cairn.it.memory;

import static dev.cairn.it.memory.CommandData.LARGE_VALUES;
import static dev.cairn.it.memory.CommandData.MESSAGES;
import static dev.cairn.it.memory.CommandData.PAIRS;
import static dev.cairn.it.memory.CommandData.SMALL_VALUES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.cairn.backup.format.LogHeader;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.client.Range;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.TestSize;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.ThrowingConsumer;
import picocli.CommandLine;

/// Each command that reads or writes data handles the [CommandData] in its default heap. A new
/// command fails [#everyCommandHasACaseOrMovesNoData]. `-Dit.memory.only=REGEX` selects commands.
@Tag("seeded")
final class CommandMemoryIT {
  private static final Pattern ONLY = Pattern.compile(System.getProperty("it.memory.only", ""));

  /// The commands through which no stored keys and values pass.
  private static final List<String> WITHOUT_DATA =
      Stream.of(
              // Servers, and tools that generate their own load.
              "playground, pd, store, http, operator, gateway, drill, sim, txn demo",
              "bench raw, bench bank, bench tpcc, bench txn, bench tso, bench pd",
              // They work on files and machines.
              "help, completion, context, gateway map, cert ca, cert issue, cert renew",
              "cert replace-ca, cert list, cluster check, cluster deploy, cluster apply",
              "cluster upgrade, cluster status, cluster logs, cluster restart, cluster replace",
              "cluster replace-ca, cluster maintenance start, cluster maintenance end",
              "cluster prometheus, cluster stop, cluster destroy",
              // They work on metadata, or leave the data to the stores.
              "status, diagnostics, pd-recover, cert revoke, cert revoked, token create",
              "token list, token revoke, token enable, function deploy, function list",
              "function delete, raw delete, backup list, backup schedule set",
              "backup schedule status, backup schedule run, backup schedule remove, log start",
              "log flush, log pause, log resume, log stop, log truncate",
              "ctl store, ctl store delete, ctl store cancel-delete, ctl store remove-tombstone",
              "ctl store label, ctl store weight, ctl store limit, ctl split, ctl member",
              "ctl member delete, ctl member label, ctl member leader, ctl member leader_priority",
              "ctl health, ctl cluster, ctl format-level, ctl format-level hold",
              "ctl format-level release, ctl encryption, ctl metadata save, ctl hot",
              "ctl config show, ctl config set, ctl top, ctl clients, ctl abort, ctl block",
              "ctl unblock, ctl log, ctl keyspace, ctl keyspace create, ctl keyspace set",
              "ctl quota, ctl quota set, ctl quota delete, ctl fence, ctl fence remove, ctl gc",
              "ctl gc owner, ctl gc remove-barrier, ctl compact, ctl rule show, ctl rule set",
              "ctl rule remove, ctl scheduler list, ctl scheduler add, ctl scheduler set",
              "ctl scheduler remove, ctl scheduler pause, ctl operator list, ctl operator add",
              "ctl operator remove, ctl tso, ctl min-resolved-ts, ctl transfer-region-leader",
              "ctl unsafe-recovery, ctl unsafe remove-failed-stores",
              // It reads a backup with the code of `restore full`.
              "restore abort")
          .flatMap(names -> Stream.of(names.split(", ")))
          .toList();

  @AutoClose private final RealCluster primary = newCluster();
  @AutoClose private final RealCluster standby = newCluster();
  private long emptyTs;
  private long filledTs;

  private record Case(String command, ThrowingConsumer<LaunchedCommand> run) {}

  private static RealCluster newCluster() {
    var options = RealCluster.withStores(1).replicas(1).apiV2();
    return (TestSize.IS_SOAK ? options : options.inProcess()).build();
  }

  /// In order, since some use the results of others.
  private List<Case> cases() {
    return List.of(
        new Case("raw put", put -> putLargest(put, 0, "raw/b/0")),
        new Case("raw cas", cas -> assertThat(putLargest(cas, 1, "raw/b/0")).isOne()),
        new Case("raw get", get -> assertThat(get.run("raw/b/0" + pd())).isOne()),
        new Case("raw scan", scan -> scanToLargeValue(scan, "raw/")),
        new Case("function call", call -> call.run("append raw/b/0 v" + pd())),
        new Case("txn put", put -> putLargest(put, 0, "txn/b/0")),
        new Case("txn get", get -> assertThat(get.run("txn/b/0" + pd())).isOne()),
        new Case("txn scan", scan -> scanToLargeValue(scan, "txn/")),
        new Case("watch", this::watch),
        new Case("export", this::export),
        new Case("import", this::importExports),
        new Case("ctl region", region -> region.run("--check" + pd())),
        new Case("txn delete", delete -> delete(delete, "txn/")),
        new Case("raw delete-range", delete -> delete(delete, "raw/")),
        new Case("undo", this::undo),
        new Case("log status", status -> status.run("--storage " + logDirectory())),
        new Case("backup full", backup -> backup.run("--storage " + file("full") + pd())),
        new Case("backup verify", verify -> verify.run("--storage " + file("full"))),
        new Case("gateway history", this::readHistory),
        new Case(
            "gateway kept", kept -> assertThat(kept.run("--json" + gateway())).isEqualTo(MESSAGES)),
        new Case("gateway replay", replay -> replay.run(1, gateway().strip())),
        new Case("gateway discard", discard -> discard.run("--all" + gateway())),
        new Case("replicate", this::replicate),
        new Case("restore full", restore -> restore(restore, "full/", "--storage " + file("full"))),
        new Case(
            "restore point",
            restore ->
                restore(
                    restore, "point/", "--to " + filledTs + " --storage " + file("scheduled"))));
  }

  @Test
  void everyCommandHasACaseOrMovesNoData() {
    var discard = new PrintWriter(Writer.nullWriter());
    assertThat(names(Main.commandLine(new Console(discard, discard))))
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(WITHOUT_DATA.stream(), cases().stream().map(Case::command)).toList());
  }

  /// A command with subcommands counts too if it does more than ask for one.
  private static Stream<String> names(CommandLine command) {
    var subcommands = command.getSubcommands().values();
    return Stream.concat(
        subcommands.isEmpty() || command.getCommand() instanceof Callable
            ? Stream.of(command.getCommandSpec().qualifiedName().replaceFirst("^cairn ", ""))
            : Stream.empty(),
        subcommands.stream().distinct().flatMap(CommandMemoryIT::names));
  }

  @TestFactory
  Stream<DynamicTest> eachCommandWorksInItsDefaultHeap() {
    primary.start();
    standby.start();
    primary
        .cairn("backup", "schedule", "set", "--wait", "--storage", file("scheduled").toString())
        .assertSuccess();
    try (var client = primary.cairnClient().connect()) {
      emptyTs = client.txn().timestamp();
      CommandData.write(client);
      filledTs = client.txn().timestamp();
    }
    return cases().stream()
        .filter(one -> ONLY.matcher(one.command).find())
        .map(one ->
            dynamicTest(
                one.command,
                () -> one.run.accept(new LaunchedCommand(one.command, primary.home()))));
  }

  private String pd() {
    return " --pd " + primary.pdAddresses();
  }

  private String gateway() {
    return " --config " + file("gateway.toml");
  }

  private Path file(String name) {
    return primary.home().resolve(name);
  }

  private Path logDirectory() throws IOException {
    try (var files = Files.walk(file("scheduled"))) {
      return files
          .filter(one -> one.endsWith(LogHeader.NAME))
          .findFirst()
          .orElseThrow()
          .getParent()
          .getParent();
    }
  }

  private long putLargest(LaunchedCommand put, int exitCode, String key) throws IOException {
    Files.write(put.input(), CommandData.largestValue());
    return put.run(exitCode, key + " --stdin" + pd());
  }

  private void scanToLargeValue(LaunchedCommand scan, String prefix) throws IOException {
    int limit = SMALL_VALUES + TestSize.of(1, LARGE_VALUES / 4);
    assertThat(scan.run("--prefix " + prefix + " --limit " + limit + pd())).isEqualTo(limit);
  }

  private void watch(LaunchedCommand watch) throws IOException {
    var until = " --until " + filledTs + pd();
    assertThat(watch.run("txn/ --from " + emptyTs + until))
        .isGreaterThan(PAIRS + CommandData.VERSIONS);
    if (TestSize.IS_SOAK) {
      assertThat(watch.run("txn/ --snapshot --from " + filledTs + until)).isGreaterThan(PAIRS);
      watch.run("raw/ --raw --snapshot" + until);
    }
  }

  private static List<String> transferModes() {
    return TestSize.IS_SOAK ? List.of("raw", "txn") : List.of("txn");
  }

  private void export(LaunchedCommand export) throws IOException {
    for (var mode : transferModes()) {
      assertThat(export.run("--" + mode + pd())).isEqualTo(PAIRS + 2);
      Files.move(export.output(), file(mode + ".jsonl"), REPLACE_EXISTING);
    }
  }

  private void importExports(LaunchedCommand command) throws IOException {
    for (var mode : transferModes()) {
      command.run(file(mode + ".jsonl") + pd());
      Files.delete(file(mode + ".jsonl"));
    }
  }

  private void delete(LaunchedCommand delete, String prefix) throws IOException {
    delete.run("--prefix " + prefix + pd());
    assertThat(count(primary, prefix)).isZero();
  }

  private void undo(LaunchedCommand undo) throws IOException {
    undo.run("--prefix txn/ --yes --at " + filledTs + pd());
    undo.run("--raw --prefix raw/ --yes --at " + filledTs + pd());
    assertHasAll(primary, "");
  }

  private void readHistory(LaunchedCommand history) throws IOException {
    Files.writeString(file("gateway.toml"), "cairn.pd = ['%s']".formatted(primary.pdAddresses()));
    try (var client = primary.cairnClient().connect()) {
      CommandData.writeGatewayRecords(client);
    }
    assertThat(history.run("d" + gateway()))
        .isEqualTo((long) MESSAGES * CommandData.VALUES_PER_READING);
  }

  private void replicate(LaunchedCommand replicate) throws IOException {
    var clusters = "--from " + primary.pdAddresses() + " --to " + standby.pdAddresses();
    var status = List.of(("replicate --status " + clusters).split(" "));
    try (var process = replicate.start(clusters)) {
      RealCluster.awaiting("the standby is complete")
          .atMost(RealCluster.DEADLINE.multipliedBy(TestSize.of(2, 10)))
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> process.hasExited() || Command.cairn(status).code() == 0);
      assertThat(process.isAlive()).as(process.output()).isTrue();
      replicate.run("--cut-over " + clusters);
    }
    assertHasAll(standby, "");
  }

  private void restore(LaunchedCommand restore, String prefix, String source) throws IOException {
    restore.run(source + " --into-prefix " + prefix + " --pd " + standby.pdAddresses());
    assertHasAll(standby, prefix);
  }

  private static void assertHasAll(RealCluster cluster, String prefix) {
    assertThat(count(cluster, prefix + "raw/")).isEqualTo(PAIRS);
    assertThat(count(cluster, prefix + "txn/")).isEqualTo(PAIRS);
  }

  private static long count(RealCluster cluster, String prefix) {
    try (var client = cluster.cairnClient().connect()) {
      var range = Range.prefix(prefix);
      var scan =
          prefix.endsWith("raw/")
              ? client.raw().scanKeys(range)
              : client.txn().snapshot().scan(range);
      return scan.stream().count();
    }
  }
}
