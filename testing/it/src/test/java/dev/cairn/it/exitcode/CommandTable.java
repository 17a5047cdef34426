package dev.cairn.it.exitcode;

import static dev.cairn.it.exitcode.Row.Trait.RETRIES_LONG;
import static dev.cairn.it.exitcode.Row.Trait.SENSITIVE_TO_PAUSES;
import static dev.cairn.it.exitcode.Row.change;
import static dev.cairn.it.exitcode.Row.report;
import static java.util.Map.entry;

import dev.cairn.client.Range;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;

/// A row for each command of `cairn`, or the reason why it has none. In an observation, `c` is the
/// cluster and `out` is the command's output.
///
/// Two modes succeed only on a cluster that has lost data, and have their own tests: an unsafe
/// recovery (`LostQuorumIT`) and the recovery of PD (`PdRecoverIT`).
final class CommandTable {
  private static final String KEYSPACES = "/pd/api/v2/keyspaces";
  private static final String CLIENTS = "/dashboard/api/clients";
  private static final String RECOVERY = "/admin/unsafe/remove-failed-stores/plan";

  /// The commands without a row, each with its reason and any test that covers it.
  static final Map<String, String> EXEMPT =
      Map.ofEntries(
          entry("help", "needs no cluster: MainTest"),
          entry("completion", "needs no cluster: CommandLineFaultsTest"),
          entry("context", "needs no cluster: StatusCommandsTest"),
          entry("sim", "needs no cluster: SimCommandTest"),
          entry("cert ca", "needs no cluster"),
          entry("cert replace-ca", "needs no cluster"),
          entry("cert issue", "needs no cluster"),
          entry("cert renew", "needs no cluster"),
          entry("cert list", "needs no cluster"),
          entry("cert revoke", "needs mutual TLS: RevocationIT"),
          entry("cert revoked", "needs mutual TLS: RevocationIT"),
          entry("backup list", "needs no cluster: FullBackupTest"),
          entry("backup verify", "needs no cluster: FullBackupTest"),
          entry("log truncate", "needs no cluster: LogBackupCommandTest"),
          entry("pd", "is a server: BadStartIT"),
          entry("store", "is a server: BadStartIT"),
          entry("playground", "starts its own cluster: PlaygroundIT"),
          entry("drill", "causes its own faults: DrillIT"),
          entry("operator", "is a server and needs Kubernetes: ShortOperatorIT"),
          entry("http", "is a server: HttpBankIT"),
          entry("token create", "its effect needs an HTTP server with roles: HttpRolesIT"),
          entry("token enable", "its effect needs a recovery of PD: PdRecoverIT"),
          entry("token list", "its effect needs an HTTP server with roles: HttpRolesIT"),
          entry("token revoke", "its effect needs an HTTP server with roles: HttpRolesIT"),
          entry("gateway", "is a server: GatewayIT"),
          entry("gateway history", "reads what a gateway has stored: GatewayIT"),
          entry("gateway kept", "takes its cluster from a gateway's file: GatewayCommandsTest"),
          entry("gateway replay", "takes its cluster from a gateway's file: GatewayCommandsTest"),
          entry("gateway discard", "takes its cluster from a gateway's file: GatewayCommandsTest"),
          entry("gateway map", "needs no cluster: MapCommandTest"),
          entry("cluster check", "needs SSH hosts: HostCommandsIT"),
          entry("cluster logs", "needs SSH hosts: HostCommandsIT"),
          entry("cluster deploy", "needs SSH hosts: ShortSshClusterIT"),
          entry("cluster apply", "needs SSH hosts: ShortSshClusterIT"),
          entry("cluster upgrade", "needs SSH hosts: SshClusterIT"),
          entry("cluster status", "needs SSH hosts: SshClusterIT"),
          entry("cluster stop", "needs SSH hosts: SshClusterIT"),
          entry("cluster restart", "needs SSH hosts: ProceduresIT"),
          entry("cluster replace", "needs SSH hosts: ProceduresIT"),
          entry("cluster maintenance start", "needs SSH hosts: ProceduresIT"),
          entry("cluster maintenance end", "needs SSH hosts: ProceduresIT"),
          entry("cluster replace-ca", "needs SSH hosts: ShortSshClusterIT"),
          entry("cluster prometheus", "needs SSH hosts: ShortSshClusterIT"),
          entry("cluster destroy", "needs SSH hosts: ShortSshClusterIT"),
          entry("ctl abort", "needs a transaction that holds locks: AbortCommandTest"),
          entry("bench pd", "needs a PD without a cluster: DashboardBenchmarkIT"),
          entry("bench tpcc", "loads 100 MB: TpccIT"));

