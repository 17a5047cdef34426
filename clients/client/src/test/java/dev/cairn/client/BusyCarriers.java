package dev.cairn.client;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.atomic.AtomicInteger;

/// Occupies all carriers of virtual threads until it is closed. A native call holds a carrier as a
/// computation does, but uses no CPU.
final class BusyCarriers implements AutoCloseable {
  @SuppressWarnings("restricted") // the descriptor matches the C function
  private static final MethodHandle USLEEP =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("usleep"),
              FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  private static final int SLEEP_MICROS = 5_000;

  private final AtomicInteger occupied = new AtomicInteger();
  private volatile boolean isClosed;
  private volatile boolean hasProbeRun;

  BusyCarriers() {
    // Before the threads start, since linking the call may block.
    sleepNatively();
    int carriers = Runtime.getRuntime().availableProcessors();
    for (int i = 0; i < carriers; i++) {
      Thread.startVirtualThread(this::occupy);
    }
    FakeCluster.until(() -> occupied.get() == carriers);
    Thread.startVirtualThread(() -> hasProbeRun = true);
  }

  private void occupy() {
    occupied.incrementAndGet();
    while (!isClosed) {
      sleepNatively();
    }
  }

  private static void sleepNatively() {
    try {
      var _ = (int) USLEEP.invokeExact(SLEEP_MICROS);
    } catch (Throwable e) {
      throw new LinkageError("cannot call usleep", e);
    }
  }

  @Override
  public void close() {
    boolean wasCarrierFree = hasProbeRun;
    isClosed = true;
    assertThat(wasCarrierFree).as("another virtual thread has run").isFalse();
  }
}
