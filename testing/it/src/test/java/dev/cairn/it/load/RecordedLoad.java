package dev.cairn.it.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOperation;
import dev.cairn.sim.history.RegisterOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.tikv.common.exception.RawCASConflictException;
import org.tikv.raw.RawKVClient;
import org.tikv.shade.com.google.protobuf.ByteString;

/// A register workload on the official client that records a history for
/// [dev.cairn.sim.check.LinearizabilityChecker].
///
/// The client silently retries a call whose response was lost, so every write must take effect at
/// most once: shared registers change only by compare-and-swap between unique values, and the
/// others are written only once.
public final class RecordedLoad extends Load {
  /// The event of a completed call.
  public static final String CALLS = "calls";

  private static final int SHARED_REGISTERS = 8;

  private final RawKVClient client;
  private final long seed;
  private final List<String> writtenOnce = new CopyOnWriteArrayList<>();
  private final Queue<RegisterOperation> operations = new ConcurrentLinkedQueue<>();

  /// Creates the threads without starting them.
  ///
  /// @param client must be in atomic mode
  public RecordedLoad(RawKVClient client, long seed, int threadCount) {
    super(new Progress(), Duration.ofSeconds(90));
    this.client = client;
    this.seed = seed;
    for (int i = 0; i < threadCount; i++) {
      addThrottled("recorded-" + i, new User(i));
    }
  }

  /// The operations so far, in invocation order.
  public List<RegisterOperation> history() {
    check();
    var history = new ArrayList<RegisterOperation>(operations.size());
    operations.stream()
        .sorted(Comparator.comparingLong(RegisterOperation::invokedAt))
        .forEach(operation ->
            history.add(
                new RegisterOperation(
                    history.size(),
                    operation.client(),
                    operation.invokedAt(),
                    operation.completedAt(),
                    operation.call(),
                    operation.outcome())));
    return history;
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFrom(text, US_ASCII);
  }

  private final class User implements Runnable {
    private final int number;
    private final SplittableRandom random;
    private final Map<String, Optional<String>> seen = new HashMap<>();
    private int values;

    User(int number) {
      this.number = number;
      this.random = new SplittableRandom(seed + number);
    }

    @Override
    public void run() {
      var shared = "shared/" + random.nextInt(SHARED_REGISTERS);
      int choice = random.nextInt(100);
      if (choice < 40) {
        get(shared);
      } else if (choice < 85) {
        compareAndSwap(shared);
      } else if (choice < 90 || writtenOnce.isEmpty()) {
        putOnce("once/%d/%d".formatted(number, values++));
      } else {
        get(writtenOnce.get(random.nextInt(writtenOnce.size())));
      }
    }

    private void get(String key) {
      var call = new RegisterCall.Get(key);
      long invokedNanos = System.nanoTime();
      try {
        var value = client.get(bytes(key)).map(ByteString::toStringUtf8);
        recordCompleted(call, invokedNanos, new RegisterOutcome.Read(value));
        seen.put(key, value);
      } catch (RuntimeException e) {
        // A failed read does not constrain the history.
        tolerate(e);
      }
    }

    private void putOnce(String key) {
      var call = new RegisterCall.Put(key, "value of " + key);
      long invokedNanos = System.nanoTime();
      writtenOnce.add(key);
      try {
        client.put(bytes(key), bytes(call.value()));
        recordCompleted(call, invokedNanos, new RegisterOutcome.Done());
      } catch (RuntimeException e) {
        tolerate(e);
        recordUnknown(call, invokedNanos);
      }
    }

    private void compareAndSwap(String key) {
      var expected = seen.getOrDefault(key, Optional.empty());
      var call = new RegisterCall.CompareAndSet(key, expected, number + "-" + values++);
      long invokedNanos = System.nanoTime();
      try {
        client.compareAndSet(bytes(key), expected.map(RecordedLoad::bytes), bytes(call.value()));
        recordCompleted(call, invokedNanos, new RegisterOutcome.Swapped(true, expected));
        seen.put(key, Optional.of(call.value()));
      } catch (RawCASConflictException e) {
        // This is the last attempt's result: an earlier one whose response was lost may have
        // written.
        var found = e.getPrevValue().map(ByteString::toStringUtf8);
        recordCompleted(new RegisterCall.Get(key), invokedNanos, new RegisterOutcome.Read(found));
        recordUnknown(call, invokedNanos);
        seen.put(key, found);
      } catch (RuntimeException e) {
        tolerate(e);
        recordUnknown(call, invokedNanos);
        seen.remove(key);
      }
    }

    private void recordCompleted(RegisterCall call, long invokedNanos, RegisterOutcome outcome) {
      operations.add(
          new RegisterOperation(0, number, invokedNanos, System.nanoTime(), call, outcome));
      progress().count(CALLS);
    }

    private void recordUnknown(RegisterCall call, long invokedNanos) {
      operations.add(
          new RegisterOperation(
              0,
              number,
              invokedNanos,
              RegisterOperation.NEVER,
              call,
              new RegisterOutcome.Unknown()));
    }
  }
}
