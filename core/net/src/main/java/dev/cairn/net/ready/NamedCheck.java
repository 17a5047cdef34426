package dev.cairn.net.ready;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;

/// A [ReadyCheck] built from its properties and a function.
public record NamedCheck(
    String name,
    Subsystem subsystem,
    ReadinessLevel grade,
    boolean isAboutStarting,
    Duration interval,
    Duration timeout,
    Supplier<CheckResult> looking)
    implements ReadyCheck {
  /// Creates a check that runs once a second and is not a startup check.
  public NamedCheck(
      String name, Subsystem subsystem, ReadinessLevel grade, Supplier<CheckResult> looking) {
    this(name, subsystem, grade, false, Duration.ofSeconds(1), Duration.ofSeconds(5), looking);
  }

  /// Wraps a plug-in check, reading its properties once.
  static NamedCheck of(ReadyCheck check) {
    return new NamedCheck(
        Objects.requireNonNull(check.name()),
        Objects.requireNonNull(check.subsystem()),
        Objects.requireNonNull(check.grade()),
        check.isAboutStarting(),
        Objects.requireNonNull(check.interval()),
        Objects.requireNonNull(check.timeout()),
        check::look);
  }

  /// A copy with another interval.
  public NamedCheck every(Duration time) {
    return new NamedCheck(name, subsystem, grade, isAboutStarting, time, timeout, looking);
  }

  /// A copy that is a startup check.
  public NamedCheck aboutStarting() {
    return new NamedCheck(name, subsystem, grade, true, interval, timeout, looking);
  }

  @Override
  public CheckResult look() {
    return looking.get();
  }
}
