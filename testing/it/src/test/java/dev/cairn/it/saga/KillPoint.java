package dev.cairn.it.saga;

import java.util.ArrayList;
import java.util.List;

/// A run, and the call at which its coordinator is killed. Before a call, the progress that leads
/// to it has just been stored; after a call, its result has not been stored yet.
///
/// @param fails whether the last action takes effect and then reports a failure
/// @param call such as `cancel1`
record KillPoint(boolean isTcc, boolean fails, String call, boolean isAfter) {
  static final int STEPS = 3;

  /// Before and after every call of a run that succeeds and of one that fails, for both kinds.
  static List<KillPoint> all() {
    var points = new ArrayList<KillPoint>();
    for (boolean isTcc : List.of(false, true)) {
      for (boolean fails : List.of(false, true)) {
        for (var call : calls(isTcc, fails)) {
          points.add(new KillPoint(isTcc, fails, call, false));
          points.add(new KillPoint(isTcc, fails, call, true));
        }
      }
    }
    return points;
  }

  /// The calls of an undisturbed run, in order.
  static List<String> calls(boolean isTcc, boolean fails) {
    var calls = new ArrayList<>(List.of("apply0", "apply1", "apply2"));
    if (fails) {
      calls.addAll(List.of("cancel2", "cancel1", "cancel0"));
    } else if (isTcc) {
      calls.addAll(List.of("confirm0", "confirm1", "confirm2"));
    }
    return calls;
  }

  String id() {
    return String.join(
        "-",
        isTcc ? "tcc" : "saga",
        fails ? "fails" : "succeeds",
        isAfter ? "after" : "before",
        call);
  }

  /// The key under which each call that takes effect is appended.
  String effectsKey() {
    return "effects/" + id();
  }
}
