package dev.cairn.sim.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;

/// Tests virtual time, fibers, processes and the network.
final class WorldTest {
  private static final long SECOND = 1_000_000_000L;

  private final World world = new World();
  private final List<String> events = new ArrayList<>();

  private SimMachine machine(long seed) {
    return new SimMachine(world, 0, "machine", new SeededRandom(seed));
  }

  @Test
  void eventsRunInTimeOrderAndThenInSchedulingOrder() {
    world.after(2, () -> events.add("third at " + world.now()));
    world.after(1, () -> events.add("first at " + world.now()));
    world.after(1, () -> events.add("second at " + world.now()));
    world.runUntil(10);
    assertThat(events).containsExactly("first at 1", "second at 1", "third at 2");
    assertThat(world.now()).isEqualTo(10);
  }

  @Test
  void aSleepingFiberDoesNotBlockOthers() {
    var process = machine(1).start(thrown -> events.add(thrown.toString()));
    process.spawn(
        "slow",
        () -> {
          world.fiber().sleep(SECOND);
          events.add("slow");
        });
    process.spawn("quick", () -> events.add("quick"));
    world.runUntil(2 * SECOND);
    assertThat(events).containsExactly("quick", "slow");
    process.kill();
  }

  @Test
  void fibersWaitForLocks() {
    var lock = new ReentrantLock();
    var process = machine(1).start(thrown -> events.add(thrown.toString()));
    for (var name : List.of("one", "other")) {
      process.spawn(
          name,
          () -> {
            lock.lock();
            try {
              events.add(name + " in");
              world.fiber().sleep(SECOND);
              events.add(name + " out");
            } finally {
              lock.unlock();
            }
          });
    }
    world.runUntil(10 * SECOND);
    assertThat(events)
        .isIn(
            List.of("one in", "one out", "other in", "other out"),
            List.of("other in", "other out", "one in", "one out"));
    process.kill();
  }

  /// For example a class loader's, while another simulation in this JVM loads the same class.
  @Test
  void theWorldWaitsForAMonitorOfAnotherWorld() throws InterruptedException {
    var monitor = new Object();
    var fiber = new CompletableFuture<Thread>();
    var held = new CountDownLatch(1);
    var other =
        Thread.ofPlatform()
            .start(() -> {
              synchronized (monitor) {
                held.countDown();
                while (fiber.join().getState() != Thread.State.BLOCKED) {
                  Thread.onSpinWait();
                }
              }
            });
    held.await();
    var process = machine(1).start(thrown -> events.add(thrown.toString()));
    process.spawn(
        "one",
        () -> {
          fiber.complete(Thread.currentThread());
          synchronized (monitor) {
            events.add("in at " + world.now());
          }
        });
    process.after(SECOND, () -> events.add("later"));
    world.runUntil(2 * SECOND);
    assertThat(events).hasSize(2).last().isEqualTo("later");
    other.join();
    process.kill();
  }

  /// A yield resubmits the fiber before its step has returned. So does the JDK when another world
  /// releases a monitor at the moment that the fiber blocks on it.
  @Test
  void aFiberThatIsResubmittedDuringItsStepLosesNoVirtualTime() {
    var process = machine(1).start(thrown -> events.add(thrown.toString()));
    process.spawn(
        "one",
        () -> {
          long before = world.now();
          yieldToScheduler();
          events.add("after " + (world.now() - before));
        });
    world.runUntil(SECOND);
    assertThat(events).containsExactly("after 0");
    process.kill();
  }

  @SuppressWarnings("ThreadPriorityCheck") // the scheduler is what is tested
  private static void yieldToScheduler() {
    Thread.yield();
  }

  @Test
  void monitorContentionWithinOneWorldIsDetected() {
    var monitor = new Object();
    var process = machine(1).start(thrown -> events.add(thrown.toString()));
    for (var name : List.of("one", "other")) {
      process.spawn(
          name,
          () -> {
            synchronized (monitor) {
              world.fiber().sleep(SECOND);
            }
          });
    }
    assertThatThrownBy(() -> world.runUntil(10 * SECOND))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("waits for a monitor");
  }

  @Test
  void aPausedProcessResumesWhereItStopped() {
    var process = machine(1).start(thrown -> events.add(thrown.toString()));
    process.after(SECOND, () -> events.add("late, at " + world.now() / SECOND));
    process.pause();
    world.runUntil(5 * SECOND);
    assertThat(events).isEmpty();
    process.resume();
    world.runUntil(6 * SECOND);
    assertThat(events).containsExactly("late, at 5");
    process.kill();
  }

  @Test
  void aKilledProcessDoesNothingMoreAndItsThreadsUnwind() {
    var machine = machine(1);
    var process = machine.start(thrown -> events.add(thrown.toString()));
    process.spawn(
        "body",
        () -> {
          try {
            world.fiber().sleep(10 * SECOND);
            events.add("not killed");
          } finally {
            events.add("unwound");
          }
        });
    process.after(10 * SECOND, () -> events.add("event of the dead"));
    world.runUntil(SECOND);
    process.kill();
    world.runUntil(20 * SECOND);
    assertThat(events).containsExactly("unwound");
    assertThat(machine.process()).isNull();
  }

  @Test
  void clocksDriftJumpAndShiftIndependently() {
    var machine = machine(1);
    var process = machine.start(thrown -> events.add(thrown.toString()));
    var clock = process.env().clock();
    long monotonic = clock.monotonicNanos();
    long wall = clock.wallMillis();

    machine.shiftWallClock(-5_000);
    assertThat(clock.wallMillis()).isEqualTo(wall - 5_000);
    assertThat(clock.monotonicNanos()).isEqualTo(monotonic);

    machine.jumpClock(SECOND);
    assertThat(clock.monotonicNanos()).isEqualTo(monotonic + SECOND);

    machine.drift(1.5);
    world.runUntil(2 * SECOND);
    assertThat(clock.monotonicNanos()).isEqualTo(monotonic + 4 * SECOND);
    process.kill();
  }

  @Test
  void linksDropDuplicateReorderAndPartition() {
    var network = new SimNetwork(world, 2, new SeededRandom(1));
    var link = network.link(0, 1);
    var arrived = new ArrayList<Integer>();

    send(network, arrived);
    assertThat(arrived).hasSize(1_000).isSorted();

    link.setLossRate(0.5);
    send(network, arrived);
    assertThat(arrived).hasSizeBetween(300, 700).isSorted();

    link.heal();
    link.setDuplicationRate(1);
    send(network, arrived);
    assertThat(arrived).hasSize(2_000);

    link.heal();
    link.setOrdered(false);
    send(network, arrived);
    assertThat(arrived).hasSize(1_000).isNotEqualTo(List.copyOf(new TreeSet<>(arrived)));

    link.cut();
    send(network, arrived);
    assertThat(arrived).isEmpty();
    assertThat(network.send(1, 0, () -> events.add("the other way")))
        .isEqualTo(SimNetwork.SendStatus.SENT);
    world.runUntil(world.now() + SECOND);
    assertThat(events).containsExactly("the other way");
  }

  private void send(SimNetwork network, List<Integer> arrived) {
    arrived.clear();
    for (int i = 0; i < 1_000; i++) {
      int number = i;
      network.send(0, 1, () -> arrived.add(number));
    }
    world.runUntil(world.now() + SECOND);
  }
}
