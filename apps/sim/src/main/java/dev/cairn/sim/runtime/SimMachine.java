package dev.cairn.sim.runtime;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A simulated machine: a clock, a disk and at most one process at a time.
///
/// Used by the simulation thread and the fibers of its process.
public final class SimMachine {
  private static final long WALL_START_MILLIS = 1_780_000_000_000L;

  private final World world;
  private final int number;
  private final String name;
  private final SeededRandom random;
  private final SeededRandom schedulingRandom;
  private final SimClock clock;
  private final SimDisk disk;
  private @Nullable SimProcess process;
  private double stallRate;
  private long stallMaxNanos = 1;

  /// Creates a machine with an empty disk.
  public SimMachine(World world, int number, String name, SeededRandom random) {
    this.world = world;
    this.number = number;
    this.name = name;
    this.random = random;
    this.schedulingRandom = random.fork();
    this.clock = new SimClock(world, random.between(0, 1L << 40), WALL_START_MILLIS);
    this.disk = new SimDisk(random.fork());
  }

  public World world() {
    return world;
  }

  SeededRandom random() {
    return random;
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

  /// Starts a process; none may be running. `onFatal` receives uncaught exceptions.
  public SimProcess start(Consumer<Throwable> onFatal) {
    if (process != null) {
      throw new IllegalStateException(name + " is already running a process");
    }
    var started = new SimProcess(this, onFatal);
    process = started;
    return started;
  }

  /// The running process, or null.
  public @Nullable SimProcess process() {
    return process;
  }

  void onProcessExit() {
    process = null;
    clock.clearTimers();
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
  public void jumpClock(long nanos) {
    clock.jump(nanos);
  }

  /// Shifts the wall clock forward, or back if negative.
  public void shiftWallClock(long byMillis) {
    clock.shiftWall(byMillis);
  }

  /// Makes threads stall at each yield point with probability `rate`, for up to `maxNanos`.
  public void stall(double rate, long maxNanos) {
    stallRate = rate;
    stallMaxNanos = Math.max(1, maxNanos);
  }

  boolean shouldStall() {
    return stallRate > 0 && schedulingRandom.nextBoolean(stallRate);
  }

  long stallNanos() {
    return schedulingRandom.between(1, stallMaxNanos);
  }

  /// A random scheduling delay for a woken thread.
  long wakeUpNanos() {
    return schedulingRandom.between(1_000, 30_000);
  }

  /// A random duration for one task.
  long taskNanos() {
    return schedulingRandom.between(500, 8_000);
  }
}
