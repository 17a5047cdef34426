package dev.cairn.client.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.client.Range;
import dev.cairn.client.Transactions;
import dev.cairn.client.error.InterruptedCallException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.typed.Codecs;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class CoordinatorTest {
  private static final Duration LEASE = Duration.ofSeconds(30);
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private final MemoryCluster cluster = new MemoryCluster();
  private final Transactions txn = cluster.client();
  private final List<String> calls = new ArrayList<>();
  private final List<StepContext> contexts = new ArrayList<>();
  private final Map<String, StepAction> behaviours = new HashMap<>();
  private final Saga saga =
      Saga.named("order")
          .step("a", call("a"), call("-a"))
          .step("b", call("b"), call("-b"))
          .step("c", call("c"), call("-c"))
          .timeout(TIMEOUT);
  private final Tcc tcc =
      Tcc.named("order")
          .participant("a", call("a"), call("+a"), call("-a"))
          .participant("b", call("b"), call("+b"), call("-b"))
          .timeout(TIMEOUT);
  private final Coordinator coordinator = newCoordinator();
  private final Coordinator other = newCoordinator();

  /// Ends a coordinator without letting it store anything.
  private static final class Crash extends Error {
    private static final long serialVersionUID = 1;
  }

  private Coordinator newCoordinator() {
    return Coordinator.builder(txn).register(saga).register(tcc).lease(LEASE).build();
  }

  private StepAction call(String name) {
    return context -> {
      calls.add(name);
      contexts.add(context);
      behaviours.getOrDefault(name, StepAction.NONE).run(context);
    };
  }

  private void once(String name, StepAction behaviour) {
    behaviours.put(
        name,
        context -> {
          behaviours.remove(name);
          behaviour.run(context);
        });
  }

  @Test
  void aSecondTransactionInAStepFailsTheStepInsteadOfBeingSkipped() {
    behaviours.put(
        "a",
        step -> {
          step.transact(t -> t.put("first", "1"));
          step.transact(t -> t.put("second", "2"));
        });
    var status = run(saga);
    assertThat(status.state()).isEqualTo(RunState.COMPENSATED);
    assertThat(status.toString()).contains("calls transact twice");
  }

  private void alwaysThrow(String name, Exception failure) {
    behaviours.put(
        name,
        _ -> {
          throw failure;
        });
  }

  private void crashIn(String name, Definition definition, String id) {
    once(
        name,
        _ -> {
          throw new Crash();
        });
    assertThatThrownBy(() -> coordinator.run(definition, id, "in")).isInstanceOf(Crash.class);
  }

  private RunStatus run(Definition definition) {
    return coordinator.run(definition, "id", "in");
  }

  @Test
  void aSagaRunsItsStepsOnceAndKeepsItsResult() {
    assertThat(run(saga).state()).isEqualTo(RunState.COMPLETED);
    assertThat(other.run(saga, "id", "in").state()).isEqualTo(RunState.COMPLETED);
    assertThat(calls).containsExactly("a", "b", "c");
    assertThat(contexts).extracting(StepContext::inputString).containsOnly("in");
    assertThat(contexts).extracting(StepContext::idempotencyKey).doesNotHaveDuplicates();
  }

  @Test
  void tccConfirmsAfterAllTries() {
    assertThat(run(tcc).state()).isEqualTo(RunState.COMPLETED);
    assertThat(calls).containsExactly("a", "b", "+a", "+b");
  }

  @Test
  void aBusinessFailureIsCompensatedInReverseWithoutRetries() {
    alwaysThrow("b", new StepFailedException("declined"));
    var status = run(saga);
    assertThat(status.state()).isEqualTo(RunState.COMPENSATED);
    assertThat(status.failure()).contains("step 'b' failed: declined");
    assertThat(calls).containsExactly("a", "b", "-b", "-a");
    assertThat(contexts.get(2).idempotencyKey()).isEqualTo(contexts.get(1).idempotencyKey());
  }

  @Test
  void eachActionIsRetriedThreeTimesWithBackoff() {
    once(
        "a",
        _ -> {
          throw new IOException("down");
        });
    alwaysThrow("b", new IOException("down"));
    assertThat(run(tcc).failure()).contains("step 'b' failed: java.io.IOException: down");
    assertThat(calls).containsExactly("a", "a", "b", "b", "b", "b", "-b", "-a");
    // Without jitter, each wait is half its delay.
    assertThat(Duration.ofNanos(cluster.clock.monotonicNanos())).hasMillis(250 + 250 + 500 + 1_000);
  }

  @Test
  void aFailingCompensationStaysVisibleUntilRecoverySucceeds() {
    alwaysThrow("b", new StepFailedException("declined"));
    alwaysThrow("-a", new StepFailedException("closed"));
    assertThat(run(saga).state()).isEqualTo(RunState.COMPENSATING);
    assertThat(calls).containsExactly("a", "b", "-b", "-a", "-a", "-a", "-a");
    var status = other.status("id").orElseThrow();
    assertThat(status.step()).contains("a");
    assertThat(status.lastError()).contains("closed");

    behaviours.clear();
    var recovered = other.recover().resumed().getFirst();
    assertThat(recovered.state()).isEqualTo(RunState.COMPENSATED);
    assertThat(recovered.lastError()).isEmpty();
  }

  @Test
  void aRunIsTakenOverOnlyAfterItsLeaseWithAGreaterToken() {
    crashIn("b", saga, "id");
    assertThat(other.recover().resumed()).isEmpty();
    assertThat(other.run(saga, "id", "in").state()).isEqualTo(RunState.RUNNING);
    cluster.pause(LEASE);
    assertThat(other.run(saga, "id", "in").state()).isEqualTo(RunState.COMPLETED);
    assertThat(calls).containsExactly("a", "b", "b", "c");
    assertThat(contexts.get(2).idempotencyKey()).isEqualTo(contexts.get(1).idempotencyKey());
    assertThat(contexts.get(2).fencingToken()).isGreaterThan(contexts.get(1).fencingToken());
  }

  @Test
  void aNewPdLeaderDoesNotEndALeaseEarly() {
    crashIn("b", saga, "id");
    cluster.freeze(LEASE.minusSeconds(2));
    cluster.changePdLeader(Duration.ofSeconds(3));
    assertThat(other.run(saga, "id", "in").state()).isEqualTo(RunState.RUNNING);
    cluster.freeze(Duration.ofSeconds(3));
    assertThat(other.run(saga, "id", "in").state()).isEqualTo(RunState.COMPLETED);
  }

  @Test
  void aLongStepKeepsItsLease() {
    var taken = new ArrayList<RunStatus>();
    once(
        "b",
        _ -> {
          cluster.pause(LEASE.multipliedBy(5));
          taken.addAll(other.recover().resumed());
        });
    assertThat(run(saga).state()).isEqualTo(RunState.COMPLETED);
    assertThat(taken).isEmpty();
  }

  @Test
  void aPausedOwnerChangesNothingAfterATakeover() {
    once(
        "b",
        _ -> {
          // Just after an expiry the takeover waits, which here would let the owner renew.
          cluster.freeze(LEASE.multipliedBy(2));
          other.recover();
          throw new StepFailedException("would compensate a completed run");
        });
    assertThat(run(saga).state()).isEqualTo(RunState.COMPLETED);
    assertThat(calls).containsExactly("a", "b", "b", "c");
  }

  @Test
  void aRunWhoseLastActionIsLateIsCompensated() {
    once("c", _ -> cluster.pause(TIMEOUT));
    assertThat(run(saga).failure()).contains("the run timed out");
    assertThat(calls).containsExactly("a", "b", "c", "-c", "-b", "-a");
  }

  @Test
  void recoveryCompensatesALateRunWhoseActionHangs() {
    var taken = new ArrayList<RunStatus>();
    once(
        "b",
        _ -> {
          cluster.pause(TIMEOUT.plus(LEASE));
          taken.addAll(other.recover().resumed());
        });
    assertThat(run(saga).state()).isEqualTo(RunState.COMPENSATED);
    assertThat(taken).extracting(RunStatus::state).containsExactly(RunState.COMPENSATED);
    assertThat(calls).containsExactly("a", "b", "-b", "-a");
  }

  @Test
  void tccNeverCancelsAfterDecidingToConfirm() {
    alwaysThrow("+a", new StepFailedException("no"));
    assertThat(run(tcc).state()).isEqualTo(RunState.CONFIRMING);
    behaviours.clear();
    cluster.pause(TIMEOUT);
    assertThat(run(tcc).state()).isEqualTo(RunState.COMPLETED);
    assertThat(calls).containsExactly("a", "b", "+a", "+a", "+a", "+a", "+a", "+b");
  }

  @ParameterizedTest
  @EnumSource
  void undeterminedProgressWritesAreResolved(MemoryCluster.Loss loss) {
    cluster.loseCommits(1, loss);
    once("a", _ -> cluster.loseCommits(1, loss));
    once("c", _ -> cluster.loseCommits(1, loss));
    assertThat(run(saga).state()).isEqualTo(RunState.COMPLETED);
    assertThat(calls).containsExactly("a", "b", "c");
    assertThat(other.status("id").map(RunStatus::state)).contains(RunState.COMPLETED);
  }

  @Test
  void aWriteThatStaysUndeterminedStopsTheOwner() {
    once("b", _ -> cluster.loseCommits(Integer.MAX_VALUE, MemoryCluster.Loss.REQUEST));
    assertThatThrownBy(() -> run(tcc)).isInstanceOf(UndeterminedException.class);
    assertThat(calls).containsExactly("a", "b");
  }

  @Test
  void anInterruptLeavesTheRunToRecovery() {
    once(
        "b",
        _ -> {
          throw new InterruptedException();
        });
    assertThatThrownBy(() -> run(saga)).isInstanceOf(InterruptedCallException.class);
    assertThat(Thread.interrupted()).isTrue();
    assertThat(other.status("id").map(RunStatus::state)).contains(RunState.RUNNING);
  }

  @Test
  void recoveryReadsNoFinishedRunAndSkipsWhatItCannotResume() {
    coordinator.run(saga, "finished", "in");
    crashIn("a", saga, "newer");
    crashIn("a", tcc, "other");
    crashIn("a", saga, "plain");
    txn.execute(transaction -> transaction.put("cairn/saga/run/newer", "\2"));
    cluster.pause(LEASE);
    cluster.keysRead.clear();

    var report = Coordinator.builder(txn).register(saga).build().recover();
    assertThat(report.resumed()).extracting(RunStatus::id).containsExactly("plain");
    assertThat(report.skipped().get("newer")).contains("format version 2");
    assertThat(report.skipped().get("other")).contains("TCC transaction 'order'", "not registered");
    assertThat(cluster.keysRead).doesNotContain("cairn/saga/run/finished");
  }

  @Test
  void aDeletedIdRunsAgainWithNewIdempotencyKeys() {
    run(saga);
    assertThat(coordinator.delete("id")).isTrue();
    assertThat(coordinator.delete("id")).isFalse();
    run(saga);
    assertThat(contexts).hasSize(6).extracting(StepContext::idempotencyKey).doesNotHaveDuplicates();
  }

  @Test
  void onlyOldFinishedRunsAreDeleted() {
    for (int i = 0; i < 150; i++) {
      coordinator.run(saga, "old" + i, "in");
    }
    crashIn("b", saga, "open");
    cluster.pause(Duration.ofHours(1));
    run(saga);
    assertThat(coordinator.deleteFinished(Duration.ofMinutes(1))).isEqualTo(150);
    assertThat(coordinator.status("old99")).isEmpty();
    assertThat(coordinator.status("id")).isPresent();
    assertThatIllegalStateException()
        .isThrownBy(() -> coordinator.delete("open"))
        .withMessageContaining("unfinished");
  }

  @Test
  void prefixesSeparateRuns() {
    run(saga);
    assertThat(Coordinator.builder(txn).prefix("shop/").build().status("id")).isEmpty();
  }

  @Test
  void badInputIsRefused() {
    run(saga);
    assertRefused(() -> coordinator.run(saga, "id", "else"), "another input");
    assertRefused(() -> run(tcc), "exists already as saga 'order' [a, b, c]");
    assertRefused(() -> run(saga.step("d", call("d"), call("-d"))), "not registered");
    assertRefused(() -> coordinator.run(saga, "", "in"), "1 to 256 characters");
    assertRefused(() -> coordinator.run(saga, "\ud800", "in"), "surrogate");
    assertRefused(() -> coordinator.run(saga, "big", new byte[1 << 20]), "the limit is");
    assertRefused(() -> saga.step("a", call("a"), call("-a")), "already has a step 'a'");
    assertRefused(() -> saga.timeout(Duration.ZERO), "timeout must be");
    assertRefused(() -> Coordinator.builder(txn).register(Saga.named("none")), "no steps");
    assertRefused(() -> Coordinator.builder(txn).register(tcc).register(tcc), "registered already");
    assertThat(calls).containsExactly("a", "b", "c");
  }

  private static void assertRefused(Runnable call, String message) {
    assertThatIllegalArgumentException().isThrownBy(call::run).withMessageContaining(message);
  }

  @Test
  void aResultSurvivesACrashAndIsDeletedWithItsRun() {
    var seen = new ArrayList<Optional<Long>>();
    once(
        "a",
        step -> {
          step.transact(_ -> step.saveResult(Codecs.LONG, 7L));
          throw new Crash();
        });
    assertThatThrownBy(() -> run(saga)).isInstanceOf(Crash.class);
    behaviours.put("a", step -> seen.add(Optional.of(step.saveResult(Codecs.LONG, 8L))));
    behaviours.put("b", step -> seen.add(step.result("a", Codecs.LONG)));
    behaviours.put("c", step -> seen.add(step.result("b", Codecs.LONG)));
    try (var _ = other.recoverEvery(Duration.ofSeconds(1))) {
      cluster.pause(LEASE.multipliedBy(2));
    }
    assertThat(seen).containsExactly(Optional.of(7L), Optional.of(7L), Optional.empty());
    assertThatThrownBy(() -> contexts.getLast().saveResult(Codecs.LONG, 9L))
        .hasMessageContaining("current step");

    var _ = coordinator.run(saga, "second", "in");
    var results = Range.prefix(Coordinator.DEFAULT_PREFIX + "result/");
    assertThat(coordinator.delete("second")).isTrue();
    assertThat(txn.snapshot().scan(results)).hasSize(1);
    assertThat(coordinator.deleteFinished(Duration.ofSeconds(1))).isOne();
    assertThat(txn.snapshot().scan(results)).isEmpty();
  }

  @Test
  void aClosedScheduleRecoversNothing() {
    other.recoverEvery(Duration.ofSeconds(1)).close();
    crashIn("a", saga, "id");
    cluster.pause(LEASE.multipliedBy(2));
    assertThat(calls).containsExactly("a");
  }

  @Test
  void aResultIsRolledBackWithItsTransaction() {
    once(
        "a",
        step ->
            step.transact(_ -> {
              step.saveResult(Codecs.LONG, 7L);
              throw new IllegalStateException("try again");
            }));
    assertThat(run(saga).state()).isEqualTo(RunState.COMPLETED);
    assertThat(contexts.getLast().result("a", Codecs.LONG)).isEmpty();
  }
}
