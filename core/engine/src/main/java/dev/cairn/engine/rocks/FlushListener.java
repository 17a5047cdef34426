package dev.cairn.engine.rocks;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.FlushJobInfo;
import org.rocksdb.RocksDB;

/// Forwards flush events on RocksDB's threads. An atomic flush is reported once per column family,
/// after all of them are durable.
///
/// It does not listen for background errors: the Java binding (11.8.1) throws on reasons that it
/// does not know. RocksDB remembers those errors and fails the next write with them.
final class FlushListener extends AbstractEventListener {
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  FlushListener() {
    super(EnabledEventCallback.ON_FLUSH_COMPLETED);
  }

  void add(Runnable listener) {
    listeners.add(listener);
  }

  @Override
  public void onFlushCompleted(RocksDB db, FlushJobInfo info) {
    listeners.forEach(Runnable::run);
  }
}