  /// The stages run one after the other. The sequences of a stage run at the same time, and the
  /// rows of a sequence in order.
  static final List<List<List<Row>>> STAGES =
      List.of(
          join(each(pdReports()), each(storeReports())),
          join(feeds(), settings(), scheduling()),
          join(writes(), bulkWrites()),
          List.of(storeRemoval()),
          List.of(members()));

  private CommandTable() {}

  static List<Row> rows() {
    return STAGES.stream().flatMap(List::stream).flatMap(List::stream).toList();
  }

  private static List<Row> pdReports() {
    return List.of(
        report("status", (c, out) -> c.allStoresAreUp() && out.contains("3 of 3 healthy"))
            .with(SENSITIVE_TO_PAUSES),
        report("ctl store", (c, out) -> out.contains(c.store(2).address())),
        report(
            "ctl store limit", (c, out) -> out.lines().count() == c.pd("/stores/limit").size() + 1),
        report("ctl region", (c, out) -> out.contains("\n" + c.variable("$REGION") + " ")),
        report("ctl member", (c, out) -> out.contains(c.pd("/leader").path("member_id").asText())),
        report("ctl member leader", (c, out) -> c.pdHas("/leader", "/name", out.strip())),
        report("ctl health", (c, out) -> out.contains(c.pd("/leader").path("member_id").asText())),
        report("ctl cluster", (c, out) -> out.contains(c.pd("/cluster").path("id").asText())),
        report("ctl format-level", (c, out) -> out.contains("active " + c.variable("$LEVEL"))),
        report("ctl hot store", (c, out) -> out.contains("\n" + c.variable("$STORE0") + " ")),
        report("ctl config show", (_, out) -> matches(out, "max-replicas +3")),
        report("ctl log", (c, out) -> matches(out, "pd-1 +" + c.pd("/admin/log").asText())),
        report("ctl keyspace", (_, out) -> matches(out, "DEFAULT +enabled")),
        report("ctl gc", (c, out) -> out.contains(c.pd("/gc").at("/scopes/0/owner").asText())),
        report("ctl rule show", (_, out) -> matches(out, "pd +default .* voter +3")),
        report(
            "ctl scheduler list",
            (c, out) -> out.lines().count() == c.pd("/schedulers").size() + 1),
        report(
            "ctl tso",
            (c, out) ->
                isPast(c, number(out)) && number(out) > Long.parseLong(c.variable("$AFTER"))),
        report(
            "ctl min-resolved-ts", (c, out) -> out.contains("not yet") || isPast(c, number(out))),
        report("ctl unsafe-recovery show", CommandTable::saysNoRecovery),
        report("ctl unsafe remove-failed-stores show", CommandTable::saysNoRecovery),
        report(
            "ctl metadata save $OUT/meta", (c, _) -> c.read("meta").contains(c.store(0).address())),
        report(
                "pd-recover --status",
                (c, out) -> out.contains("serves cluster " + c.pd("/cluster").path("id")))
            .with(RETRIES_LONG));
  }

  private static List<Row> storeReports() {
    return List.of(
        report("diagnostics $OUT/bundle.zip", (c, _) -> metricsPages(c, "bundle.zip") == 4),
        report("ctl region --check", (c, out) -> c.allStoresAreUp() && out.contains("3 replicas")),
        report(
            "ctl encryption", (c, out) -> c.allStoresAreUp() && matches(out, "pd-1 .* plaintext")),
        report("ctl top --interval 1 --rounds 1", (c, _) -> c.allStoresAreUp()),
        report("ctl config show --store $STORE1", (c, out) -> out.contains(c.store(1).address())),
        report("raw get r/old", (c, out) -> out.equals(c.raw("r/old") + "\n")),
        report("raw scan --prefix r/", (c, out) -> c.hasQuorum() && out.lines().count() == 3),
        report("txn get t/old", (c, out) -> out.equals(c.txn("t/old") + "\n")),
        report("txn scan --prefix t/", (c, out) -> c.hasQuorum() && out.lines().count() == 2),
        report(
            "export --raw --prefix r/ $OUT/raw.out",
            (c, _) -> c.read("raw.out").contains("raw-value")),
        report(
            "export --txn --prefix t/ $OUT/txn.out",
            (c, _) -> c.read("txn.out").contains("txn-value")),
        report("watch t/ --from $BEFORE --until $AFTER", (_, out) -> out.contains("txn-value"))
            .with(RETRIES_LONG));
  }

