package dev.cairn.mvcc.gc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs GC over several Regions of one engine. Writes stay in flight until the runner waits.
final class GcTestStore implements ReplicatedKv {
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  private final GcTestRegion data;
  private final ManualLoop loop = new ManualLoop();
  private final ArrayDeque<Runnable> inFlight = new ArrayDeque<>();
  private final List<RegionView> leaders = new ArrayList<>();
  private final GcRunner runner;
  private GcSafePoints safePoints = GcSafePoints.NONE;
  private BooleanSupplier rejects = () -> false;
  private int mostInFlight;

  GcTestStore(GcTestRegion data, GarbageIndex index) {
    this.data = data;
    runner =
        new GcRunner(
            new GcRunner.Dependencies(
                () -> leaders,
                this,
                index,
                INTERVAL,
                () -> CompletableFuture.completedFuture(safePoints),
                loop,
                () -> FormatLevel.LEVEL_1),
            () -> 1);
    runner.start();
    splitAt(List.of());
  }

  /// Replaces the Regions by those between the ascending `bounds`, and leads them all.
  void splitAt(List<Key> bounds) {
    leaders.clear();
    var start = Key.EMPTY;
    for (int i = 0; i <= bounds.size(); i++) {
      var end = i < bounds.size() ? bounds.get(i) : Key.EMPTY;
      var region = new Region(i, new KeyRange(start, end), data.region().epoch(), List.of());
      leaders.add(new View(data, region));
      start = end;
    }
  }

  void stopLeading(int region) {
    leaders.removeIf(view -> view.region().id() == region);
  }

  /// Asks `decision` for each write.
  void rejectIf(BooleanSupplier decision) {
    rejects = decision;
  }

  /// Runs one round and returns the number of records that it read.
  long round(long safePoint) {
    return round(GcSafePoints.of(safePoint));
  }

  long round(GcSafePoints points) {
    safePoints = points;
    long before = runner.scanned();
    do {
      if (loop.hasTimer()) {
        loop.runTimer();
      } else {
        inFlight.remove().run();
        loop.runReady();
      }
    } while (!loop.hasTimer() || !loop.timerDelay().equals(INTERVAL));
    return runner.scanned() - before;
  }

  long reclaimed() {
    return runner.reclaimed();
  }

  int mostInFlight() {
    return mostInFlight;
  }

  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener done) {
    inFlight.add(() -> {
      if (rejects.getAsBoolean()) {
        done.accept(new WriteOutcome.Refused(new RegionError.ServerBusy("test", 1)));
      } else {
        data.write(context, command, done);
      }
    });
    mostInFlight = Math.max(mostInFlight, inFlight.size());
  }

  @Override
  public void read(RegionContext context, Consumer<ReadOutcome> ready) {
    leaders.stream()
        .filter(view -> view.region().id() == context.region())
        .forEach(view -> ready.accept(new ReadOutcome.Granted(view)));
  }

  private record View(GcTestRegion data, Region region) implements RegionView {
    @Override
    public long term() {
      return data.term();
    }

    @Override
    public Reads reads() {
      return data.reads();
    }

    @Override
    public Snapshot snapshot() {
      return data.snapshot();
    }

    @Override
    public @Nullable RegionError confirm() {
      return null;
    }
  }
}
