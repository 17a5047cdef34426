package dev.cairn.client.saga;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Printable;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Transactions;
import dev.cairn.client.internal.Names;
import dev.cairn.client.internal.RepeatedTask;
import dev.cairn.client.policy.Durations;
import dev.cairn.client.policy.RetryPolicy;
import dev.cairn.client.saga.internal.KeySpace;
import dev.cairn.client.saga.internal.RunRecord;
import dev.cairn.client.saga.internal.Signature;
import dev.cairn.client.saga.internal.UnreadableRecordException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs sagas and TCC transactions, and takes over those of coordinators that have crashed.
/// Thread-safe. Steps run on the calling thread, and there is nothing to close.
///
/// ```java
/// var coordinator = Coordinator.builder(client).register(order).build();
/// RunStatus status = coordinator.run(order, "order-17", "2 books");
/// ```
public final class Coordinator {
  /// The default prefix of all stored keys.
  public static final String DEFAULT_PREFIX = "cairn/saga/";

  private static final Logger log = LoggerFactory.getLogger(Coordinator.class);
  private static final int INPUT_BYTES_MAX = 256 << 10;

  private final CoordinatorContext context;
  private final KeySpace<RunRecord> runs;
  private final Map<Signature, Definition> definitions;

  Coordinator(
      CoordinatorContext context,
      KeySpace<RunRecord> runs,
      Map<Signature, Definition> definitions) {
    this.context = context;
    this.runs = runs;
    this.definitions = Map.copyOf(definitions);
  }

  /// Begins to configure a coordinator that has the retry policy of `client`.
  public static CoordinatorBuilder builder(CairnClient client) {
    return new CoordinatorBuilder(client.txn(), client.retryPolicy());
  }

  /// Begins to configure a coordinator that has [RetryPolicy#DEFAULT].
  public static CoordinatorBuilder builder(Transactions txn) {
    return new CoordinatorBuilder(txn, RetryPolicy.DEFAULT);
  }

  /// Starts the run `id`, resumes it, or returns its stored result.
  ///
  /// The status is unfinished if another caller owns the run, or if a compensation, confirm or
  /// cancel has used up its retries. After any exception of the client the run may have begun. In
  /// all these cases, calling this again or [#recover] continues it.
  ///
  /// @param id the idempotency key of the whole run, of at most 256 characters
  /// @param input at most 256 KiB
  /// @throws IllegalArgumentException if the id exists with another input or definition, or the
  ///   definition is not registered
  public RunStatus run(Definition definition, String id, byte[] input) {
    return run(definition, id, ByteString.copyFrom(Objects.requireNonNull(input, "input is null")));
  }

  /// Like [#run(Definition, String, byte[])], in UTF-8.
  public RunStatus run(Definition definition, String id, String input) {
    Names.checkEncodable("the input", input);
    return run(definition, id, ByteString.copyFromUtf8(input));
  }

  private RunStatus run(Definition definition, String id, ByteString input) {
    checkArguments(definition, id, input);
    long timestamp = context.txn().timestamp();
    var fresh =
        RunRecord.create(id, definition.signature, input, definition.timeout.toMillis(), timestamp);
    var stored = context.store().create(fresh, context.lease());
    if (!stored.signature().equals(definition.signature)) {
      throw new IllegalArgumentException(
          "run '" + id + "' exists already as " + stored.signature() + ", not as " + definition);
    }
    if (!stored.input().equals(input)) {
      throw new IllegalArgumentException("run '" + id + "' exists already with another input");
    }
    if (stored.token() != timestamp && !stored.progress().phase().isFinished()) {
      stored = context.store().takeOver(stored, timestamp, context.lease()).orElse(stored);
    }
    return stored.token() == timestamp ? execute(definition, stored) : new RunStatus(stored);
  }

  private void checkArguments(Definition definition, String id, ByteString input) {
    Objects.requireNonNull(definition, "definition is null");
    if (!definitions.containsKey(definition.signature)) {
      throw new IllegalArgumentException(
          definition + " is not registered; pass it to CoordinatorBuilder.register");
    }
    Names.check("the id", id);
    if (input.size() > INPUT_BYTES_MAX) {
      throw new IllegalArgumentException(
          "the input has " + input.size() + " bytes, but the limit is " + INPUT_BYTES_MAX);
    }
  }

  /// Takes over the unfinished runs whose lease has expired, and continues them one after another.
  /// Call it periodically; any number of processes may do so. It does not read finished runs.
  public RecoveryReport recover() {
    var resumed = new ArrayList<RunStatus>();
    var skipped = new TreeMap<String, String>();
    for (var id : context.store().expired(context.nowMillis())) {
      try {
        var run = context.store().read(id).orElse(null);
        if (run == null) {
          continue;
        }
        var definition = definitions.get(run.signature());
        if (definition == null) {
          skipped.put(id, run.signature() + " is not registered");
        } else {
          resume(definition, run).ifPresent(resumed::add);
        }
      } catch (UnreadableRecordException e) {
        skipped.put(id, String.valueOf(e.getMessage()));
      }
    }
    return new RecoveryReport(resumed, skipped);
  }

  /// Calls [#recover] on a thread of the client: now, and then with `delay` between the calls.
  /// Failures and skipped runs are logged.
  public ScheduledRecovery recoverEvery(Duration delay) {
    var task =
        new RepeatedTask(
            context.txn().context(),
            "saga recovery",
            Durations.check("delay", delay),
            () ->
                recover()
                    .skipped()
                    .forEach((id, reason) ->
                        log.warn(
                            "cannot resume run {}",
                            Printable.of((id + ": " + reason).getBytes(UTF_8)))));
    task.startAfter(Duration.ZERO);
    return new ScheduledRecovery(task);
  }

  private Optional<RunStatus> resume(Definition definition, RunRecord run) {
    long timestamp = context.txn().timestamp();
    return context
        .store()
        .takeOver(run, timestamp, context.lease())
        .filter(stored -> stored.token() == timestamp)
        .map(owned -> execute(definition, owned));
  }

  private RunStatus execute(Definition definition, RunRecord owned) {
    return new RunStatus(new RunExecution(context, definition, owned).execute());
  }

  /// The status of a run; empty if it never started or has been deleted.
  public Optional<RunStatus> status(String id) {
    return context.store().read(Names.check("the id", id)).map(RunStatus::new);
  }

  /// Deletes a finished run, and returns whether it existed. Its id is free afterwards: running it
  /// again repeats all steps, with new idempotency keys.
  ///
  /// @throws IllegalStateException if the run is unfinished
  public boolean delete(String id) {
    Names.check("the id", id);
    return context
        .txn()
        .transact(transaction -> {
          var run = runs.get(transaction, id);
          if (run.isEmpty()) {
            return false;
          }
          if (!run.get().progress().phase().isFinished()) {
            throw new IllegalStateException(
                "cannot delete an unfinished run: " + new RunStatus(run.get()));
          }
          runs.delete(transaction, id);
          context.results().delete(transaction, run.get());
          return true;
        });
  }

  /// Like [#delete], for every run that finished at least `age` ago. Returns their number.
  public long deleteFinished(Duration age) {
    Durations.check("age", age);
    long limit = context.nowMillis() - age.toMillis();
    return runs.deleteIf(
        context.txn(),
        run -> run.progress().phase().isFinished() && run.updatedMillis() <= limit,
        context.results()::delete);
  }

  /// The barrier that [StepContext#transact] uses.
  public Barrier barrier() {
    return context.barrier();
  }
}
