package dev.cairn.pd.schedule.driver;

import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.schedule.operator.Operator;

/// Keeps PD from adding, moving, removing and merging replicas after a recovery, until the operator
/// has checked the placement rules. Not thread-safe.
public final class SchedulingHold {
  private final MetaStore meta;
  private boolean held;

  SchedulingHold(MetaStore meta) {
    this.meta = meta;
    this.held = meta.get(MetaKeys.SCHEDULING_HELD) != null;
  }

  boolean forbids(Operator.Kind kind) {
    return held && !kind.isUserRequested() && kind != Operator.Kind.LEADER;
  }

  /// Ends the hold, if there is one.
  public void release() {
    meta.apply(new MetaBatch().delete(MetaKeys.SCHEDULING_HELD));
    held = false;
  }
}
