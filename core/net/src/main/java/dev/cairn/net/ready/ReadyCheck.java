package dev.cairn.net.ready;

import java.time.Duration;

/// A condition that must hold for a process to be ready.
///
/// To add one of your own, implement this in a jar with a file
/// `META-INF/services/dev.cairn.net.ready.ReadyCheck` that names the class, and put the jar on the
/// class path. A check cannot block other checks or `/ready`: one that throws or times out counts
/// as not ready and is retried with backoff.
public interface ReadyCheck {
  /// The name in responses and in `/ready/NAME`: lower case, with dashes.
  String name();

  /// The subsystem that it is listed under.
  default Subsystem subsystem() {
    return Subsystem.CUSTOM;
  }

  /// The lowest grade that requires this check.
  ReadinessLevel grade();

  /// Whether this is a startup check: once it has passed, it counts as ready, except in queries
  /// with `live`.
  default boolean isAboutStarting() {
    return false;
  }

  /// The interval between runs; capped at one second while the check is not ready.
  default Duration interval() {
    return Duration.ofSeconds(1);
  }

  /// The timeout of one run.
  default Duration timeout() {
    return Duration.ofSeconds(5);
  }

  /// Runs the check. Never called concurrently; may block. Throwing
  /// [dev.cairn.base.error.CairnException] is the same as returning "not ready" with its message.
  CheckResult look();
}
