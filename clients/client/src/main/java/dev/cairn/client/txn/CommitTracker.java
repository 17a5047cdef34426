package dev.cairn.client.txn;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.Invariant;
import dev.cairn.client.routing.Attempt;
import java.util.List;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.PrewriteResponse;
import org.jspecify.annotations.Nullable;

/// Derives the outcome of one commit from what became of its requests.
///
/// | state | event | next state |
/// |---|---|---|
/// | `PREWRITING` | all keys are prewritten, in 1PC or async commit | `COMMITTED` |
/// | `PREWRITING` | all keys are prewritten, in 2PC | `COMMITTING` |
/// | `COMMITTING` | the primary key is committed | `COMMITTED` |
/// | `PREWRITING`, `COMMITTING` | a key error | `REFUSED` |
/// | `REFUSED` | the other requests have ended | `UNDETERMINED` after an abort while in doubt, otherwise `ROLLED_BACK` |
/// | `PREWRITING`, `COMMITTING`, `REFUSED` | an exception, such as a timeout | `UNDETERMINED` while in doubt, otherwise `ROLLED_BACK` |
///
/// The commit is in doubt while a request that could have committed it has no response. A request
/// counts from before it is sent, because sending may throw.
///
/// Thread-safe. After an interrupt, prewrites may still report once the outcome is final.
final class CommitTracker {
  private enum State {
    PREWRITING,
    COMMITTING,
    REFUSED,
    COMMITTED,
    ROLLED_BACK,
    UNDETERMINED
  }

  private final int keyCount;
  private final ProtocolSelector protocols;

  private State state = State.PREWRITING;
  private int prewritesInDoubt;
  private int commitsInDoubt;
  private int prewrittenKeys;
  private boolean hasLostPrewrite;
  private int unansweredPrewrites;
  private KeyError refusal = KeyError.getDefaultInstance();
  private @Nullable CairnException failure;

  CommitTracker(int keyCount, ProtocolSelector protocols) {
    this.keyCount = keyCount;
    this.protocols = protocols;
  }

  private void moveTo(State next, State... allowed) {
    if (!List.of(allowed).contains(state)) {
      throw new IllegalStateException("a commit cannot go from " + state + " to " + next);
    }
    state = next;
  }

  /// Returns 1 if a prewrite of so many keys may commit the transaction, otherwise 0.
  private int commitPoints(int keys) {
    return protocols.forPrewrite(keys).commitsAtPrewrite() ? 1 : 0;
  }

  /// Returns false if the commit has failed, so that the prewrite is not needed.
  synchronized boolean beforePrewrite(int keys) {
    if (state != State.PREWRITING) {
      return false;
    }
    unansweredPrewrites++;
    prewritesInDoubt += commitPoints(keys);
    return true;
  }

  synchronized void onPrewriteNotExecuted(int keys) {
    unansweredPrewrites--;
    prewritesInDoubt -= commitPoints(keys);
  }

  synchronized void onPrewriteResult(int keys, Attempt<PrewriteResponse> attempt) {
    var response = attempt.response();
    if (response != null && response.getErrorsCount() == 0) {
      prewrittenKeys += keys;
    }
    if (attempt.isUndetermined()) {
      hasLostPrewrite = true;
    } else {
      unansweredPrewrites--;
      prewritesInDoubt -= commitPoints(keys);
    }
  }

  synchronized void beginSecondPhase() {
    moveTo(State.COMMITTING, State.PREWRITING);
  }

  synchronized void beforeCommit() {
    commitsInDoubt++;
  }

  synchronized void onCommitResult(Attempt<?> attempt) {
    commitsInDoubt -= attempt.isUndetermined() ? 0 : 1;
  }

  /// A reader pushed min_commit_ts above the commit ts, so earlier attempts cannot succeed either.
  synchronized void onCommitTsExpired() {
    commitsInDoubt = 0;
  }

  /// Only the first key error counts.
  synchronized void onKeyError(KeyError error) {
    if (failure == null) {
      moveTo(State.REFUSED, State.PREWRITING, State.COMMITTING);
      refusal = error;
      failure = KeyErrorMapper.toException(error);
    }
  }

  synchronized CommitOutcome endCommitted(long commitTs) {
    moveTo(State.COMMITTED, State.PREWRITING, State.COMMITTING);
    return new CommitOutcome.Committed(commitTs);
  }

  /// An abort, such as for the GC safe point, says nothing about an unanswered earlier attempt.
  synchronized CommitOutcome endRefused() {
    return end(failure(), isInDoubt() && !refusal.getAbort().isEmpty(), State.REFUSED);
  }

  /// An interrupt can end the wait for prewrites that all succeed, which commits an async commit.
  synchronized CommitOutcome endWith(CairnException error) {
    boolean hasAllLocks =
        state != State.COMMITTING
            && protocols.planned().commitsAtPrewrite()
            && prewrittenKeys == keyCount;
    return end(
        error, isInDoubt() || hasAllLocks, State.PREWRITING, State.COMMITTING, State.REFUSED);
  }

  private CommitOutcome end(CairnException reason, boolean mayHaveCommitted, State... allowed) {
    moveTo(mayHaveCommitted ? State.UNDETERMINED : State.ROLLED_BACK, allowed);
    failure = reason;
    var why = String.valueOf(reason.getMessage());
    return mayHaveCommitted
        ? new CommitOutcome.Undetermined(why)
        : new CommitOutcome.RolledBack(why);
  }

  private boolean isInDoubt() {
    return prewritesInDoubt > 0 || commitsInDoubt > 0;
  }

  synchronized boolean isRefused() {
    return state == State.REFUSED;
  }

  /// Whether an unanswered prewrite may have committed the transaction.
  synchronized boolean hasPrewriteInDoubt() {
    return prewritesInDoubt > 0;
  }

  synchronized boolean hasLostPrewrite() {
    return hasLostPrewrite;
  }

  /// Whether another transaction wrote one of the keys after the start ts, or rolled this one back
  /// as expired.
  synchronized boolean hasWriteConflict() {
    return refusal.hasConflict() || refusal.hasLocked();
  }

  /// The first key error; empty if there was none.
  synchronized KeyError refusal() {
    return refusal;
  }

  /// Whether stores have refused all prewrites, so that none has left a lock or can still do so.
  synchronized boolean hasWrittenNothing() {
    return prewrittenKeys == 0 && unansweredPrewrites == 0;
  }

  /// Why the outcome is not `Committed`.
  synchronized CairnException failure() {
    return Invariant.present(failure, "the cause of a failed commit");
  }
}
