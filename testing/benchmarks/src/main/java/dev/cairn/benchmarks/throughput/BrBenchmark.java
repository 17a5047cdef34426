package dev.cairn.benchmarks.throughput;

import static dev.cairn.benchmarks.harness.Commands.command;

import com.google.protobuf.ByteString;
import dev.cairn.benchmarks.br.BrChecksum;
import dev.cairn.benchmarks.br.BrClient;
import dev.cairn.benchmarks.br.BrStorage;
import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Commands;
import dev.cairn.benchmarks.harness.Usage;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.client.CairnClient;
import dev.cairn.rpc.tls.Tls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.IntStream;
import kvproto.kvrpcpb.APIVersion;
import picocli.CommandLine.Command;

/// Backup and restore in BR's format against Cairn's own, on one table of incompressible pairs of 1
/// KiB. An operation is one pair. Each command and each run of [BrClient] is a process, whose
/// startup counts. Each restore goes into a new cluster and includes a comparison of checksums.
@Command(name = "br", description = "Backup and restore in BR's format and in Cairn's.")
public final class BrBenchmark extends Comparison {
  private static final String BACKUP = "backup";
  private static final String RESTORE = "restore";
  private static final ByteString TABLE = ByteString.fromHex("748000000000000064");
  private static final ByteString NEW_TABLE = ByteString.fromHex("7480000000000000c8");
  private static final int PAIR_BYTES = 1024;
  private static final int PAIRS_PER_MIB = 1024;
  private static final int BATCH_PAIRS = 256;
  private static final int CALLERS = 8;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  public BrBenchmark() {
    super(new Settings(20, 1024, _ -> 256 * PAIRS_PER_MIB), /* rounds= */ 1);
  }

  @Override
  protected void run() throws IOException, InterruptedException {
    alternate(List.of(this::runRound));
  }

  private void runRound(Workspace backups) throws IOException, InterruptedException {
    var own = backups.directory().resolve("cairn");
    var txn = backups.directory().resolve("txn");
    var tables = backups.directory().resolve("tables");
    try (var source = new Workspace()) {
      var cluster = settings.startCluster(source, "");
      fill(cluster.pd());
      // The two formats share the scan, so the first one would compile it for the other.
      source.run(cairn("backup", cluster, source.directory().resolve("warm-up")));
      source.run(client(Task.BACKUP_TXN, cluster, txn));
      results.add(BACKUP, Results.CAIRN, measure(source, cairn("backup", cluster, own)));
      results.add(BACKUP, "BR, table", measure(source, client(Task.BACKUP_TABLE, cluster, tables)));
    }
    restore(Results.CAIRN, cluster -> cairn("restore", cluster, own));
    restore("BR, table", cluster -> client(Task.RESTORE_TABLE, cluster, tables));
    restore("BR, txn", cluster -> client(Task.RESTORE_TXN, cluster, txn));
    restore("Cairn, BR's files", cluster -> cairn("restore", cluster, txn));
  }

  private void restore(String system, Function<CairnCluster, List<String>> command)
      throws IOException, InterruptedException {
    try (var target = new Workspace()) {
      var cluster = settings.startCluster(target, "");
      var sample = measure(target, command.apply(cluster));
      double peak = Collections.max(cluster.peakResidentMib()).doubleValue();
      results.add(RESTORE, system, sample.with("peak RSS in MiB", peak));
    }
  }

  private void fill(String pd) {
    int batches = Math.ceilDiv(settings.keys(), BATCH_PAIRS);
    try (var client = CairnClient.builder(pd).timeout(TIMEOUT).requestTimeout(TIMEOUT).connect();
        var callers = Executors.newFixedThreadPool(CALLERS)) {
      IntStream.range(0, batches)
          .mapToObj(batch -> CompletableFuture.runAsync(() -> write(client, batch), callers))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  private void write(CairnClient client, int batch) {
    var random = new SplittableRandom(batch);
    int end = Math.min(settings.keys(), (batch + 1) * BATCH_PAIRS);
    client
        .txn()
        .execute(txn -> {
          for (int row = batch * BATCH_PAIRS; row < end; row++) {
            var key = TABLE.concat(ByteString.copyFromUtf8("_r%08d".formatted(row))).toByteArray();
            var value = new byte[PAIR_BYTES - key.length];
            random.nextBytes(value);
            txn.put(key, value);
          }
        });
  }

  private List<String> cairn(String verb, CairnCluster cluster, Path storage) {
    var words = command(settings.serverLauncher(), verb + " full --pd " + cluster.pd());
    words.addAll(List.of("--storage", storage.toString()));
    return words;
  }

  private static List<String> client(Task task, CairnCluster cluster, Path storage) {
    var words = Commands.jvm(Task.class, task + " " + cluster.pd());
    // It only sends requests, so it should take little CPU from the stores.
    words.addAll(1, List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    words.add(storage.toString());
    return words;
  }

  private Results.Sample measure(Workspace workspace, List<String> command) throws IOException {
    var before = Usage.cpu(workspace.servers());
    long start = System.nanoTime();
    workspace.run(command);
    double rate = settings.keys() / secondsSince(start);
    double micros = Usage.cpu(workspace.servers()).minus(before).toNanos() / 1e3;
    return new Results.Sample(rate, micros / settings.keys(), 0)
        .with("MiB/s", rate / PAIRS_PER_MIB);
  }

  /// A command of BR, as a program with the arguments `TASK PD DIRECTORY`.
  enum Task {
    BACKUP_TABLE,
    BACKUP_TXN,
    RESTORE_TABLE,
    RESTORE_TXN;

    static void main(String[] arguments) throws IOException {
      var storage = BrStorage.local(Path.of(arguments[2]));
      try (var br = new BrClient(arguments[1], Tls.NONE, APIVersion.V1, TIMEOUT)) {
        switch (valueOf(arguments[0])) {
          case BACKUP_TABLE -> storage.writeMeta(br.backUpTables(storage, List.of(TABLE), 0));
          case BACKUP_TXN -> storage.writeMeta(br.backUpTxn(storage));
          case RESTORE_TABLE -> {
            var meta = storage.readMeta();
            var rule = BrClient.rule(TABLE, NEW_TABLE);
            br.restoreTables(storage, meta, List.of(rule));
            br.verify(meta, rule);
          }
          case RESTORE_TXN -> {
            var meta = storage.readMeta();
            br.restore(storage, meta);
            var restored = br.checksum(TABLE, TABLE, br.timestamp());
            if (!restored.equals(BrChecksum.ofFiles(meta, ByteString.EMPTY))) {
              throw new IOException("the restored table differs from the backup: " + restored);
            }
          }
        }
      }
    }
  }
}
