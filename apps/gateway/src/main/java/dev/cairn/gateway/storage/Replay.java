package dev.cairn.gateway.storage;

import dev.cairn.gateway.mapping.Decoded;
import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.mapping.Reading;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decodes kept messages again, and moves their values into the history. A message is deleted only
/// after its values are written, so an interrupted replay can be repeated. For one thread.
public final class Replay {
  private static final int BATCH_BYTES = 256 << 10;

  private final DeviceStore store;
  private final Function<KeptMessage, Decoded> decoder;
  private final Instant oldest;
  private final List<Reading> readings = new ArrayList<>();
  private final List<KeptMessage> changed = new ArrayList<>();
  private final List<KeptMessage> finished = new ArrayList<>();
  private final Map<Problem.Reason, Long> left = new EnumMap<>(Problem.Reason.class);
  private long stored;

  /// The numbers of messages that are now wholly in the history, and that are still kept.
  public record Result(long stored, Map<Problem.Reason, Long> left) {}

  /// Readings from before `oldest` stay kept, since retention would delete them.
  public Replay(DeviceStore store, Function<KeptMessage, Decoded> decoder, Instant oldest) {
    this.store = store;
    this.decoder = decoder;
    this.oldest = oldest;
  }

  public Result run(Stream<KeptMessage> messages) {
    long bytes = 0;
    for (var each = messages.iterator(); each.hasNext(); ) {
      var kept = each.next();
      add(kept);
      bytes += KeptStore.size(kept);
      if (bytes >= BATCH_BYTES) {
        flush();
        bytes = 0;
      }
    }
    flush();
    return new Result(stored, left);
  }

  private void add(KeptMessage kept) {
    if (kept.parts() > 1) {
      left.merge(kept.problem().reason(), kept.part() == 1 ? 1L : 0L, Long::sum);
      return;
    }
    var decoded = decoder.apply(kept);
    var reading = decoded.reading();
    var problem = decoded.problem();
    var names = new HashSet<>(kept.storedNames());
    if (reading != null && reading.time().isBefore(oldest)) {
      problem = Problem.expired(reading);
    } else if (reading != null) {
      addMissing(reading, kept);
      names.addAll(reading.names());
    }
    if (problem == null) {
      finished.add(kept);
      return;
    }
    left.merge(problem.reason(), 1L, Long::sum);
    // A mapping that fails for another cause must not make the next one overlook a bad field.
    if (problem.names().isEmpty()) {
      problem = new Problem(problem.reason(), problem.detail(), kept.problem().names());
    }
    if (!problem.equals(kept.problem()) || !names.equals(kept.storedNames())) {
      changed.add(new KeptMessage(kept.source(), kept.message(), problem, names));
    }
  }

  /// Values that were missing get a key of their own, so that those stored earlier stay as they
  /// are.
  private void addMissing(Reading reading, KeptMessage kept) {
    var missing =
        reading.values().stream()
            .filter(value -> !kept.storedNames().contains(value.series().name()))
            .toList();
    if (!missing.isEmpty()) {
      long id = reading.id() + kept.storedNames().size();
      readings.add(new Reading(reading.device(), reading.nanos(), id, missing));
    }
  }

  private void flush() {
    store.write(readings, Map.of());
    store.index(readings.stream().map(Reading::device).collect(Collectors.toSet()));
    store.putReplayed(readings);
    store.kept().put(changed);
    store.kept().delete(finished);
    stored += finished.size();
    readings.clear();
    changed.clear();
    finished.clear();
  }
}
