package dev.cairn.tools.drill;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Interrupts;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.tools.drill.SiteWrite.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

/// The clients of `site-down`. Each writes new keys, whose values equal them, and records the
/// outcome.
final class SiteWorkload implements AutoCloseable {
  private static final String PREFIX = DrillWorkload.PREFIX + "site/";
  private static final int WRITERS_PER_KIND = 4;
  private static final Duration PAUSE = Duration.ofMillis(10);

  private final CairnClient primary;
  private final int regions;
  private final Queue<SiteWrite> writes = new ConcurrentLinkedQueue<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean isStopping;

  SiteWorkload(CairnClient primary, int regions) {
    this.primary = primary;
    this.regions = regions;
  }

  /// Bounds that divide both the raw and the transactional keys.
  static List<ByteString> splitKeys(int regions) {
    return IntStream.range(1, regions)
        .mapToObj(region -> KeyCodec.TXN.toStored(ByteString.copyFromUtf8(prefix(region))))
        .map(key -> ByteString.copyFrom(key.bytes()))
        .toList();
  }

  /// Eight bytes, which the encoding of transactional keys leaves unchanged.
  private static String prefix(int region) {
    return PREFIX + "%03d".formatted(region);
  }

  /// The pairs of the workload that a cluster has, of both kinds.
  static Map<String, String> read(CairnClient cluster) {
    var pairs = new HashMap<String, String>();
    var range = Range.prefix(PREFIX);
    for (var scan : List.of(cluster.txn().snapshot().scan(range), cluster.raw().scan(range))) {
      scan.forEach(pair -> pairs.put(pair.keyString(), pair.valueString()));
    }
    return pairs;
  }

  void start() {
    for (var kind : Kind.values()) {
      for (int number = 1; number <= WRITERS_PER_KIND; number++) {
        int writer = number;
        var name = SiteWrite.nameOf(kind, writer);
        threads.add(Thread.ofPlatform().name(name).daemon().start(() -> run(kind, writer)));
      }
    }
  }

  private void run(Kind kind, int writer) {
    try {
      for (int sequence = 1; !isStopping; sequence++) {
        writes.add(kind == Kind.TXN ? commit(writer, sequence) : put(writer, sequence));
        Thread.sleep(PAUSE);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private SiteWrite commit(int writer, int sequence) {
    var name = SiteWrite.nameOf(Kind.TXN, writer) + "/" + sequence;
    var keys = List.of(key(sequence, name + "/a"), key(sequence + writer, name + "/b"));
    try (var transaction = primary.txn().begin()) {
      keys.forEach(key -> transaction.put(key, key));
      return new SiteWrite(Kind.TXN, writer, sequence, keys, true, transaction.commit());
    } catch (CairnException _) {
      return new SiteWrite(Kind.TXN, writer, sequence, keys, false, SiteWrite.NO_TIMESTAMP);
    }
  }

  private SiteWrite put(int writer, int sequence) {
    var key = key(sequence, SiteWrite.nameOf(Kind.RAW, writer) + "/" + sequence);
    boolean isAcknowledged = false;
    try {
      primary.raw().put(key, key);
      isAcknowledged = true;
      return new SiteWrite(
          Kind.RAW, writer, sequence, List.of(key), true, primary.txn().timestamp());
    } catch (CairnException _) {
      return new SiteWrite(
          Kind.RAW, writer, sequence, List.of(key), isAcknowledged, SiteWrite.NO_TIMESTAMP);
    }
  }

  private String key(int position, String name) {
    return prefix(position % regions) + "/" + name;
  }

  /// Lets no client start another write.
  void stop() {
    isStopping = true;
  }

  /// Waits for the running writes, and returns all.
  List<SiteWrite> finish() {
    close();
    return List.copyOf(writes);
  }

  @Override
  public void close() {
    stop();
    try {
      for (var thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      throw Interrupts.failure("interrupted", e);
    }
  }
}
