package dev.cairn.it.combined;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOutcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/// The raw or the transactional registers of one keyspace.
///
/// All users work on a few registers, and move on to new ones after a number of calls. So the cost
/// of the linearizability check grows only linearly with the run, and a write that a backup misses
/// is not always overwritten.
final class Registers {
  static final String RAW = "raw/";
  static final String TRANSACTIONAL = "txn/";

  private static final int IN_USE = 3;
  private static final int CALLS_PER_GENERATION = 150;

  private final String prefix;
  private final AtomicInteger calls = new AtomicInteger();

  /// @param prefix [#RAW] or [#TRANSACTIONAL]
  Registers(String prefix) {
    this.prefix = prefix;
  }

  /// A key that divides the registers in use between two Regions.
  static String splitKey(String prefix) {
    return prefix + "1/";
  }

  /// A register in use, or sometimes an earlier one.
  String pickKey(User user) {
    int generation = calls.getAndIncrement() / CALLS_PER_GENERATION;
    if (user.random().nextInt(20) == 0) {
      generation = user.random().nextInt(generation + 1);
    }
    return prefix + user.random().nextInt(IN_USE) + "/" + generation;
  }

  /// A step that makes one call.
  Runnable workload(User user) {
    boolean mayWrite = user.role() != Role.READER;
    var progress = prefix + (mayWrite ? " updates" : " reads");
    user.progress().expectSteadily(user.event(progress));
    var swaps = prefix + " swaps of a value";
    if (mayWrite) {
      user.progress().expect(user.event(swaps));
    }
    var lastSeen = new HashMap<String, Optional<String>>();
    return () -> {
      var key = pickKey(user);
      var call = mayWrite ? nextCall(user, key, lastSeen) : new RegisterCall.Get(key);
      var outcome = runAndRecord(user, call);
      switch (outcome) {
        case RegisterOutcome.Read(var value) -> lastSeen.put(key, value);
        case RegisterOutcome.Done _ when call instanceof RegisterCall.Put(_, var value) ->
            lastSeen.put(key, Optional.of(value));
        case RegisterOutcome.Swapped(var wrote, var previous) when !wrote ->
            lastSeen.put(key, previous);
        case RegisterOutcome.Swapped(_, var previous) when previous.isPresent() ->
            user.count(swaps);
        default -> {}
      }
      if (!mayWrite || !(outcome instanceof RegisterOutcome.Read)) {
        user.count(progress);
      }
    };
  }

  private static RegisterCall nextCall(
      User user, String key, Map<String, Optional<String>> lastSeen) {
    int roll = user.random().nextInt(100);
    if (roll < 35) {
      return new RegisterCall.Get(key);
    }
    if (roll < 40) {
      return new RegisterCall.Delete(key);
    }
    var value = Values.next(user.random());
    return roll < 75
        ? new RegisterCall.Put(key, value)
        : new RegisterCall.CompareAndSet(key, lastSeen.getOrDefault(key, Optional.empty()), value);
  }

  private RegisterOutcome runAndRecord(User user, RegisterCall call) {
    long invokedAt = History.now();
    try {
      var outcome = prefix.equals(RAW) ? runRaw(user, call) : runTransaction(user, call);
      user.history().addOperation(user.number(), invokedAt, call, outcome);
      return outcome;
    } catch (CairnException e) {
      // Any other error promises that the call had no effect.
      var outcome =
          e instanceof UndeterminedException
              ? new RegisterOutcome.Unknown()
              : new RegisterOutcome.Refused();
      user.history().addOperation(user.number(), invokedAt, call, outcome);
      throw e;
    }
  }

  private static RegisterOutcome runRaw(User user, RegisterCall call) {
    var raw = user.client().raw();
    return switch (call) {
      case RegisterCall.Get(var key) -> new RegisterOutcome.Read(raw.get(key).map(Values::name));
      case RegisterCall.Put(var key, var value) -> {
        raw.put(key, Values.content(value));
        yield new RegisterOutcome.Done();
      }
      case RegisterCall.Delete(var key) -> {
        raw.delete(key);
        yield new RegisterOutcome.Done();
      }
      case RegisterCall.CompareAndSet(var key, var expected, var value) -> {
        var result =
            raw.compareAndSwap(
                key, expected.map(Values::content).orElse(null), Values.content(value));
        yield new RegisterOutcome.Swapped(
            result.swapped(), result.previousString().map(Values::name));
      }
    };
  }

  private static RegisterOutcome runTransaction(User user, RegisterCall call) {
    if (call instanceof RegisterCall.Get(var key)) {
      return read(user, key);
    }
    try (var transaction = new RecordedTransaction(user)) {
      RegisterOutcome outcome = new RegisterOutcome.Done();
      if (call instanceof RegisterCall.CompareAndSet(var key, var expected, var value)) {
        var previous = transaction.get(key);
        if (!previous.equals(expected)) {
          return new RegisterOutcome.Swapped(false, previous);
        }
        transaction.put(key, value);
        outcome = new RegisterOutcome.Swapped(true, previous);
      } else if (call instanceof RegisterCall.Put(var key, var value)) {
        transaction.put(key, value);
      } else {
        transaction.delete(call.key());
      }
      transaction.commit();
      return outcome;
    }
  }

  private static RegisterOutcome read(User user, String key) {
    var snapshot = user.snapshot(user.client().txn());
    var value = snapshot.get(key).map(Values::name);
    var found = value.map(name -> Map.of(key, name)).orElse(Map.of());
    user.history().addSnapshotRead(user.number(), snapshot.timestamp(), List.of(key), found);
    return new RegisterOutcome.Read(value);
  }
}
