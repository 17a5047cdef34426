package dev.cairn.multiraft.persist;

import dev.cairn.base.env.Loop;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.multiraft.metrics.RaftstoreMetrics;
import dev.cairn.multiraft.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jctools.queues.MpscUnboundedArrayQueue;

/// Writes the Raft log of all groups on a single thread, with group commit.
///
/// Requests queue up during one fdatasync and the next write takes them together. The busier the
/// store, the more entries share an fdatasync; a write is never delayed to fill a batch.
public final class LogWriter {
  private static final int QUEUE_CHUNK_SIZE = 256;
  private static final long BATCH_BYTES_MAX = 16L << 20;

  private final Loop loop;
  private final RaftLog log;
  private final Transport transport;
  private final RaftstoreMetrics metrics;
  private final MpscUnboundedArrayQueue<List<PersistRequest>> submitted =
      new MpscUnboundedArrayQueue<>(QUEUE_CHUNK_SIZE);
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final List<PersistRequest> batchRequests = new ArrayList<>();

  /// Writes `log` on `loop`. Messages that depend on a write are sent through `transport` after it.
  public LogWriter(Loop loop, RaftLog log, Transport transport, RaftstoreMetrics metrics) {
    this.loop = loop;
    this.log = log;
    this.transport = transport;
    this.metrics = metrics;
  }

  /// Queues the requests of one poller round, preserving their order. Thread-safe.
  public void submit(List<PersistRequest> requests) {
    submitted.offer(requests);
    schedule();
  }

  private void schedule() {
    if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
      loop.execute(this::write);
    }
  }

  private void write() {
    scheduled.set(false);
    var batch = log.batch();
    while (batch.sizeBytes() < BATCH_BYTES_MAX) {
      var requests = submitted.poll();
      if (requests == null) {
        break;
      }
      for (var request : requests) {
        request.changes().accept(batch);
        batchRequests.add(request);
      }
    }
    if (!batch.isEmpty()) {
      long startNanos = metrics.startTimer();
      log.write(batch);
      metrics.onAppended(startNanos);
    }
    for (var request : batchRequests) {
      for (var message : request.persistedMessages()) {
        transport.send(message);
      }
    }
    // Flush before the callbacks: other stores are waiting, and waking local threads takes time.
    transport.flush();
    for (var request : batchRequests) {
      request.onDurable().run();
    }
    batchRequests.clear();
    if (!submitted.isEmpty()) {
      schedule();
    }
  }

  /// Writes the requests submitted so far, then stops.
  public void close() {
    loop.close();
  }
}
