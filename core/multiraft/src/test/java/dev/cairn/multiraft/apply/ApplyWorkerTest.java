package dev.cairn.multiraft.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.multiraft.metrics.RaftstoreMetrics;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ApplyWorkerTest {
  private final ManualLoop loop = new ManualLoop();
  private final ApplyWorker worker =
      new ApplyWorker(
          loop,
          new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL),
          new RaftstoreMetrics(loop.clock()));
  private final List<String> applied = new ArrayList<>();
  private final List<String> stagedLast = new ArrayList<>();

  private ApplyTask task(long group, String name) {
    return context -> {
      context.stageLast(group, _ -> stagedLast.add(name));
      context.afterWrite(() -> applied.add(name));
    };
  }

  @Test
  void deferredTasksShareABatchWithOneAppliedIndexPerGroup() {
    worker.defer(1, task(1, "a1"));
    worker.defer(2, task(2, "b1"));
    worker.defer(1, task(1, "a2"));
    worker.wake();
    loop.runReady();
    assertThat(applied).isEmpty();

    loop.runTimer();
    assertThat(applied).containsExactly("a1", "a2", "b1");
    assertThat(stagedLast).containsExactly("a2", "b1");

    worker.defer(2, task(2, "b2"));
    loop.runTimer();
    assertThat(stagedLast).containsExactly("a2", "b1", "b2");
  }

  @Test
  void anEarlyReleaseOfAllGroupsKeepsTheTimer() {
    worker.defer(1, task(1, "a1"));
    worker.defer(2, task(2, "b1"));
    worker.expediteAll();
    worker.wake();
    loop.runReady();
    assertThat(applied).containsExactly("a1", "b1");

    worker.defer(1, task(1, "a2"));
    loop.runTimer();
    assertThat(applied).containsExactly("a1", "b1", "a2");
  }

  @Test
  void aSubmittedTaskRunsAfterTheDeferredOnesOfItsGroup() {
    worker.defer(1, task(1, "a1"));
    worker.defer(2, task(2, "b1"));
    worker.submit(1, task(1, "a2"));
    loop.runReady();
    assertThat(applied).containsExactly("a1", "a2");

    loop.runTimer();
    assertThat(applied).containsExactly("a1", "a2", "b1");
  }

  @Test
  void expeditedTasksDoNotWaitForTheTimer() {
    worker.defer(1, task(1, "a1"));
    worker.expedite(1);
    worker.wake();
    loop.runReady();
    assertThat(applied).containsExactly("a1");
  }

  @Test
  void closingRunsTheDeferredTasks() {
    worker.defer(1, task(1, "a1"));
    worker.close();
    assertThat(applied).containsExactly("a1");
  }
}
