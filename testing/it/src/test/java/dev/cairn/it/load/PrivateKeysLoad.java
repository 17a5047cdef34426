package dev.cairn.it.load;

import dev.cairn.it.cluster.LoadThrottle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.tikv.raw.RawKVClient;
import org.tikv.shade.com.google.protobuf.ByteString;

/// A workload on a private key range, so that every result is predictable. Runs single, batch and
/// scan operations, and records each failed call and wrong result.
public final class PrivateKeysLoad implements AutoCloseable {
  /// The number of keys per user.
  public static final int COUNT = 300;

  private static final int BATCH = 40;

  private final RawKVClient client;
  private final int user;
  private final SplittableRandom random;
  private final TreeMap<Integer, ByteString> expected = new TreeMap<>();
  private final AtomicLong completed = new AtomicLong();
  private final Queue<String> errors = new ConcurrentLinkedQueue<>();
  private final Thread thread;
  private volatile boolean stopping;

  private PrivateKeysLoad(RawKVClient client, int user) {
    this.client = client;
    this.user = user;
    this.random = new SplittableRandom(user);
    this.thread = Thread.ofPlatform().name("user-" + user).unstarted(this::work);
  }

  /// Starts the workload for one user.
  public static PrivateKeysLoad start(RawKVClient client, int user) {
    var keys = new PrivateKeysLoad(client, user);
    keys.thread.start();
    return keys;
  }

  /// A key of a user.
  public static ByteString key(int user, int number) {
    return ByteString.copyFromUtf8("own/%d/%04d".formatted(user, number));
  }

  /// The number of completed calls.
  public long completedCalls() {
    return completed.get();
  }

  /// The failed calls and wrong results.
  public List<String> errors() {
    return List.copyOf(errors);
  }

  private void work() {
    while (!stopping) {
      LoadThrottle.pauseBetweenCalls();
      try {
        switch (random.nextInt(6)) {
          case 0 -> put();
          case 1 -> batchPut();
          case 2 -> delete();
          case 3 -> get();
          case 4 -> batchGet();
          default -> scan();
        }
        completed.incrementAndGet();
      } catch (RuntimeException failed) {
        errors.add("a call failed: " + failed + " because of " + failed.getCause());
        return;
      }
    }
  }

  private ByteString value() {
    return ByteString.copyFromUtf8("value " + random.nextInt());
  }

  private void put() {
    int number = random.nextInt(COUNT);
    var value = value();
    client.put(key(user, number), value);
    expected.put(number, value);
  }

  private void batchPut() {
    var values = new TreeMap<Integer, ByteString>();
    for (int i = 0; i < BATCH; i++) {
      values.put(random.nextInt(COUNT), value());
    }
    var pairs = new HashMap<ByteString, ByteString>();
    values.forEach((number, value) -> pairs.put(key(user, number), value));
    client.batchPut(pairs);
    expected.putAll(values);
  }

  private void delete() {
    int number = random.nextInt(COUNT);
    client.delete(key(user, number));
    expected.remove(number);
  }

  private void get() {
    int number = random.nextInt(COUNT);
    var actual = client.get(key(user, number));
    expectEqual("get " + number, Optional.ofNullable(expected.get(number)), actual);
  }

  private void batchGet() {
    var wanted =
        new TreeMap<ByteString, ByteString>(ByteString.unsignedLexicographicalComparator());
    var keys = new ArrayList<ByteString>();
    for (int i = 0; i < BATCH; i++) {
      int number = random.nextInt(COUNT);
      if (keys.contains(key(user, number))) {
        continue;
      }
      keys.add(key(user, number));
      var value = expected.get(number);
      if (value != null) {
        wanted.put(key(user, number), value);
      }
    }
    var found = new TreeMap<ByteString, ByteString>(wanted.comparator());
    client.batchGet(keys).forEach(pair -> found.put(pair.getKey(), pair.getValue()));
    expectEqual("batch get", wanted, found);
  }

  private void scan() {
    int from = random.nextInt(COUNT);
    int to = from + random.nextInt(COUNT - from);
    var found = client.scan(key(user, from), key(user, to));
    expectEqual(
        "scan from %d to %d".formatted(from, to),
        expected.subMap(from, to).values().stream().toList(),
        found.stream().map(pair -> pair.getValue()).toList());
  }

  private void expectEqual(String call, Object wanted, Object found) {
    if (!Objects.equals(wanted, found)) {
      errors.add("%s: wanted %s, found %s".formatted(call, wanted, found));
    }
  }

  /// Stops after the current call.
  @Override
  public void close() {
    stopping = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
