package dev.cairn.store.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.Loops;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class BatchingExecutorTest {
  private final SingleSlotPool pool = new SingleSlotPool();
  private final List<List<Integer>> done = new ArrayList<>();
  private final BatchingExecutor<Integer> together = new BatchingExecutor<>(pool, 100, done::add);

  @Test
  void queuedTasksShareOnePoolSlotAndRunOnceInOrder() {
    var all = IntStream.range(0, 10_000).boxed().toList();
    all.forEach(together::add);
    pool.runAll();
    assertThat(done).allSatisfy(some -> assertThat(some).hasSizeLessThanOrEqualTo(100));
    assertThat(done.stream().flatMap(List::stream)).containsExactlyElementsOf(all);
  }

  @Test
  void aTaskSubmittedDuringABatchAlsoRuns() {
    together.add(1);
    pool.runAll();
    together.add(2);
    pool.runAll();
    assertThat(done).containsExactly(List.of(1), List.of(2));
  }

  /// A pool whose queue holds one task.
  private static final class SingleSlotPool implements Loops.Pool {
    private @Nullable Runnable waiting;

    @Override
    public boolean tryExecute(Runnable task) {
      boolean free = waiting == null;
      waiting = free ? task : waiting;
      return free;
    }

    void runAll() {
      for (var task = waiting; task != null; task = waiting) {
        waiting = null;
        task.run();
      }
    }

    @Override
    public void close() {}
  }

  @Test
  void aPoolThatIsClosingStillRunsAllBatches() {
    var accepted = new ArrayList<Runnable>();
    var closing =
        new Loops.Pool() {
          @Override
          public boolean tryExecute(Runnable task) {
            return accepted.isEmpty() && accepted.add(task);
          }

          @Override
          public void close() {
            accepted.getFirst().run();
          }
        };
    var done = new ArrayList<Integer>();
    List.of(1, 2, 3, 4, 5).forEach(new BatchingExecutor<Integer>(closing, 2, done::addAll)::add);

    closing.close();

    assertThat(done).containsExactly(1, 2, 3, 4, 5);
  }
}
