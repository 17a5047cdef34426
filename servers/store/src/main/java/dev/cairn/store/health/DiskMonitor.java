package dev.cairn.store.health;

import dev.cairn.base.env.BlockedCalls;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.store.config.DiskSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures one disk. Latency comes from a probe that writes, syncs and reads a small file, so idle
/// and busy stores are comparable and the size of a batch does not count. The store's own
/// operations count by their age while they are blocked.
///
/// Thread: the health loop; probes run on a loop of their own; [#state] from any.
final class DiskMonitor implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(DiskMonitor.class);
  private static final String PROBE_FILE = ".disk-probe";
  private static final int PROBE_BYTES = 512;
  private static final int SAMPLES_PER_PROBE = 4;

  private final Env env;
  private final Path directory;
  private final Loop prober;
  private final BlockedCalls calls = new BlockedCalls();
  private final SlowScore score = new SlowScore();
  private long samplesSinceProbe = SAMPLES_PER_PROBE;
  private boolean probeFailed;
  private volatile boolean probing;
  private volatile long probeMillis;
  private volatile DiskState state = DiskState.HEALTHY;

  DiskMonitor(Env env, Path directory, Loop prober) {
    this.env = env;
    this.directory = directory;
    this.prober = prober;
  }

  BlockedCalls calls() {
    return calls;
  }

  DiskState state() {
    return state;
  }

  DiskState sample(DiskSettings thresholds) {
    samplesSinceProbe++;
    long blocked = Math.max(calls.sample(), probing ? samplesSinceProbe : 0);
    var before = state;
    state = score.sample(probeMillis, blocked * StoreHealth.SAMPLE_MILLIS, thresholds);
    logChange(before, state);
    if (!probing && samplesSinceProbe >= SAMPLES_PER_PROBE) {
      probing = true;
      samplesSinceProbe = 0;
      prober.execute(this::probe);
    }
    return state;
  }

  private void logChange(DiskState before, DiskState now) {
    if (now.isDegraded() && !before.isDegraded()) {
      log.atWarn()
          .addKeyValue("directory", directory)
          .addKeyValue("latency_ms", now.degradedMillis())
          .log(
              "disk is {}; leaders move to healthier stores if there are any; check the device",
              now.hung() ? "hung" : "slow");
    } else if (before.isDegraded() && !now.isDegraded()) {
      log.atInfo().addKeyValue("directory", directory).log("disk has recovered");
    }
  }

  private void probe() {
    long start = env.clock().monotonicNanos();
    try (var file = env.disk().openForWrite(directory.resolve(PROBE_FILE))) {
      var block = ByteBuffer.allocate(PROBE_BYTES).putLong(0, start);
      file.write(block, 0);
      file.sync();
      file.read(block.clear(), 0);
      probeFailed = false;
    } catch (IOException e) {
      // Not fatal: a store keeps serving on a full disk or without free file descriptors.
      if (!probeFailed) {
        log.atWarn()
            .addKeyValue("directory", directory)
            .addKeyValue("reason", e)
            .log("disk probe failed; retrying");
      }
      probeFailed = true;
    }
    probeMillis = TimeUnit.NANOSECONDS.toMillis(env.clock().monotonicNanos() - start);
    probing = false;
  }

  @Override
  public void close() {
    prober.close();
  }
}
