package dev.cairn.sim.node;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.CacheMissException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Reads;
import dev.cairn.sim.runtime.SimProcess;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Cached reads of a simulated engine: they never wait for the disk, and miss at random.
record SimCachedReads(Reads engine, SimProcess process) implements Reads {
  private Reads hit() {
    process.yieldPoint();
    if (process.machine().disk().health().missesCache()) {
      throw new CacheMissException();
    }
    return engine;
  }

  @Override
  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    return hit().get(family, key);
  }

  @Override
  public byte[] @Nullable [] getAll(ColumnFamily family, List<byte[]> keys) {
    return hit().getAll(family, keys);
  }

  @Override
  public Cursor cursor(ColumnFamily family, KeyRange range) {
    return hit().cursor(family, range);
  }
}
