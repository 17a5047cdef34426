package dev.cairn.gateway.storage;

import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.mapping.Reading;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Stores the inbox in batches, one at a time, and then acknowledges them. For one thread.
public final class ReadingWriter {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  private final Inbox inbox;
  private final LatestValues latest;
  private final Tally tally;
  private final Retention retention;
  private final GatewayClock clock;
  private boolean isLoaded;

  /// The monotonic time for the periodic work.
  private long nextCheck;

  /// Kept after a failure, to be written again.
  private @Nullable Batch pending;

  public ReadingWriter(
      Inbox inbox, LatestValues latest, Tally tally, Retention retention, GatewayClock clock) {
    this.inbox = inbox;
    this.latest = latest;
    this.tally = tally;
    this.retention = retention;
    this.clock = clock;
    this.nextCheck = clock.monotonicNanos();
  }

  /// Writes one batch, or checks that Cairn answers. Throws [dev.cairn.base.error.CairnException]
  /// if it does not. The clock must be known.
  public void step(DeviceStore store) throws InterruptedException {
    if (!isLoaded) {
      var loaded = latest.update();
      loaded.load(store);
      loaded.commit();
      isLoaded = true;
      return;
    }
    var batch = pending == null ? prepare(store) : pending;
    pending = batch;
    store.write(batch.history, batch.update.changed());
    new OtlpStore(store).write(batch.update.changedPoints());
    store.index(batch.newDevices);
    long keptBytes = store.kept().put(batch.kept);
    store.deleteReplayed(batch.replayed);
    pending = null;
    batch.update.commit();
    batch.messages.forEach(inbox::acknowledge);
    batch.countsBySource.forEach(tally::stored);
    retention.afterKeeping(store, keptBytes);
  }

  private Batch prepare(DeviceStore store) throws InterruptedException {
    long now = clock.monotonicNanos();
    boolean isCheckDue = now - nextCheck >= 0;
    // This read also shows whether Cairn answers while there is nothing to write.
    var replayed = isCheckDue ? store.someReplayed() : List.<Reading>of();
    if (isCheckDue && replayed.isEmpty()) {
      nextCheck = now + CHECK_INTERVAL.toNanos();
    }
    var batch =
        new Batch(inbox.take(replayed.isEmpty() ? CHECK_INTERVAL : Duration.ZERO), replayed);
    latest.advanceTime(clock.monotonicNanos());
    if (isCheckDue) {
      batch.update.makeRoom(Reading.toNanos(batch.oldest));
    }
    replayed.forEach(batch.update::add);
    for (var message : batch.messages) {
      switch (message.content().get()) {
        case Content.Mapped mapped -> batch.add(message.source(), mapped);
        case Content.None _ -> {}
        case Content.Points points -> batch.add(message.source(), points);
      }
    }
    if (isCheckDue) {
      batch.update.endSilentSeries();
    }
    return batch;
  }

  private final class Batch {
    final List<Inbox.Message> messages;
    final List<Reading> replayed;
    final Instant oldest = retention.oldest();
    final List<Reading> history = new ArrayList<>();
    final List<KeptMessage> kept = new ArrayList<>();
    final Map<String, Integer> countsBySource = new HashMap<>();
    final LatestValues.Update update = latest.update();
    final Set<String> newDevices = new HashSet<>();

    Batch(List<Inbox.Message> messages, List<Reading> replayed) {
      this.messages = messages;
      this.replayed = replayed;
    }

    void add(String source, Content.Mapped mapped) {
      var reading = mapped.decoded().reading();
      var problem = mapped.decoded().problem();
      var storedNames = Set.<String>of();
      if (reading != null && !add(source, reading)) {
        problem = Problem.expired(reading);
      } else if (reading != null && problem != null) {
        storedNames = reading.names();
      }
      if (problem != null) {
        kept.add(new KeptMessage(source, mapped.original(), problem, storedNames));
        tally.skip(source, problem.reason(), mapped.original().topic() + ": " + problem.detail());
      }
    }

    void add(String source, Content.Points export) {
      long oldestNanos = Reading.toNanos(oldest);
      for (var point : export.points()) {
        if (!latest.contains(point.device())) {
          newDevices.add(point.device());
        }
        var refusal = update.add(point);
        if (refusal != null) {
          export.rejections().add(refusal);
        } else if (point.nanos() < oldestNanos && !point.isEnd()) {
          export.rejections().add(point.expired());
        }
      }
      for (var reading : export.history()) {
        if (reading.nanos() >= oldestNanos) {
          history.add(reading);
          countsBySource.merge(source, 1, Integer::sum);
        }
      }
    }

    /// Returns false if it is too old for the history. It can still be the latest.
    private boolean add(String source, Reading reading) {
      if (!latest.contains(reading.device())) {
        newDevices.add(reading.device());
      }
      if (!update.add(reading)) {
        tally.skip(
            source,
            Problem.Reason.SERIES_LIMIT,
            reading.device()
                + " has a value that goes only into the history; see max-series and max-series-per-device");
      }
      if (reading.time().isBefore(oldest)) {
        return false;
      }
      history.add(reading);
      countsBySource.merge(source, 1, Integer::sum);
      return true;
    }
  }
}
