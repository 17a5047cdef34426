package dev.cairn.sim.node;

import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.ForwardingStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.runtime.SimProcess;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One process's view of external storage. A call takes virtual time on the calling fiber and may
/// fail. A write that fails takes effect never, at once, or some seconds later.
final class UnreliableStorage extends ForwardingStorage {
  /// The end of the message of every failure.
  static final String INJECTED = "injected storage failure";

  private static final long LATENCY_MIN_NANOS = 100_000;
  private static final long LATE_WRITE_MAX_NANOS = 3_000_000_000L;

  private final SimProcess process;
  private final SeededRandom random;
  private final long latencyMaxNanos;
  private final DoubleSupplier failureRate;

  UnreliableStorage(
      ExternalStorage contents,
      SimProcess process,
      SeededRandom random,
      long latencyMaxNanos,
      DoubleSupplier failureRate) {
    super(contents);
    this.process = process;
    this.random = random;
    this.latencyMaxNanos = latencyMaxNanos;
    this.failureRate = failureRate;
  }

  @Override
  public void write(String name, byte[] data) {
    travel();
    if (!random.nextBoolean(failureRate.getAsDouble())) {
      target().write(name, data);
      travel();
      return;
    }
    switch (random.nextInt(3)) {
      case 0 -> target().write(name, data);
      case 1 ->
          process
              .machine()
              .world()
              .after(random.between(1, LATE_WRITE_MAX_NANOS), () -> target().write(name, data));
      default -> {}
    }
    throw failure("write " + name);
  }

  @Override
  public byte @Nullable [] read(String name) {
    return call("read " + name, () -> target().read(name));
  }

  @Override
  public List<String> list(String directory) {
    return call("list " + directory, () -> target().list(directory));
  }

  @Override
  public void delete(String name) {
    var _ =
        call(
            "delete " + name,
            () -> {
              target().delete(name);
              return name;
            });
  }

  private <T extends @Nullable Object> T call(String action, Supplier<T> call) {
    travel();
    T result = call.get();
    travel();
    if (random.nextBoolean(failureRate.getAsDouble())) {
      throw failure(action);
    }
    return result;
  }

  private void travel() {
    process.yieldPoint();
    process.machine().world().fiber().sleep(random.logUniform(LATENCY_MIN_NANOS, latencyMaxNanos));
  }

  private static StorageException failure(String action) {
    return new StorageException("cannot " + action + ": " + INJECTED);
  }
}
