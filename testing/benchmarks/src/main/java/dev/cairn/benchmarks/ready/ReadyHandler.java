package dev.cairn.benchmarks.ready;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.net.ready.MachineChecks;
import dev.cairn.net.ready.Readiness;
import dev.cairn.net.ready.ReadinessLevel;
import dev.cairn.net.ready.ReadyRoutes;
import dev.cairn.net.status.StatusReply;
import dev.cairn.net.status.StatusRoute;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/// Measures the `/ready` handler, excluding HTTP overhead.
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@SuppressWarnings("NullAway.Init") // JMH calls open() first
public class ReadyHandler {
  private Readiness readiness;
  private StatusRoute route;

  @Setup
  public void open() throws InterruptedException {
    readiness =
        Readiness.open(
            SystemEnv.create(), "ready", MachineChecks.all(), Throwable::printStackTrace);
    while (!readiness.isReady(ReadinessLevel.FULL)) {
      Thread.sleep(10);
    }
    route = ReadyRoutes.of(readiness).getFirst();
  }

  @TearDown
  public void close() {
    readiness.close();
  }

  @Benchmark
  public StatusReply plain() {
    return route.reading().answer("");
  }

  @Benchmark
  public StatusReply full() {
    return route.reading().answer("level=full");
  }

  @Benchmark
  public StatusReply verbose() {
    return route.reading().answer("verbose");
  }
}
