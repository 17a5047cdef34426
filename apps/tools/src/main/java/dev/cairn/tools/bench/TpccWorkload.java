package dev.cairn.tools.bench;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.client.CairnClient;
import dev.cairn.tools.bench.tpcc.Terminal;
import dev.cairn.tools.bench.tpcc.TpccConsistencyCheck;
import dev.cairn.tools.bench.tpcc.TpccLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/// TPC-C on one warehouse, checked by the specification's consistency conditions.
public final class TpccWorkload implements CheckedWorkload {
  private static final int TERMINALS = 16;

  private final Supplier<CairnClient> client;
  private final TpccRun run = new TpccRun();
  private final List<Thread> threads = new ArrayList<>();

  /// @param client of API V1; available once the cluster has started
  public TpccWorkload(Supplier<CairnClient> client) {
    this.client = client;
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
    new TpccLoader(client.get().txn(), 1).load(TERMINALS);
    var random = new SplittableRandom();
    for (int i = 0; i < TERMINALS; i++) {
      var terminal = new Terminal(client.get().txn(), true, random.split(), 1, 1);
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
    TpccConsistencyCheck.run(client.get().txn(), 1, TERMINALS)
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
  }
}
