package dev.cairn.rpc.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class IoLoopTest {
  @AutoClose private final EventLoops threads = EventLoops.open("test", 1);
  private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();
  private final List<String> done = new CopyOnWriteArrayList<>();

  @Test
  void closingWaitsForQueuedTasksAndDropsLaterOnes() {
    var loop = threads.loop(fatal::complete);
    loop.schedule(Duration.ofHours(1), () -> done.add("timer"));
    loop.execute(() -> done.add(loop.inLoop() ? "first, in the loop" : "first, elsewhere"));
    loop.execute(() -> done.add("second"));
    loop.close();
    loop.execute(() -> done.add("too late"));
    assertThat(done).containsExactly("first, in the loop", "second");
    assertThat(fatal).isNotDone();
  }

  @Test
  void nothingRunsAfterABug() {
    var bug = new IllegalStateException("a bug");
    var others = threads.loop(fatal::complete);
    var loop = threads.loop(fatal::complete);
    loop.execute(() -> {
      loop.execute(() -> done.add("behind the bug"));
      throw bug;
    });
    assertThat(fatal.join()).isSameAs(bug);
    loop.schedule(Duration.ZERO, () -> done.add("later"));
    others.execute(() -> done.add("somebody else's"));
    others.close();
    loop.close();
    assertThat(done).containsExactly("somebody else's");
  }

  @Test
  void aTimerRunsUnlessItIsCancelled() {
    var loop = threads.loop(fatal::complete);
    var ran = new CompletableFuture<Void>();
    // On the loop, so that the first timer cannot fire before it is cancelled.
    loop.execute(() -> {
      loop.schedule(Duration.ofMillis(5), () -> done.add("cancelled")).cancel();
      loop.schedule(Duration.ofMillis(10), () -> ran.complete(null));
    });
    ran.join();
    assertThat(done).isEmpty();
  }
}
