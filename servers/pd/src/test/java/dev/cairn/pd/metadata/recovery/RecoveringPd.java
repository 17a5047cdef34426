package dev.cairn.pd.metadata.recovery;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.net.recovery.RecoveryApi.Poll;
import dev.cairn.net.recovery.RecoveryRequest;
import dev.cairn.net.recovery.RecoveryStatus;
import dev.cairn.pd.PdExtensions;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.metadata.format.StoredFormatLevels;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.safepoint.GcBarrier;
import dev.cairn.pd.service.safepoint.GcEtcd;
import dev.cairn.pd.service.safepoint.GcScope;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.pd.service.tso.TsoAllocator;
import dev.cairn.raft.log.Entry;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A new PD without networking, whose services load what a recovery wrote.
final class RecoveringPd implements ClusterRecovery.Services {
  static final long PROVISIONAL_ID = 7;
  static final byte[] NO_FILE = {};

  final MapMetaStore meta = new MapMetaStore();
  final ManualClock clock = new ManualClock();
  ClusterRecovery recovery;

  /// How many more writes of the recovery succeed.
  int writesLeft = Integer.MAX_VALUE;

  /// Runs as the services stop, like a request that was in flight.
  Runnable onStop = () -> {};

  private @Nullable RecoveryHold running;

  RecoveringPd() {
    meta.apply(new MetaBatch().put(MetaKeys.CLUSTER_ID, PROVISIONAL_ID));
    recovery = new ClusterRecovery(new FailingStore(), clock, 3, this, PdExtensions.RECOVERY);
    restart();
  }

  void electLeader() {
    recovery = new ClusterRecovery(new FailingStore(), clock, 3, this, PdExtensions.RECOVERY);
    restart();
  }

  RecoveryStatus start(RecoveryRequest request) {
    return recovery.start(request, NO_FILE);
  }

  /// Sends the surveys, and returns the status once no more stores are expected.
  RecoveryStatus report(SurveyBuilder... stores) {
    for (var store : stores) {
      var survey = store.build();
      var _ = recovery.poll(new Poll(survey.cluster(), survey.store(), survey));
    }
    clock.advance(Duration.ofSeconds(3));
    return recovery.status();
  }

  PlacementDriver driver() {
    return Objects.requireNonNull(running).driver();
  }

  GcStateManager gc() {
    return Objects.requireNonNull(running).gc();
  }

  long nextId() {
    return new IdAllocator(meta).next();
  }

  long nextTimestamp() {
    return new TsoAllocator(meta, clock, Duration.ofSeconds(3), () -> true).next(1);
  }

  @Override
  public void stop() {
    onStop.run();
    running = null;
  }

  @Override
  public void restart() {
    running = null;
    if (!recovery.isCollecting()) {
      var ids = new IdAllocator(meta);
      var driver =
          new PlacementDriver(meta, clock, ids, ScheduleConfig.DEFAULT, ReplicationConfig.DEFAULT);
      var keyspaces = new KeyspaceManager(meta, clock);
      var gc =
          new GcStateManager(meta, clock, keyspaces, new StoredFormatLevels(meta), new NoEtcd());
      running = new RecoveryHold(meta, driver, gc);
    }
  }

  @Override
  public @Nullable RecoveryHold hold() {
    return running;
  }

  @Override
  public boolean hasLease() {
    return true;
  }

  private static final class NoEtcd implements GcEtcd {
    @Override
    public void publishTxnSafePoint(GcScope scope, long timestamp) {}

    @Override
    public List<GcBarrier> minStartTimestamps(GcScope scope) {
      return List.of();
    }
  }

  private final class FailingStore implements MetaStore {
    @Override
    public byte @Nullable [] get(Key key) {
      return meta.get(key);
    }

    @Override
    public List<Entry> range(KeyRange range, int limit) {
      return meta.range(range, limit);
    }

    @Override
    public void apply(MetaBatch batch) {
      if (writesLeft-- <= 0) {
        throw new CairnException(ErrorCode.PD_NOT_LEADING, "not leader");
      }
      meta.apply(batch);
    }
  }
}