  /// Nothing else in this stage changes keys, so these commands have a complete history to copy.
  private static List<List<Row>> feeds() {
    return List.of(
        List.of(
            change(
                "log start --storage $OUT/log",
                (c, _) -> c.logIsRunning() && Files.exists(c.output("log"))),
            report(
                "log status",
                (c, out) ->
                    out.contains("no log backup task") ? !c.log().hasTask() : c.logIsRunning()),
            change(
                "log flush",
                (c, _) ->
                    c.hasQuorum()
                        && c.log().getTask().getCheckpoint() > c.log().getTask().getStartTs()),
            change("log pause", (c, _) -> c.log().getTask().getPaused()),
            change("log resume", (c, _) -> c.logIsRunning()),
            change("log stop", (c, _) -> !c.log().hasTask()),
            // After the log's rows, since a schedule starts a log of its own.
            change("backup schedule set --storage $OUT/scheduled", (c, _) -> c.hasBackupSchedule()),
            change("backup schedule run", (c, _) -> c.hasBackupSchedule()),
            report(
                "backup schedule status",
                (c, out) -> out.contains("has no backup schedule") != c.hasBackupSchedule()),
            change("backup schedule remove", (c, _) -> !c.hasBackupSchedule())),
        List.of(
            report("replicate --status", (c, _) -> c.standbyHasTheData()),
            report("replicate --verify", (c, _) -> c.hasQuorum() && c.standbyHasTheData()),
            change(
                    "replicate --cut-over",
                    (c, _) -> c.standbyHasTheData() && c.replicatorEnds() && c.removeCutOverFence())
                .with(RETRIES_LONG),
            // Not beside the cut-over, which leaves a primary with another fence as it is.
            report("ctl fence", (c, out) -> out.contains("DEFAULT") == c.hasFence())
                .given(ClusterObserver::fenceKeyspace),
            change("ctl fence remove --keyspace DEFAULT", (c, _) -> !c.hasFence())),
        List.of(
            change(
                "backup full --storage $OUT/full --retry-timeout $SECONDS",
                (c, _) -> c.hasQuorum() && c.backupIsIntact("full"))));
  }

  private static List<List<Row>> settings() {
    return List.of(
        List.of(
            change(
                "ctl config set leader-schedule-limit 7",
                (c, _) -> c.pdHas("/config", "/schedule/leader-schedule-limit", "7")),
            change(
                "ctl config set --store all slow-log-threshold 77s",
                (c, _) ->
                    c.allStores(
                        store -> store.get("/config/changed").body().contains("slow-log")))),
        List.of(
            change(
                "ctl format-level hold $LEVEL",
                (c, _) -> c.pdHas("/format-level", "/hold", c.variable("$LEVEL"))),
            change(
                "ctl format-level release", (c, _) -> !c.pd("/format-level").hasNonNull("hold"))),
        List.of(
            change(
                "ctl keyspace create shop",
                (c, _) -> c.pdHas(KEYSPACES + "/shop", "/state", "ENABLED")),
            change(
                "ctl keyspace set shop disabled",
                (c, _) -> c.pdHas(KEYSPACES + "/shop", "/state", "DISABLED"))),
        List.of(
            change(
                "ctl quota set --name app 4321",
                (c, _) -> c.pdHas("/quotas", "/0/ru_per_sec", "4321")),
            report(
                "ctl quota", (c, out) -> out.contains("4321") == c.pdMentions("/quotas", "4321")),
            change("ctl quota delete --name app", (c, _) -> c.pd("/quotas").isEmpty())),
        List.of(
            change(
                "ctl block intruder",
                (c, _) -> c.allStoresAreUp() && c.pdMentions(CLIENTS, "intruder")),
            report(
                "ctl clients",
                (c, out) -> out.contains("intruder") == c.pdMentions(CLIENTS, "intruder")),
            change(
                "ctl unblock intruder",
                (c, _) -> c.allStoresAreUp() && !c.pdMentions(CLIENTS, "intruder"))),
        List.of(
            change("ctl gc owner client", (c, _) -> c.pdHas("/gc", "/scopes/0/owner", "client")),
            change("ctl gc remove-barrier abandoned", (c, _) -> !c.pdMentions("/gc", "abandoned"))
                .given(c -> c.holdGc("abandoned"))),
        List.of(
            change("pd-recover --resume", (c, _) -> !c.pdMentions("/gc", "pd-recover"))
                .with(RETRIES_LONG)));
  }

