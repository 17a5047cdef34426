package dev.cairn.store.ingest;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.store.command.IngestCommand;
import dev.cairn.store.message.IngestMessage;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.peer.ReadDelegate;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Takes an ingest up to its proposal: admits it, writes its files and distributes them. Until then
/// a failure has no effect. Thread-safe; never blocks.
public final class IngestSubmitter {
  /// The error of an ingest that a smaller one might avoid.
  public static final RegionError TIMED_OUT =
      IngestAdmission.busy("the files of an ingest did not reach a quorum in time");

  /// A client repeats an ingest after 30 s. The first attempt must not overwrite what follows.
  private static final Duration TIMEOUT = Duration.ofSeconds(25);

  private final PeerServices services;
  private final IngestAdmission admission;
  private final IngestFileWriter writer;
  private final FileTransfers transfers;
  private final Loops.Pool pool;
  private final Loop loop;
  private final AtomicInteger running = new AtomicInteger();
  private final Queue<Request> unproposed = new ConcurrentLinkedQueue<>();

  IngestSubmitter(
      IngestAdmission admission,
      IngestFileWriter writer,
      FileTransfers transfers,
      Loops.Pool pool,
      Loop loop) {
    this.services = admission.services();
    this.admission = admission;
    this.writer = writer;
    this.transfers = transfers;
    this.pool = pool;
    this.loop = loop;
  }

  /// Submits an ingest whose context matches `delegate`.
  ///
  /// @param readTerm the only term in which it may be proposed; 0 for any
  public void submit(
      ReadDelegate delegate, long readTerm, List<Mutation.Put> pairs, WriteListener callback) {
    var region = delegate.region();
    int others = running.getAndIncrement();
    var request = new Request(readTerm, callback);
    unproposed.add(request);
    var error =
        delegate.role().isLeader()
            ? admission.check(region, others)
            : new RegionError.NotLeader(region.id(), delegate.role().leader());
    if (error != null) {
      request.refuse(error);
    } else if (pool.tryExecute(() -> prepare(delegate, pairs, request))) {
      loop.schedule(TIMEOUT, () -> request.refuse(TIMED_OUT));
    } else {
      request.refuse(IngestAdmission.busy("the ingest queue is full"));
    }
  }

  /// Refuses the ingests that are not proposed yet.
  void onShutdown() {
    unproposed.forEach(request -> request.refuse(IngestAdmission.busy("the store is stopping")));
  }

  private void prepare(ReadDelegate delegate, List<Mutation.Put> pairs, Request request) {
    var invalid = validate(delegate, pairs);
    if (invalid != null) {
      request.refuse(invalid);
      return;
    }
    IngestCommand command;
    try {
      command = writer.write(delegate.region(), pairs);
    } catch (IOException | CairnException e) {
      request.refuse(
          IngestAdmission.busy(
              "store %d cannot write the files of an ingest: %s"
                  .formatted(services.store(), e.getMessage())));
      return;
    }
    services.disk().onWriteAccepted(command.sizeBytes());
    distribute(delegate.region(), command, request);
  }

  private @Nullable RegionError validate(ReadDelegate delegate, List<Mutation.Put> pairs) {
    // Responses and backups rely on this limit of a pair's size.
    long pairBytesMax = services.entryBytesMax();
    for (var pair : pairs) {
      var outside = delegate.checkKey(pair.key());
      if (outside != null) {
        return outside;
      }
      long size = (long) pair.key().length + pair.value().length;
      if (size > pairBytesMax) {
        return new RegionError.EntryTooLarge(delegate.region().id(), size, pairBytesMax);
      }
    }
    return null;
  }

  private void distribute(Region region, IngestCommand command, Request request) {
    var distribution =
        new Distribution(
            region,
            loop,
            hasQuorum -> {
              if (hasQuorum) {
                request.propose(region.id(), command);
              } else {
                request.refuse(
                    IngestAdmission.busy("the files of an ingest did not reach a quorum"));
              }
            });
    for (var peer : region.peers()) {
      long store = peer.store();
      Consumer<Boolean> report =
          hasFiles -> loop.execute(() -> distribution.onResult(store, hasFiles));
      if (store == services.store()) {
        report.accept(true);
      } else if (admission.isDown(store)) {
        report.accept(false);
      } else {
        transfers.send(region.id(), command, store, report);
      }
    }
  }

  /// Is either refused or proposed, whichever comes first.
  private final class Request {
    /// Cleared when taken, because timers outlive the request and must not keep its pairs.
    private final AtomicReference<@Nullable WriteListener> callback;

    private final long readTerm;

    Request(long readTerm, WriteListener listener) {
      this.readTerm = readTerm;
      this.callback =
          new AtomicReference<>(outcome -> {
            running.decrementAndGet();
            listener.accept(outcome);
          });
    }

    void refuse(RegionError error) {
      var done = take();
      if (done != null) {
        done.accept(new WriteOutcome.Refused(error));
      }
    }

    void propose(long region, IngestCommand command) {
      var done = take();
      if (done != null) {
        var busy = services.submit(region, new IngestMessage.Propose(command, readTerm, done));
        if (busy != null) {
          done.accept(new WriteOutcome.Refused(busy));
        }
      }
    }

    private @Nullable WriteListener take() {
      unproposed.remove(this);
      return callback.getAndSet(null);
    }
  }
}
