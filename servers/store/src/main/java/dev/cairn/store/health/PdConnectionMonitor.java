package dev.cairn.store.health;

import dev.cairn.multiraft.transport.StoreStatus.PdConnection;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Probes PD in rounds of a second, and tells whether this store reaches it.
///
/// | state | condition |
/// |---|---|
/// | `STABLE` | responses in 10 rounds, with no 3 rounds in a row without one |
/// | `LOST` | no response for 8 rounds |
/// | `UNKNOWN` | otherwise |
///
/// Leaders move from `LOST` to `STABLE`. When PD itself fails, every store leaves `STABLE` before
/// any is `LOST`; when it returns, all have time to reconnect before any is `STABLE`. Rounds are
/// counted instead of time, so that a pause of this process does not look like a lost connection.
///
/// Thread: the health loop; [#setProbe] and [#state] from any.
final class PdConnectionMonitor {
  private static final Logger log = LoggerFactory.getLogger(PdConnectionMonitor.class);
  private static final int STABLE_ROUNDS = 10;
  private static final int UNSTABLE_ROUNDS = 3;
  private static final int LOST_ROUNDS = 8;

  private final AtomicBoolean isProbing = new AtomicBoolean();
  private final AtomicBoolean hasResponded = new AtomicBoolean();
  private volatile @Nullable Supplier<? extends CompletionStage<?>> probe;
  private volatile PdConnection state = PdConnection.UNKNOWN;
  private long answeredRounds;
  private long silentRounds;

  void setProbe(Supplier<? extends CompletionStage<?>> pdProbe) {
    probe = pdProbe;
  }

  PdConnection state() {
    return state;
  }

  void runRound() {
    var pdProbe = probe;
    if (pdProbe == null) {
      return;
    }
    if (isProbing.compareAndSet(false, true)) {
      var _ = pdProbe.get().whenComplete((_, failure) -> onProbeResult(failure == null));
    }
    if (hasResponded.getAndSet(false)) {
      silentRounds = 0;
      answeredRounds++;
    } else if (++silentRounds >= UNSTABLE_ROUNDS) {
      answeredRounds = 0;
    }
    if (silentRounds >= LOST_ROUNDS) {
      setState(PdConnection.LOST);
    } else {
      setState(answeredRounds >= STABLE_ROUNDS ? PdConnection.STABLE : PdConnection.UNKNOWN);
    }
  }

  private void onProbeResult(boolean succeeded) {
    if (succeeded) {
      hasResponded.set(true);
    }
    isProbing.set(false);
  }

  private void setState(PdConnection next) {
    if (next == PdConnection.LOST && state != PdConnection.LOST) {
      log.atWarn()
          .log(
              "no timestamp from PD; leaders move to stores that reach PD, if there are any;"
                  + " check PD and the network between it and this store");
    } else if (next != PdConnection.LOST && state == PdConnection.LOST) {
      log.atInfo().log("PD returns timestamps again");
    }
    state = next;
  }
}