  private static List<List<Row>> scheduling() {
    var store = "/store/$STORE0";
    var label = "label-scheduler";
    return List.of(
        List.of(
            change(
                "ctl store label $STORE0 disk=hdd",
                (c, _) -> c.pdHas(store, "/store/labels/0/value", "hdd")),
            change(
                "ctl store limit disk=hdd 41",
                (c, _) ->
                    c.pdHas("/stores/limit", "/" + c.variable("$STORE0") + "/add-peer", "41")),
            change(
                "ctl store weight $STORE0 2 3",
                (c, _) -> c.pd(store).at("/status/region_weight").asInt() == 3)),
        List.of(
            change("ctl rule set $IN/rule.json", (c, _) -> c.pdMentions("/config/rules", "a?b")),
            change("ctl rule remove extra a?b", (c, _) -> !c.pdMentions("/config/rules", "a?b"))),
        List.of(
            change("ctl scheduler add " + label, (c, _) -> c.pdMentions("/schedulers", label)),
            change(
                "ctl scheduler pause " + label + " 600",
                (c, _) -> c.pdMentions("/schedulers?status=paused", label)),
            change("ctl scheduler remove " + label, (c, _) -> !c.pdMentions("/schedulers", label)),
            change(
                "ctl scheduler set balance-leader-scheduler batch 7",
                (c, _) -> c.pdHas("/scheduler-config/balance-leader-scheduler", "/batch", "7"))),
        List.of(change("ctl transfer-region-leader $REGION $STORE1", (c, _) -> c.leads(1))));
  }

  private static List<List<Row>> writes() {
    return List.of(
        List.of(change("raw put r/put v", (c, _) -> c.raw("r/put").equals("v"))),
        List.of(change("raw cas r/cas v", (c, _) -> c.raw("r/cas").equals("v"))),
        List.of(change("raw delete r/delete", (c, _) -> c.raw("r/delete").isEmpty())),
        List.of(
            change("raw delete-range --prefix r/range/", (c, _) -> c.raw("r/range/1").isEmpty())),
        List.of(change("txn put t/put v", (c, _) -> c.txn("t/put").equals("v"))),
        List.of(change("txn delete t/delete", (c, _) -> c.txn("t/delete").isEmpty())),
        List.of(change("txn delete --prefix v/all/", (c, _) -> c.txn("v/all/1").isEmpty())),
        List.of(
            change(
                "undo --prefix v/undo/ --at $PAST --yes", (c, _) -> c.txn("v/undo/1").isEmpty())),
        List.of(change("txn demo", (c, _) -> c.txn("demo/bob").equals("110"))),
        List.of(change("function call append r/append v", (c, _) -> c.raw("r/append").equals("v"))),
        List.of(
            change(
                "function deploy pop $IN/pop.wat --wait $SECONDSs", (c, _) -> c.hasFunction("pop")),
            report("function list", (c, out) -> out.contains("pop") == c.hasFunction("pop")),
            change("function delete pop", (c, _) -> !c.hasFunction("pop"))));
  }

  private static List<List<Row>> bulkWrites() {
    var bench = " --callers 1 --duration 500ms";
    return List.of(
        List.of(
            change("import --raw $IN/raw.jsonl", (c, _) -> c.raw("r/import").equals("v"))
                .with(RETRIES_LONG)),
        List.of(change("import --txn $IN/txn.jsonl", (c, _) -> c.txn("t/import").equals("v"))),
        List.of(
            change(
                    "restore full --storage $IN/full --prefix u/full/",
                    (c, _) -> c.txn("u/full/k").equals("in-full"))
                .with(RETRIES_LONG),
            change(
                    "restore point --full $IN/full --log $IN/log --to latest --prefix u/point/",
                    (c, _) -> c.txn("u/point/k").equals("in-log"))
                .with(RETRIES_LONG),
            change("restore abort", (c, _) -> !c.hasUnfinishedRestore())
                .given(ClusterObserver::recordUnfinishedRestore)),
        List.of(
            change("ctl compact --cf lock", (c, out) -> c.allStoresAreUp() && out.contains("MiB"))),
        List.of(
            change(
                "ctl split --txn --scatter z",
                (c, out) ->
                    c.pdMentions("/regions", "7A00000000000000F8")
                        && out.contains("only requested"))),
        List.of(
            change(
                    "bench raw --keys 1 --gets 50 --warm-up 1ms" + bench,
                    (c, out) -> hasBenchmarkKey(c) && counts(out, "(put|get)"))
                .with(SENSITIVE_TO_PAUSES)),
        List.of(
            change(
                    "bench bank --accounts 2" + bench,
                    (c, out) -> c.hasQuorum() && counts(out, "transfer"))
                .with(SENSITIVE_TO_PAUSES)),
        List.of(
            change(
                    "bench txn put --keys 1 --warm-up 1ms" + bench,
                    (c, out) -> c.hasQuorum() && counts(out, "put"))
                .with(SENSITIVE_TO_PAUSES)),
        List.of(
            report("bench tso --warm-up 1ms" + bench, (_, out) -> counts(out, "request"))
                .with(SENSITIVE_TO_PAUSES)));
  }

