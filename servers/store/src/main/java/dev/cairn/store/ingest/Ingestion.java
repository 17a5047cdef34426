package dev.cairn.store.ingest;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.store.corruption.DamagedRegions;
import dev.cairn.store.flow.FlowControl;
import dev.cairn.store.peer.PeerServices;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/// Wires the store-wide parts of file ingestion, and owns their threads.
public final class Ingestion implements AutoCloseable {
  private static final int THREADS = 3;
  private static final int QUEUE_MAX = 4096;
  private static final int COLLECT_INTERVALS = 5;

  private final Duration collectInterval;
  private final Loops.Pool pool;
  private final Loop loop;
  private final IngestFiles files;
  private final FileTransfers transfers;
  private final IngestSubmitter submitter;
  private final IngestApplier applier;

  /// @param root the directory of the files, on the engine's file system
  public Ingestion(
      PeerServices services,
      Env env,
      Path root,
      FlowControl flow,
      DamagedRegions damaged,
      Consumer<Throwable> onFatal) {
    var name = "store-" + services.store() + "-ingest";
    this.collectInterval =
        services.raftstore().raftLogGcTickInterval().multipliedBy(COLLECT_INTERVALS);
    this.pool = env.loops().pool(name, THREADS, QUEUE_MAX, onFatal);
    this.loop = env.loops().open(name, onFatal);
    this.files = new IngestFiles(services, env, root);
    this.transfers = new FileTransfers(services, files, pool);
    var writer = new IngestFileWriter(services.engine(), env, files);
    this.submitter =
        new IngestSubmitter(
            new IngestAdmission(services, flow, damaged), writer, transfers, pool, loop);
    this.applier = new IngestApplier(services, env.disk(), files, damaged, pool);
  }

  public IngestFiles files() {
    return files;
  }

  public FileTransfers transfers() {
    return transfers;
  }

  public IngestSubmitter submitter() {
    return submitter;
  }

  public IngestApplier applier() {
    return applier;
  }

  /// Deletes unused files from now on. Call it once the stored peers are open.
  public void startCollecting(Runnable requestFlush) {
    loop.schedule(
        collectInterval,
        () -> {
          try {
            if (files.collect()) {
              requestFlush.run();
            }
          } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the files of ingests", e);
          }
          startCollecting(requestFlush);
        });
  }

  @Override
  public void close() {
    pool.close();
    loop.close();
    submitter.onShutdown();
  }
}
