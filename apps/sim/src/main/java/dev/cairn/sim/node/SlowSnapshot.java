package dev.cairn.sim.node;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Snapshot;
import dev.cairn.sim.runtime.SimProcess;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An engine snapshot whose reads wait for the machine's disk, so other threads run between them.
record SlowSnapshot(Snapshot snapshot, SimProcess process) implements Snapshot {
  private Snapshot afterDelay() {
    process.machine().disk().health().read(process);
    return snapshot;
  }

  @Override
  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    return afterDelay().get(family, key);
  }

  @Override
  public byte[] @Nullable [] getAll(ColumnFamily family, List<byte[]> keys) {
    return afterDelay().getAll(family, keys);
  }

  @Override
  public Cursor cursor(ColumnFamily family, KeyRange range) {
    return afterDelay().cursor(family, range);
  }

  @Override
  public void close() {
    snapshot.close();
  }
}
