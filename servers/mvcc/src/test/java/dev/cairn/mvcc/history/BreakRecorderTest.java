package dev.cairn.mvcc.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.history.BreakGateway;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.engine.replicated.RegionError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class BreakRecorderTest implements BreakGateway {
  private final ManualLoop loop = new ManualLoop();
  private final BreakRecorder recorder = new BreakRecorder(this, loop, SystemEnv.create().random());
  private final List<String> events = new ArrayList<>();
  private CompletableFuture<?> answer;
  private Consumer<RegionError> finish;

  @Override
  public CompletableFuture<?> report(HistoryBreak change, Stage stage) {
    events.add(stage.name());
    answer = new CompletableFuture<>();
    return answer;
  }

  @Override
  public CompletableFuture<List<HistoryBreak>> after(long timestamp) {
    throw new AssertionError("a recorder lists no breaks");
  }

  private void start() {
    recorder.run(
        HistoryBreak.Cause.RANGE_DELETION,
        KeyRange.ALL,
        0,
        done -> {
          events.add("change");
          finish = done;
        },
        (error, open) -> {
          var outcome = error == null ? "applied" : error.getClass().getSimpleName();
          var _ = open.end(0).thenRun(() -> events.add(outcome));
        });
    loop.runReady();
  }

  private void answer() {
    answer.complete(null);
    loop.runReady();
  }

  @Test
  void theBreakIsOpenFromBeforeTheChangeUntilBeforeItsResponse() {
    start();
    assertThat(events).containsExactly("OPEN");
    answer();
    loop.advance(Duration.ofSeconds(11));
    finish.accept(null);
    assertThat(events).containsExactly("OPEN", "change", "OPEN", "OPEN", "ENDED");
    answer();
    assertThat(events).endsWith("ENDED", "applied");
    assertThat(loop.hasTimer()).isFalse();
  }

  @Test
  void nothingChangesIfPdAnswersTooLate() {
    start();
    var late = answer;
    loop.advance(Duration.ofSeconds(5));
    late.complete(null);
    loop.runReady();
    assertThat(events).containsExactly("OPEN", "CANCELLED", "ServerBusy");
  }

  @Test
  void theReportsThatWaitForPdAreLimited() {
    for (int i = 0; i < 300; i++) {
      start();
      loop.advance(Duration.ofSeconds(5));
    }
    assertThat(events).filteredOn("CANCELLED"::equals).hasSize(256);
    assertThat(events).filteredOn("ServerBusy"::equals).hasSize(300);

    answer();
    start();
    assertThat(events).endsWith("OPEN");
  }

  @Test
  void aRefusedChangeCancelsItsBreak() {
    start();
    answer();
    finish.accept(new RegionError.NotLeader(1, null));
    assertThat(events).containsExactly("OPEN", "change", "CANCELLED", "NotLeader");
  }

  @Test
  void anUndeterminedChangeEndsItsBreakEvenIfPdFailsAtFirst() {
    start();
    answer();
    finish.accept(new RegionError.Undetermined("the leader has changed"));
    answer.completeExceptionally(new IllegalStateException("PD is down"));
    loop.advance(Duration.ofSeconds(10));
    assertThat(events).containsExactly("OPEN", "change", "ENDED", "Undetermined", "ENDED");
  }
}
