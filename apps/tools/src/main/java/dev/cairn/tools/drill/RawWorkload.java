package dev.cairn.tools.drill;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.CairnClient;
import dev.cairn.tools.bench.CheckedWorkload;
import dev.cairn.tools.io.ErrorLine;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/// Clients that each write and read back their own keys in all Regions, without a pause. So one
/// stalled Region soon stalls every client, as in most applications.
final class RawWorkload implements CheckedWorkload {
  private static final int CLIENTS = 16;

  private final Supplier<CairnClient> client;
  private final List<String> prefixes;
  private final List<CountedKey> keys = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final List<String> problems = new CopyOnWriteArrayList<>();
  private final LongAdder completed = new LongAdder();
  private volatile boolean stopping;

  /// @param client available once the cluster has started
  RawWorkload(Supplier<CairnClient> client, int regions) {
    this.client = client;
    this.prefixes = DrillWorkload.prefixes(regions);
  }

  @Override
  public String unit() {
    return "raw requests";
  }

  @Override
  public List<ByteString> splitKeys(int regions) {
    return DrillWorkload.splitKeys(regions);
  }

  @Override
  public void start() {
    for (int i = 0; i < CLIENTS; i++) {
      String name = System.currentTimeMillis() + "-" + i;
      var own = prefixes.stream().map(prefix -> new CountedKey(prefix + name)).toList();
      keys.addAll(own);
      threads.add(Thread.ofVirtual().start(() -> work(own)));
    }
  }

  /// A client stops at its first problem.
  private void work(List<CountedKey> own) {
    var random = new SplittableRandom();
    try {
      while (!stopping) {
        own.get(random.nextInt(own.size())).write(client.get().raw());
        if (!check(own.get(random.nextInt(own.size())))) {
          return;
        }
        completed.add(2);
      }
    } catch (CairnException failed) {
      problems.add("a client saw: " + ErrorLine.of(failed));
    }
  }

  private boolean check(CountedKey key) {
    String violation = key.check(client.get().raw());
    if (violation != null) {
      problems.add(violation);
    }
    return violation == null;
  }

  @Override
  public long completed() {
    return completed.sum();
  }

  @Override
  public List<String> stopAndCheck() throws InterruptedException {
    stopping = true;
    for (var thread : threads) {
      thread.join();
    }
    keys.forEach(this::check);
    return List.copyOf(problems);
  }

  @Override
  public void close() {
    stopping = true;
  }
}
