package dev.cairn.sim.runtime;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A simulated machine: a clock, a disk and at most one process at a time.
///
/// Used by the simulation thread and the fibers of its process.
public final class Machine {
  private static final long WALL_START_MILLIS = 1_780_000_000_000L;

  private final World world;
  private final int number;
  private final String name;
  private final Chance chance;
  private final Chance turns;
  private final SimClock clock;
  private final SimDisk disk;
  private @Nullable SimProcess process;
  private double stallRate;
  private long stallMaxNanos = 1;

  /// Creates a machine with an empty disk.
  public Machine(World world, int number, String name, Chance chance) {
    this.world = world;
    this.number = number;
    this.name = name;
    this.chance = chance;
    this.turns = chance.fork();
    this.clock = new SimClock(world, chance.between(0, 1L << 40), WALL_START_MILLIS);
    this.disk = new SimDisk(chance.fork());
  }

  public World world() {
    return world;
  }

  Chance chance() {
    return chance;
  }

  /// The machine's index in the network.
  public int number() {
    return number;
  }

  public String name() {
    return name;
  }

  SimClock clock() {
    return clock;
  }

  public SimDisk disk() {
    return disk;
  }

  /// Starts a process; none may be running. `onBroken` receives uncaught exceptions.
  public SimProcess start(Consumer<Throwable> onBroken) {
    if (process != null) {
      throw new IllegalStateException(name + " is already running a process");
    }
    var started = new SimProcess(this, onBroken);
    process = started;
    return started;
  }

  /// The running process, or null.
  public @Nullable SimProcess process() {
    return process;
  }

  void processEnded() {
    process = null;
    clock.forgetAll();
    disk.releaseLocks();
  }

  /// Reads the monotonic clock from outside the process.
  public long monotonicNanos() {
    return clock.monotonicNanos();
  }

  /// Makes the clock run `rate` times as fast as virtual time.
  public void drift(double rate) {
    clock.drift(rate);
  }

  /// Jumps the clocks forward.
  public void leap(long nanos) {
    clock.leap(nanos);
  }

  /// Shifts the wall clock forward, or back if negative.
  public void setWall(long byMillis) {
    clock.setWall(byMillis);
  }

  /// Makes threads stall at each yield point with probability `rate`, for up to `maxNanos`.
  public void stall(double rate, long maxNanos) {
    stallRate = rate;
    stallMaxNanos = Math.max(1, maxNanos);
  }

  boolean stalls() {
    return stallRate > 0 && turns.is(stallRate);
  }

  long stallNanos() {
    return turns.between(1, stallMaxNanos);
  }

  /// A random scheduling delay for a woken thread.
  long wakeUpNanos() {
    return turns.between(1_000, 30_000);
  }

  /// A random duration for one task.
  long taskNanos() {
    return turns.between(500, 8_000);
  }
}
