package dev.cairn.store.snapshot;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.ForwardingEngine;
import dev.cairn.engine.WriteBatch;
import java.nio.file.Path;
import java.util.List;

/// An engine in which every change is a step of a [CrashInjector].
final class CrashInjectingEngine extends ForwardingEngine {
  private final CrashInjector injector;

  CrashInjectingEngine(Engine engine, CrashInjector injector) {
    super(engine);
    this.injector = injector;
  }

  @Override
  public void write(WriteBatch batch) {
    injector.run(() -> super.write(batch));
  }

  @Override
  public void flush() {
    injector.run(super::flush);
  }

  @Override
  public void deleteFilesIn(ColumnFamily family, KeyRange range) {
    injector.run(() -> super.deleteFilesIn(family, range));
  }

  @Override
  public void ingest(ColumnFamily family, List<Path> files) {
    injector.run(() -> super.ingest(family, files));
  }
}