  private static List<Row> storeRemoval() {
    var state = "/store/state_name";
    var operator = "/operators/$REGION";
    return List.of(
        // The store does not exist, so the operator keeps running.
        change(
                "ctl operator add add-learner $REGION 901",
                (c, out) -> c.pdMentions(operator, "901") && out.contains("only requested"))
            .given(c -> {
              c.send("POST", "/config", "{\"replica-schedule-limit\": 0, \"max-replicas\": 2}")
                  .assertOk();
              // The earlier split may still be scattering this Region.
              var _ = c.send("DELETE", "/operators/$REGION", "");
              c.registerStore(901);
            }),
        report(
            "ctl operator list",
            (c, out) -> out.contains("901") == c.pdMentions("/operators", "901")),
        change("ctl operator remove $REGION", (c, _) -> !c.pdMentions("/operators", "901")),
        change("ctl store delete $STORE0", (c, _) -> c.pdHas("/store/$STORE0", state, "Offline")),
        change("ctl store cancel-delete $STORE0", (c, _) -> c.pdHas("/store/$STORE0", state, "Up")),
        change("ctl store remove-tombstone", (c, _) -> c.pdMentions("/store/902", "not found"))
            .given(c -> {
              c.registerStore(902);
              c.send("DELETE", "/store/902?force", "").assertOk();
              RealCluster.awaiting("a tombstone")
                  .until(() -> c.pdHas("/store/902", state, "Tombstone"));
            }));
  }

  private static List<Row> members() {
    return List.of(
        change("ctl member leader transfer pd-2", (c, _) -> c.pdHas("/leader", "/name", "pd-2"))
            .given(ClusterObserver::joinPd),
        change("ctl member leader resign", (c, _) -> c.pdHas("/leader", "/name", "pd-1"))
            .given(c -> c.makePdLeader("pd-2")),
        change(
                "ctl member leader_priority pd-1 5",
                (c, _) -> c.pdMentions("/members", "\"leader_priority\":5"))
            .given(c -> c.makePdLeader("pd-1")),
        change(
            "ctl member label pd-1 rack=7", (c, _) -> c.pdMentions("/members", "\"rack\":\"7\"")),
        change("ctl member delete name pd-2", (c, _) -> !c.pdMentions("/members", "pd-2")));
  }

  private static List<List<Row>> each(List<Row> rows) {
    return rows.stream().map(List::of).toList();
  }

  @SafeVarargs
  @SuppressWarnings("varargs") // The array is only read.
  private static List<List<Row>> join(List<List<Row>>... parts) {
    return Arrays.stream(parts).flatMap(List::stream).toList();
  }

  private static boolean matches(String output, String regex) {
    return Pattern.compile(regex).matcher(output).find();
  }

  /// Whether a benchmark's table shows a success of this operation.
  private static boolean counts(String output, String operation) {
    return matches(output, "(?m)^" + operation + " +[1-9]");
  }

  /// The first cell of a table's last row.
  private static long number(String table) {
    return Long.parseLong(table.lines().toList().getLast().split(" ", -1)[0]);
  }

  private static boolean isPast(ClusterObserver cluster, long timestamp) {
    return timestamp < cluster.client().txn().timestamp();
  }

  private static boolean saysNoRecovery(ClusterObserver cluster, String output) {
    return output.contains("No unsafe recovery") && !cluster.pdHas(RECOVERY, "/state", "running");
  }

  private static boolean hasBenchmarkKey(ClusterObserver cluster) {
    return cluster.client().raw().scan(Range.prefix("bench-k/")).iterator().hasNext();
  }

  private static long metricsPages(ClusterObserver cluster, String name) {
    try (var zip = new ZipFile(cluster.output(name).toFile())) {
      return zip.stream().filter(entry -> entry.getName().endsWith("/metrics.txt")).count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
