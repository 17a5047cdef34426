package dev.cairn.server.corruption;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.config.Settings;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Periodic;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.rocks.DataFile;
import dev.cairn.engine.rocks.DataFiles;
import dev.cairn.store.Store;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.LocalStateStorage;
import dev.cairn.store.region.StoredReceipts;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Repairs a store that has corrupt data files.
///
/// 1. It verifies the files that reads have failed on, and lets the [Scrubber] verify the others.
/// 2. It tells the store the ranges of the corrupt files. The store reports the Regions in them to
///    PD, which removes this store's peer of each Region that has a healthy replica.
/// 3. It removes a file once no peer is left in its range. PD then adds the missing replicas.
///
/// So it never deletes data itself that a Region still has.
public final class CorruptFileRepair implements AutoCloseable {
  private static final Duration STEP = Duration.ofMillis(100);
  private static final int STEPS_PER_REPAIR = 10;

  private final DataFiles files;
  private final Store store;
  private final Scrubber scrubber;
  private final Loop loop;
  private Set<String> corruptNames = Set.of();
  private final AtomicLong corruptionsFound = new AtomicLong();
  private long steps;
  private volatile int removedCount;

  /// Starts the repair on a thread of its own. `onFatal` also receives a [ReopenRequiredException].
  public CorruptFileRepair(
      DataFiles files, Store store, Settings settings, Env env, Consumer<Throwable> onFatal) {
    this.files = files;
    this.store = store;
    this.scrubber = new Scrubber(files::all, files::verify, settings, env.clock());
    this.loop = env.loops().open("store-" + store.id() + "-scrub", onFatal);
    // A removal can restart the store before any scrape has seen its file counted.
    corruptionsFound.set(files.removedCount());
    Periodic.run(loop, STEP, this::step);
  }

  /// Whether the stored metadata of a store that has not started has a peer in the file's range.
  public static boolean isInUse(Reads engine, DataFile file) {
    return LocalStateStorage.allPeers(engine).stream()
        .anyMatch(peer ->
            !peer.isTombstone()
                && DataKeys.encode(peer.region().range()).overlaps(dataRange(file)));
  }

  /// The data ranges of the corrupt files, for [dev.cairn.store.corruption.DamagedRegions].
  public static List<KeyRange> damagedRanges(DataFiles files) {
    return files.corrupt().stream().map(CorruptFileRepair::dataRange).toList();
  }

  /// The engine keys of the data whose Regions depend on the file.
  private static KeyRange dataRange(DataFile file) {
    return file.family() == ColumnFamily.RAFT
        ? DataKeys.encode(StoredReceipts.anchorsIn(file.range()))
        : file.range();
  }

  private void step() {
    files.verifySuspects();
    scrubber.step();
    countNewCorruptions();
    publish();
    if (steps++ % STEPS_PER_REPAIR == 0) {
      store.corruption().checkStalledPeers();
      files.removable().forEach(this::removeIfUnused);
      removedCount = files.removedCount();
    }
  }

  private void countNewCorruptions() {
    var names = files.corrupt().stream().map(DataFile::name).collect(Collectors.toSet());
    corruptionsFound.addAndGet(names.stream().filter(name -> !corruptNames.contains(name)).count());
    corruptNames = names;
  }

  private void publish() {
    store.corruption().setFileRanges(damagedRanges(files));
  }

  private void removeIfUnused(DataFile file) {
    store
        .corruption()
        .runIfUnused(
            dataRange(file),
            () -> {
              if (!files.tryRemove(file)) {
                throw new ReopenRequiredException(file.name());
              }
            });
  }

  public void register(PrometheusRegistry registry) {
    GaugeWithCallback.builder()
        .name("cairn_corrupt_files")
        .help("Corrupt data files: still in use, or removed and not yet acknowledged")
        .labelNames("state")
        .callback(gauge -> {
          gauge.call(files.corrupt().size(), "in_use");
          gauge.call(removedCount, "removed");
        })
        .register(registry);
    CounterWithCallback.builder()
        .name("tikv_critical_error_total")
        .help(
            "Corrupt data files found since the start, or removed before it and not yet acknowledged")
        .labelNames("type")
        .callback(counter -> counter.call((double) corruptionsFound.get(), "sst_corruption"))
        .register(registry);
    CounterWithCallback.builder()
        .name("cairn_scrubbed_bytes_total")
        .help("Bytes of data files that the background scrub has verified")
        .callback(counter -> counter.call((double) scrubber.verifiedBytes()))
        .register(registry);
  }

  @Override
  public void close() {
    loop.close();
  }
}
