package dev.cairn.base.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class WatchedLoopsTest {
  private final Env env = SystemEnv.create();
  private final WatchedLoops loops = new WatchedLoops(env.loops(), env.clock());
  private final AtomicReference<Throwable> fatal = new AtomicReference<>();

  /// Probes all loops and waits until the given ones have responded.
  private void probe(Loop... responsive) throws InterruptedException {
    loops.silent();
    for (var loop : responsive) {
      var answered = new CountDownLatch(1);
      loop.execute(answered::countDown);
      answered.await();
    }
  }

  @Test
  void aStalledLoopIsReportedUntilItResumes() throws InterruptedException {
    var end = new CountDownLatch(1);
    try (var well = loops.open("well", fatal::set);
        var hanging = loops.open("hanging", fatal::set)) {
      probe(well, hanging);
      assertThat(loops.silent()).isEmpty();
      var stalled = new CountDownLatch(1);
      hanging.execute(() -> {
        stalled.countDown();
        try {
          end.await();
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
      });
      // Only now has the loop certainly run its earlier probe.
      stalled.await();
      probe(well);
      var silent = loops.silent();
      end.countDown();
      assertThat(silent).containsOnlyKeys("hanging");
      probe(well, hanging);
      assertThat(loops.silent()).isEmpty();
    }
    assertThat(loops.count()).isZero();
    assertThat(fatal.get()).isNull();
  }

  @Test
  void aFailedLoopIsReported() throws InterruptedException {
    var dead = new CountDownLatch(1);
    var loop = loops.open("dead", _ -> dead.countDown());
    loop.execute(() -> {
      throw new IllegalStateException("a bug");
    });
    dead.await();
    loops.silent();
    assertThat(loops.silent()).containsOnlyKeys("dead");
    loop.close();
  }
}
