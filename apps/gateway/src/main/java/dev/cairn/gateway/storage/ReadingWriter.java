package dev.cairn.gateway.storage;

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

  private static final Duration IDLE_CHECK_INTERVAL = Duration.ofSeconds(2);

  private final Inbox inbox;
  private final LatestValues latest;
  private final Tally tally;
  private final Duration retention;
  private boolean isLoaded;
  private Instant nextRoomCheck = Instant.EPOCH;

  /// Kept after a failure, to be written again.
  private @Nullable Batch pending;

  private record Batch(
      List<Inbox.Message> messages,
      List<Reading> history,
      Map<String, Integer> countsBySource,
      LatestValues.Update update,
      Set<String> newDevices) {}

  public ReadingWriter(Inbox inbox, LatestValues latest, Tally tally, Duration retention) {
    this.inbox = inbox;
    this.latest = latest;
    this.tally = tally;
    this.retention = retention;
  }

  /// Writes one batch, or checks that Cairn answers. Throws [dev.cairn.base.error.CairnException]
  /// if it does not.
  public void step(DeviceStore store) throws InterruptedException {
    if (!isLoaded) {
      var loaded = latest.update();
      store.readLatest(loaded::add);
      loaded.commit();
      isLoaded = true;
      return;
    }
    var batch = pending == null ? prepare(inbox.take(IDLE_CHECK_INTERVAL)) : pending;
    pending = batch;
    if (batch.history.isEmpty()) {
      store.ping();
    }
    store.write(batch.history, batch.update.changed());
    store.index(batch.newDevices);
    pending = null;
    batch.update.commit();
    batch.messages.forEach(inbox::acknowledge);
    batch.countsBySource.forEach(tally::stored);
  }

  private Batch prepare(List<Inbox.Message> messages) {
    var batch =
        new Batch(messages, new ArrayList<>(), new HashMap<>(), latest.update(), new HashSet<>());
    var now = Instant.now();
    if (now.isAfter(nextRoomCheck)) {
      batch.update.makeRoom(Reading.toNanos(now.minus(retention)));
      nextRoomCheck = now.plus(IDLE_CHECK_INTERVAL);
    }
    messages.forEach(message ->
        message.readings().forEach(reading -> add(batch, message.source(), reading, now)));
    return batch;
  }

  private void add(Batch batch, String source, Reading reading, Instant now) {
    var device = reading.device();
    var time = reading.time();
    if (Reading.isInFuture(reading.nanos())) {
      tally.skip(
          source,
          Tally.Reason.FUTURE,
          device + " reports the time " + time + "; check its clock and the time-unit");
      return;
    }
    if (!latest.contains(device)) {
      batch.newDevices.add(device);
    }
    if (!batch.update.add(reading)) {
      tally.skip(
          source,
          Tally.Reason.SERIES_LIMIT,
          device + " has a value that goes only into the history; see max-series");
    }
    if (time.isBefore(now.minus(retention))) {
      tally.skip(
          source,
          Tally.Reason.EXPIRED,
          device + " reports the time " + time + ", which is too old for the history");
    } else {
      batch.history.add(reading);
      batch.countsBySource.merge(source, 1, Integer::sum);
    }
  }
}
