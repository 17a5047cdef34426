package dev.cairn.store.health;

import dev.cairn.base.config.Settings;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Periodic;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.transport.StoreStatus.PdConnection;
import dev.cairn.multiraft.transport.StoreStatus.Phase;
import dev.cairn.store.config.DiskSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The health of this store's disks and connection to PD, compared with that of other stores.
/// Thread-safe; no query blocks.
public final class StoreHealth implements AutoCloseable {
  /// The interval between samples.
  public static final long SAMPLE_MILLIS = 100;

  /// Leaders move only to a store whose disk is at least this many times faster.
  private static final int LATENCY_RATIO = 4;

  private static final long SAMPLES_PER_PD_PROBE = 1_000 / SAMPLE_MILLIS;

  private final long store;
  private final Settings settings;
  private final RemoteStoreTracker remotes;
  private final Loop loop;
  private final DiskMonitor logDisk;
  private final DiskMonitor dataDisk;
  private final List<Consumer<DiskState>> listeners = new CopyOnWriteArrayList<>();
  private final LongAdder plainEvictions = new LongAdder();
  private final LongAdder confChangeEvictions = new LongAdder();
  private final PdConnectionMonitor pd = new PdConnectionMonitor();
  private volatile DiskState state = DiskState.HEALTHY;
  private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.CATCHING_UP);
  private volatile BooleanSupplier isWarm = () -> true;
  private long samples;

  /// Takes no samples before [#start].
  public StoreHealth(
      long store,
      Env env,
      Settings settings,
      Path logDir,
      Path engineDir,
      RemoteStoreTracker remotes,
      Consumer<Throwable> onFatal) {
    this.store = store;
    this.settings = settings;
    this.remotes = remotes;
    String name = "store-" + store;
    this.loop = env.loops().open(name + "-health", onFatal);
    this.logDisk = new DiskMonitor(env, logDir, env.loops().open(name + "-log-probe", onFatal));
    this.dataDisk =
        new DiskMonitor(env, engineDir, env.loops().open(name + "-data-probe", onFatal));
  }

  /// The engine, with its reads counting towards the data disk's score.
  public Engine monitor(Engine engine) {
    return new MonitoredEngine(engine, dataDisk.calls());
  }

  /// The log, with its operations counting towards the log disk's score.
  public RaftLog monitor(RaftLog log) {
    return new MonitoredRaftLog(log, logDisk.calls());
  }

  /// Calls `listener` with the new [#state] after each sample. It must not block.
  public void onSample(Consumer<DiskState> listener) {
    listeners.add(listener);
  }

  /// Starts sampling.
  public void start() {
    Periodic.run(loop, Duration.ofMillis(SAMPLE_MILLIS), this::sample);
  }

  private void sample() {
    var limits = settings.get(DiskSettings.class);
    var now = logDisk.sample(limits).worst(dataDisk.sample(limits));
    state = now;
    if (samples++ % SAMPLES_PER_PD_PROBE == 0) {
      pd.runRound();
    }
    listeners.forEach(listener -> listener.accept(now));
  }

  /// The worse of the two disks.
  public DiskState state() {
    return state;
  }

  /// The disk under the Raft log.
  public DiskState logDisk() {
    return logDisk.state();
  }

  /// The disk under the engine.
  public DiskState dataDisk() {
    return dataDisk.state();
  }

  /// Where this store is between its start and its shutdown.
  public Phase phase() {
    return Objects.requireNonNull(phase.get());
  }

  /// Keeps a store with Regions in the phase `CATCHING_UP` until `condition` holds. Call it before
  /// [#start].
  public void setWarmCondition(BooleanSupplier condition) {
    isWarm = condition;
  }

  /// Whether the process has finished its warm-up.
  public boolean isWarm() {
    return isWarm.getAsBoolean();
  }

  /// Has no effect on a store that is stopping.
  public void markCaughtUp() {
    phase.compareAndSet(Phase.CATCHING_UP, Phase.SERVING);
  }

  public void markStopping() {
    phase.set(Phase.STOPPING);
  }

  /// The phase that another store last reported. So one that has shut down stays `STOPPING`.
  public Phase phaseOf(long other) {
    var status = remotes.last(other);
    return status == null ? Phase.SERVING : status.phase();
  }

  /// The statuses that other stores report.
  public RemoteStoreTracker remotes() {
    return remotes;
  }

  /// Whether this store is degraded and should transfer the Region's leadership to a faster store.
  public boolean shouldEvictLeader(Region region) {
    if (!state.isDegraded() || !settings.get(DiskSettings.class).evictLeaders()) {
      return false;
    }
    // With only the data disk hung, this store still votes and acknowledges entries.
    boolean countsInQuorum = dataDisk().hung() && logDisk().score() < DiskState.SUSPECT_SCORE;
    return region.hasQuorumWithout(other -> other == store ? !countsInQuorum : !isFaster(other))
        && region.peers().stream().anyMatch(this::isTransferTarget);
  }

  /// Whether the peer is a voter that could lead in place of this degraded store.
  public boolean isTransferTarget(Peer peer) {
    return isOtherVoter(peer) && isFaster(peer.store());
  }

  private boolean isOtherVoter(Peer peer) {
    boolean staysVoter = peer.role() == Peer.Role.VOTER || peer.role() == Peer.Role.INCOMING_VOTER;
    return staysVoter && peer.store() != store;
  }

  private boolean isFaster(long other) {
    var status = remotes.current(other);
    if (status == null || status.diskHung() || status.phase() == Phase.STOPPING) {
      return false;
    }
    // A store that has not reported its latency may be just as slow, but cannot be worse than hung.
    return status.isKnown()
        ? status.diskLatencyMillis() <= state.degradedMillis() / LATENCY_RATIO
        : state.hung();
  }

  /// Whether that store is slow compared with this one, and should get no leader from it.
  public boolean isSlower(long other) {
    var status = remotes.current(other);
    var limits = settings.get(DiskSettings.class);
    return status != null
        && limits.evictLeaders()
        && status.diskLatencyMillis()
            >= Math.max(limits.slowThreshold().toMillis(), state.latencyMillis() * LATENCY_RATIO);
  }

  /// Starts monitoring the connection to PD. `probe` is called once a second, must not block, and
  /// succeeds if PD responds.
  public void setPdProbe(Supplier<? extends CompletionStage<?>> probe) {
    pd.setProbe(probe);
  }

  public PdConnection pdConnection() {
    return pd.state();
  }

  /// Whether that store has lost PD while this one has not, and should get no leader from it.
  public boolean isCutOffFromPd(long other) {
    var status = remotes.current(other);
    return status != null && status.pd() == PdConnection.LOST && pd.state() == PdConnection.STABLE;
  }

  /// Whether the peer is a voter that could lead in place of this store after it has lost PD. A bad
  /// disk is worse than a leader without PD.
  public boolean isTargetAfterPdLoss(Peer peer) {
    var status = remotes.current(peer.store());
    return isOtherVoter(peer)
        && status != null
        && status.phase() == Phase.SERVING
        && status.pd() == PdConnection.STABLE
        && status.diskUsage() == DiskUsage.NORMAL
        && !status.diskHung()
        && !isSlower(peer.store());
  }

  /// Counts a leader transfer started because of a degraded disk.
  public void countEviction(boolean pendingConfChange) {
    (pendingConfChange ? confChangeEvictions : plainEvictions).increment();
  }

  /// The number of such transfers, with or without a pending conf change.
  public long evictions(boolean pendingConfChange) {
    return (pendingConfChange ? confChangeEvictions : plainEvictions).sum();
  }

  @Override
  public void close() {
    loop.close();
    logDisk.close();
    dataDisk.close();
  }
}
