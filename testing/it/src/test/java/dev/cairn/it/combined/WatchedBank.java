package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.ChangeSet;
import dev.cairn.client.Range;
import dev.cairn.client.Watch;
import dev.cairn.client.WatchOptions;
import dev.cairn.client.error.RejectedException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Replays a watch of the main bank, and records the result as reads of snapshots. It starts anew
/// if GC overtakes it during a fault.
final class WatchedBank implements Runnable {
  private final User user;
  private final Map<String, String> names = new TreeMap<>();
  private @Nullable Watch watch;

  WatchedBank(User user) {
    this.user = user;
    user.progress().expect(user.event("watched transfers"));
  }

  @Override
  public void run() {
    if (watch == null) {
      names.clear();
      watch = user.client().watch(Range.prefix("bank/"), WatchOptions.fromNow().withSnapshot());
    }
    try {
      for (var set = watch.poll(Duration.ZERO); set.isPresent(); set = watch.poll(Duration.ZERO)) {
        apply(set.get());
      }
    } catch (RejectedException e) {
      watch = null;
      throw e;
    }
  }

  private void apply(ChangeSet set) {
    for (var change : set.changes()) {
      var old = names.put(change.keyString(), Values.name(change.valueString().orElseThrow()));
      assertThat(change.oldValueString().map(Values::name).orElse(null)).isEqualTo(old);
    }
    set.checkpoint()
        .ifPresent(ts -> {
          user.history()
              .addSnapshotRead(user.number(), ts, Bank.MAIN.accounts(), new TreeMap<>(names));
          user.history().addBalances(user.number(), Bank.MAIN.balances(names));
        });
    user.count(set.isSnapshot() ? "watched snapshots" : "watched transfers");
  }
}
