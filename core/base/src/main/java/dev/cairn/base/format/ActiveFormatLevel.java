package dev.cairn.base.format;

import java.util.concurrent.atomic.AtomicReference;

/// The highest active level that a process has learned of; level 1 at first. Thread-safe.
public final class ActiveFormatLevel implements FormatGate {
  private final AtomicReference<FormatLevel> level = new AtomicReference<>(FormatLevel.LEVEL_1);
  private volatile FormatLevel target = FormatLevel.LEVEL_1;

  @Override
  public FormatLevel active() {
    return level.get();
  }

  @Override
  public FormatLevel target() {
    return target.max(active());
  }

  public void setTarget(FormatLevel target) {
    this.target = target;
  }

  /// Raises the level to `active`. Returns false if it was that high already.
  public boolean raise(FormatLevel active) {
    return !level.getAndAccumulate(active, FormatLevel::max).includes(active);
  }
}
