package dev.cairn.engine.replicated;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import org.jspecify.annotations.Nullable;

/// A view whose reads count towards the memory of a request.
record MeteredView(RegionView view, RequestMemory memory) implements RegionView {
  @Override
  public Reads reads() {
    return new MeteredReads(view.reads(), memory);
  }

  @Override
  public Reads cachedReads() {
    return new MeteredReads(view.cachedReads(), memory);
  }

  @Override
  public Snapshot snapshot() {
    return new MeteredReads.OfSnapshot(view.snapshot(), memory);
  }

  @Override
  public Region region() {
    return view.region();
  }

  @Override
  public long term() {
    return view.term();
  }

  @Override
  public @Nullable RegionError confirm() {
    return view.confirm();
  }

  @Override
  public GcSafePoints gcSafePoints() {
    return view.gcSafePoints();
  }

  @Override
  public boolean tracksWrites() {
    return view.tracksWrites();
  }

  @Override
  public long bucketsVersion() {
    return view.bucketsVersion();
  }

  @Override
  public void countRead(byte[] key, long bytes) {
    view.countRead(key, bytes);
  }

  @Override
  public void countRead(Key from, Key to, long bytes) {
    view.countRead(from, to, bytes);
  }
}
