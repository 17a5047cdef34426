package dev.cairn.sim.workload;

import dev.cairn.client.saga.internal.Phase;
import dev.cairn.client.saga.internal.RunRecord;
import dev.cairn.client.saga.internal.RunStore;
import dev.cairn.sim.workload.SagaCrashPoint.Site;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Puts crash points around the progress writes of a coordinator.
///
/// @param isUnfenced whether a progress write borrows the token of the current owner
record FaultyRunStore(RunStore store, SagaFaults faults, boolean isUnfenced) implements RunStore {
  @Override
  public Optional<RunRecord> read(String id) {
    return store.read(id);
  }

  @Override
  public RunRecord create(RunRecord run, Duration lease) {
    return around(run.id(), Site.WRITE, Phase.RUNNING, 0, () -> store.create(run, lease));
  }

  @Override
  public Optional<RunRecord> takeOver(RunRecord run, long timestamp, Duration lease) {
    return around(
        run.id(), Site.TAKEOVER, Phase.RUNNING, 0, () -> store.takeOver(run, timestamp, lease));
  }

  @Override
  public boolean update(RunRecord next) {
    var progress = next.progress();
    return around(
        next.id(),
        Site.WRITE,
        progress.phase(),
        progress.step(),
        () ->
            store.update(
                isUnfenced ? next.withToken(read(next.id()).orElseThrow().token()) : next));
  }

  private <T> T around(String id, Site site, Phase phase, int step, Supplier<T> write) {
    faults.reach(id, false, site, phase, step);
    T result = write.get();
    faults.reach(id, true, site, phase, step);
    return result;
  }

  @Override
  public boolean renew(RunRecord run, long expiresMillis) {
    return store.renew(run, expiresMillis);
  }

  @Override
  public void release(RunRecord run) {
    store.release(run);
  }

  @Override
  public List<String> expired(long nowMillis) {
    return store.expired(nowMillis);
  }
}
