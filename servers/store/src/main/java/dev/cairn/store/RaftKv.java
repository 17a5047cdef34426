package dev.cairn.store;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.store.corruption.DamagedRegions;
import dev.cairn.store.ingest.IngestSubmitter;
import dev.cairn.store.liveness.StoreLiveness;
import dev.cairn.store.message.SplitMessage;
import dev.cairn.store.message.SplitOutcome;
import dev.cairn.store.message.WriteMessage;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.peer.ReadDelegate;
import dev.cairn.store.read.LocalReader;
import dev.cairn.store.transfer.LeaderEvictor;
import dev.cairn.store.write.WriteSubmitter;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Validates requests against the published state of their Region, on the calling thread, and
/// passes them to their operation. Thread-safe.

final class RaftKv {
  private static final long STOPPED_BACKOFF_MILLIS = 1000;

  private final PeerServices services;
  private final WriteSubmitter writer;
  private final IngestSubmitter ingests;
  private final LocalReader reader;
  private final LeaderEvictor evictor;
  private final StoreLiveness liveness;
  private final DamagedRegions damaged;
  private final BooleanSupplier hasFailed;

  /// @param hasFailed whether the store has stopped after a fatal error
  RaftKv(
      PeerServices services,
      WriteSubmitter writer,
      IngestSubmitter ingests,
      LeaderEvictor evictor,
      StoreLiveness liveness,
      DamagedRegions damaged,
      BooleanSupplier hasFailed) {
    this.damaged = damaged;
    this.services = services;
    this.writer = writer;
    this.ingests = ingests;
    this.reader = new LocalReader(services);
    this.evictor = evictor;
    this.liveness = liveness;
    this.hasFailed = hasFailed;
  }

  void write(RegionContext context, WriteCommand command, WriteListener callback) {
    var delegate = services.regions().get(context.region());
    var error = validate(context, delegate);
    if (error == null
        && (command instanceof WriteCommand.CompareAndSwap
            || command instanceof WriteCommand.Guarded)
        && damaged.isDamaged(validated(delegate).region())) {
      // It reads when it is applied, and the peer would stop if that failed.
      error =
          new RegionError.ServerBusy(
              "a data file of this replica is corrupt", STOPPED_BACKOFF_MILLIS);
    }
    if (error != null) {
      callback.accept(new WriteOutcome.Refused(error));
    } else {
      writer.submit(validated(delegate), context, command, callback);
    }
  }

  void ingest(RegionContext context, List<Mutation.Put> pairs, WriteListener callback) {
    var delegate = services.regions().get(context.region());
    var error = validate(context, delegate);
    if (error != null) {
      callback.accept(new WriteOutcome.Refused(error));
    } else {
      ingests.submit(validated(delegate), context.readTerm(), pairs, callback);
    }
  }

  void read(RegionContext context, Consumer<ReadOutcome> callback) {
    var delegate = services.regions().get(context.region());
    var error = validate(context, delegate);
    if (error != null) {
      callback.accept(new ReadOutcome.Refused(error));
    } else {
      reader.read(validated(delegate), context, callback);
    }
  }

  void split(RegionContext context, List<Key> keys, Consumer<SplitOutcome> callback) {
    var error = validate(context, services.regions().get(context.region()));
    if (error == null) {
      error =
          services.submit(
              context.region(),
              new SplitMessage.Request(context.epoch().version(), keys, callback));
    }
    if (error != null) {
      callback.accept(new SplitOutcome.Refused(error));
    }
  }

  void computeChecksum(long region, WriteListener callback) {
    var delegate = services.regions().get(region);
    var epoch = delegate == null ? new Epoch(0, 0) : delegate.region().epoch();
    var error = validate(new RegionContext(region, services.store(), 0, epoch, 0, false), delegate);
    if (error == null) {
      error = services.submit(region, new WriteMessage.ComputeChecksum(callback));
    }
    if (error != null) {
      callback.accept(new WriteOutcome.Refused(error));
    }
  }

  boolean hasValidLease(long region) {
    var delegate = services.regions().get(region);
    return !hasFailed.getAsBoolean() && delegate != null && reader.hasValidLease(delegate);
  }

  @Nullable RegionError redirect(long region) {
    var delegate = services.health().state().isDegraded() ? services.regions().get(region) : null;
    return delegate == null ? null : evictor.redirect(delegate);
  }

  /// Returns the error for every request after a fatal error, otherwise null.
  @Nullable RegionError checkRunning() {
    return hasFailed.getAsBoolean()
        ? new RegionError.ServerBusy(
            "store " + services.store() + " has stopped after a failure", STOPPED_BACKOFF_MILLIS)
        : null;
  }

  /// Returns why the request cannot be served here, or null.
  private @Nullable RegionError validate(RegionContext context, @Nullable ReadDelegate delegate) {
    if (context.store() != 0 && context.store() != services.store()) {
      return new RegionError.StoreNotMatch(context.store(), services.store());
    }
    var stopped = checkRunning();
    if (stopped != null) {
      return stopped;
    }
    if (delegate == null) {
      return new RegionError.RegionNotFound(context.region());
    }
    var redirect = evictor.redirect(delegate);
    var error = redirect == null ? delegate.validate(context) : redirect;
    if (error instanceof RegionError.EpochNotMatch) {
      return new RegionError.EpochNotMatch(services.regions().withNeighbors(delegate.region()));
    }
    boolean hasNoLeader = error instanceof RegionError.NotLeader(_, var leader) && leader == null;
    var noQuorum = hasNoLeader ? liveness.checkQuorum(delegate.region()) : null;
    return noQuorum == null ? error : noQuorum;
  }

  private static ReadDelegate validated(@Nullable ReadDelegate delegate) {
    return Invariant.present(delegate, "read delegate of a valid request");
  }
}
