package dev.cairn.sim.trace;

import dev.cairn.sim.trace.TraceEvent.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Collects trace events. It keeps the most recent ones and those that the timeline needs, and
/// hashes all of them, including their text. Not thread-safe.
public final class Trace {
  private static final int RECENT_MAX = 400;
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

  private final LongSupplier clock;
  private final @Nullable Consumer<TraceEvent> listener;
  private final Deque<TraceEvent> recent = new ArrayDeque<>();
  private final List<TraceEvent> majorEvents = new ArrayList<>();
  private long hash = 1;
  private long count;

  /// @param clock the virtual time
  /// @param listener receives every event; may be null
  public Trace(LongSupplier clock, @Nullable Consumer<TraceEvent> listener) {
    this.clock = clock;
    this.listener = listener;
  }

  /// Records an event.
  public void event(String node, Kind kind, long region, long number, String text) {
    var event = new TraceEvent(clock.getAsLong(), node, kind, region, number, text);
    count++;
    mix(event.nanos());
    mix(node.hashCode());
    mix(kind.name().hashCode());
    mix(region);
    mix(number);
    mix(text.hashCode());
    if (recent.size() == RECENT_MAX) {
      recent.removeFirst();
    }
    recent.addLast(event);
    if (isMajor(kind)) {
      majorEvents.add(event);
    }
    if (listener != null) {
      listener.accept(event);
    }
  }

  private void mix(long value) {
    hash = Long.rotateLeft((hash ^ value) * MULTIPLIER, 29);
  }

  private static boolean isMajor(Kind kind) {
    return switch (kind) {
      case START, END, SERVES, LEADER, SNAPSHOT, ORDER, FAULT, HEAL, VIOLATION -> true;
      case ARRIVES, LOST, ASKS, ANSWER -> false;
    };
  }

  /// An order-sensitive hash of all events so far.
  public String hash() {
    return String.format("%016x", hash);
  }

  public long count() {
    return count;
  }

  /// The most recent few hundred events.
  public List<TraceEvent> lastEvents() {
    return List.copyOf(recent);
  }

  /// All events except messages and operations.
  public List<TraceEvent> majorEvents() {
    return List.copyOf(majorEvents);
  }
}
