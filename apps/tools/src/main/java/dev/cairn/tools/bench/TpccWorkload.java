package dev.cairn.tools.bench;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.RemoteTxnCluster;
import dev.cairn.client.txn.TxnClient;
import dev.cairn.client.txn.TxnConfig;
import dev.cairn.tools.bench.tpcc.Terminal;
import dev.cairn.tools.bench.tpcc.TpccConsistencyCheck;
import dev.cairn.tools.bench.tpcc.TpccLoader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// TPC-C on one warehouse, checked by the specification's consistency conditions.
public final class TpccWorkload implements CheckedWorkload {
  private static final int TERMINALS = 16;

  private final RemoteTxnCluster transport;
  private final TxnClient client;
  private final TpccRun run = new TpccRun();
  private final List<Thread> threads = new ArrayList<>();

  /// @param timeout how long a request is retried
  public TpccWorkload(ClusterConnection cluster, Duration timeout) {
    this.transport = new RemoteTxnCluster(cluster);
    this.client = RemoteTxnCluster.client(transport, TxnConfig.DEFAULT.withTimeout(timeout));
  }

  @Override
  public String unit() {
    return "TPC-C transactions";
  }

  @Override
  public List<ByteString> splitKeys(int regions) {
    return TpccLoader.splitKeys(regions - 1).stream()
        .map(key -> ByteString.copyFrom(MemComparable.encode(key.toByteArray())))
        .toList();
  }

  @Override
  public void start() {
    new TpccLoader(client, 1).load(TERMINALS);
    var random = new SplittableRandom();
    for (int i = 0; i < TERMINALS; i++) {
      var terminal = new Terminal(client, true, random.split(), 1, 1);
      threads.add(Thread.ofVirtual().start(() -> run.work(terminal)));
    }
  }

  @Override
  public long completed() {
    return run.completed();
  }

  @Override
  public List<String> stopAndCheck() throws InterruptedException {
    run.stop();
    for (var thread : threads) {
      thread.join();
    }
    var problems = new ArrayList<String>();
    TpccConsistencyCheck.run(client, 1, TERMINALS)
        .forEach((condition, detail) -> problems.add("inconsistent: " + condition + ": " + detail));
    var loss = run.dataLoss();
    if (loss != null) {
      problems.add("inconsistent: " + loss.getMessage());
    }
    if (run.abandoned() > 0) {
      problems.add(run.abandoned() + " transactions timed out or have an unknown outcome");
    }
    return problems;
  }

  @Override
  public void close() {
    run.stop();
    transport.close();
  }
}
