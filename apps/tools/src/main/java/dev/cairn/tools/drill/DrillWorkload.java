package dev.cairn.tools.drill;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.RawKv;
import dev.cairn.client.policy.CircuitBreakerPolicy;
import dev.cairn.tools.io.ErrorLine;
import dev.cairn.tools.io.WriteRetries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The clients of a drill: one writer per key prefix, and several readers of all keys on separate
/// connections. Requests are retried as long as in the official clients; a failure after that
/// counts as a client error. Thread-safe.
final class DrillWorkload implements AutoCloseable {
  /// The prefix of all keys that drills write.
  static final String PREFIX = "cairn-drill/";

  /// How long the official clients retry a request.
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final Duration PAUSE = Duration.ofMillis(10);
  private static final int KEYS_PER_WRITER = 8;
  private static final int READERS = 4;
  private static final int PROBLEMS_MAX = 20;

  private final RawKv writing;
  private final RawKv reading;
  private final String name;
  private final DowntimeTracker writes;
  private final List<CountedKey> keys = new CopyOnWriteArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final List<String> problems = new CopyOnWriteArrayList<>();
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong errors = new AtomicLong();
  private volatile boolean stopping;

  /// Starts the clients.
  ///
  /// @param reading of a separate client, so that readers do not share the writers' Region cache
  /// @param prefixes the key prefixes, one per writer
  /// @param name unique to this load
  /// @param writes records each successful write, by prefix
  DrillWorkload(
      RawKv writing, RawKv reading, List<String> prefixes, String name, DowntimeTracker writes) {
    this.writing = writing;
    this.reading = reading;
    this.name = name;
    this.writes = writes;
    prefixes.forEach(prefix -> start(() -> write(prefix)));
    for (int i = 0; i < READERS; i++) {
      var random = new SplittableRandom(i);
      start(() -> read(random));
    }
  }

  /// Connects without circuit breakers, whose open time would count as downtime of the cluster.
  static CairnClient connect(List<String> pd) {
    return CairnClient.builder(String.join(",", pd))
        .apiVersion(ApiVersion.V1)
        .timeout(TIMEOUT)
        .connectTimeout(TIMEOUT)
        .circuitBreaker(CircuitBreakerPolicy.DISABLED)
        .ioThreads(1)
        .connect();
  }

  /// The key prefix with this number; each may get its own Region.
  static String prefix(int number) {
    return "%s%03d/".formatted(PREFIX, number);
  }

  /// The first `count` prefixes.
  static List<String> prefixes(int count) {
    var prefixes = new ArrayList<String>();
    for (int i = 0; i < count; i++) {
      prefixes.add(prefix(i));
    }
    return prefixes;
  }

  /// The split keys that give each of the first `count` prefixes its own Region.
  static List<ByteString> splitKeys(int count) {
    return prefixes(count).stream().skip(1).map(ByteString::copyFromUtf8).toList();
  }

  private void start(Runnable task) {
    threads.add(Thread.ofVirtual().start(task));
  }

  private void write(String prefix) {
    var ownKeys = new @Nullable CountedKey[KEYS_PER_WRITER];
    int made = 0;
    for (int turn = 0; !stopping; turn = (turn + 1) % KEYS_PER_WRITER) {
      var key = ownKeys[turn];
      if (key == null) {
        key = new CountedKey(prefix + name + "/" + made++);
        keys.add(key);
        ownKeys[turn] = key;
      }
      long startNanos = System.nanoTime();
      try {
        key.write(writing);
        acknowledged.incrementAndGet();
        writes.recordSuccess(prefix, startNanos, System.nanoTime());
      } catch (CairnException failed) {
        onFailure(failed);
        ownKeys[turn] = null;
      }
      pause();
    }
  }

  private void read(SplittableRandom random) {
    while (!stopping) {
      if (!keys.isEmpty()) {
        check(keys.get(random.nextInt(keys.size())));
      }
      pause();
    }
  }

  private void check(CountedKey key) {
    try {
      var violation = key.check(reading);
      if (violation != null) {
        addProblem(violation);
      }
    } catch (CairnException failed) {
      onFailure(failed);
    }
  }

  private void onFailure(CairnException failure) {
    errors.incrementAndGet();
    addProblem("a client saw: " + ErrorLine.of(failure));
  }

  private void addProblem(String what) {
    if (problems.size() < PROBLEMS_MAX) {
      problems.add(what);
    }
  }

  private static void pause() {
    try {
      Thread.sleep(PAUSE);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits for running requests, then reads every key that was written.
  void stopAndCheck() {
    stopping = true;
    for (var thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
    keys.forEach(this::check);
  }

  /// Deletes every key that was written.
  void removeAll() {
    keys.forEach(key -> WriteRetries.run(TIMEOUT, () -> writing.delete(key.key())));
  }

  /// Aborts running requests.
  @Override
  public void close() {
    stopping = true;
    threads.forEach(Thread::interrupt);
  }

  long acknowledged() {
    return acknowledged.get();
  }

  /// The number of requests that failed after all retries.
  long errors() {
    return errors.get();
  }

  /// The first few violations.
  List<String> problems() {
    return List.copyOf(problems);
  }
}
