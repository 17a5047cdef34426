package dev.cairn.it.combined;

import static dev.cairn.it.cluster.RealCluster.awaiting;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.Range;
import dev.cairn.client.error.RejectedException;
import dev.cairn.it.cluster.TestSize;
import dev.cairn.it.load.Load;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;

/// A bank, raw registers and a locked counter, whose users move to the other site when a write
/// fence refuses one of them. They move together, because a fenced site still answers reads.
final class MovingLoad extends Load {
  private static final Duration PAUSE = Duration.ofMillis(TestSize.of(400, 100));
  private static final String LOCKED_INCREMENTS = "locked increments";

  private final Site first;
  private final Site second;
  private final SplittableRandom random;
  private final History history = new History();

  /// Each step holds the read lock.
  private final ReadWriteLock steps = new ReentrantReadWriteLock(true);

  private volatile Site current;
  private volatile boolean wasRefused;
  private int users;

  /// Starts on `first`.
  MovingLoad(Site first, Site second, SplittableRandom random) {
    this.first = first;
    this.second = second;
    this.random = random;
    this.current = first;
    Bank.MAIN.open(user(0, first));
    var registers = new Registers(Registers.RAW);
    var counter = new LockedCounter();
    for (int i = 0; i < 2; i++) {
      addUser(Bank.MAIN::transfers);
      addUser(registers::workload);
      addUser(counter::workload);
    }
    addUser(user -> () -> Bank.MAIN.audit(user, user.snapshot(user.client().txn())));
    add("mover", PAUSE, this::moveIfRefused);
    start();
  }

  private User user(int number, Site site) {
    return new User(number, Role.WRITER, site.client(), random.split(), history, progress());
  }

  private void addUser(Function<User, Runnable> workload) {
    int number = ++users;
    var stepBySite =
        Map.of(
            first, workload.apply(user(number, first)),
            second, workload.apply(user(number, second)));
    add(
        "user-" + number,
        PAUSE,
        () -> {
          steps.readLock().lock();
          try {
            attempt(stepBySite.get(current));
          } finally {
            steps.readLock().unlock();
          }
        });
  }

  /// Tolerates conflicts, lost leases and the crashes of [Bank#transfers].
  private void attempt(Runnable step) {
    try {
      step.run();
    } catch (CairnException e) {
      if (Site.isFenced(e)) {
        wasRefused = true;
      } else if (e.code() == ErrorCode.BUG || e instanceof RejectedException) {
        throw e;
      }
      progress().count("errors: " + e.getClass().getSimpleName());
    }
  }

  /// The users keep trying the old site meanwhile, so a write that it takes too late is lost.
  private void moveIfRefused() {
    var old = current;
    var next = old.equals(first) ? second : first;
    if (!wasRefused || !next.takesAnyWrite()) {
      return;
    }
    assertThat(old.takesAnyWrite()).as("%s takes writes after %s has", old, next).isFalse();
    whilePaused(() -> {
      // The old site still issues timestamps for reads. The new one is at most a tick behind.
      long last = old.client().txn().timestamp();
      awaiting("the timestamps of " + next + " pass those of " + old)
          .atMost(Duration.ofSeconds(60))
          .until(() -> next.client().txn().timestamp() > last);
      awaiting("every store of " + next + " takes writes").until(next::takesAllWrites);
      current = next;
      wasRefused = false;
    });
  }

  private void whilePaused(Runnable action) {
    steps.writeLock().lock();
    try {
      action.run();
    } finally {
      steps.writeLock().unlock();
    }
  }

  /// Waits until the users are on `site`, and every workload has written there.
  void awaitProgressOn(Site site) {
    awaiting("the users move to " + site).until(() -> site.equals(current));
    var before = progress().counts();
    awaiting("every workload writes to " + site)
        .until(() -> progress().stalledSince(before).isEmpty());
  }

  /// Also waits for an increment, which can take until a lease of the old site has expired.
  void awaitLockedIncrement() {
    awaitMore(LOCKED_INCREMENTS, 1);
  }

  /// Reads everything from the current site, and checks the whole history.
  void assertNoAnomaly() {
    whilePaused(() -> {
      var user = user(0, current);
      long from = History.now();
      var registers = User.names(user.client().raw().scan(Range.prefix(Registers.RAW)));
      history.addRegisterScan(0, from, History.now(), Registers.RAW, registers);
      Bank.MAIN.audit(user, user.snapshot(user.client().txn()));
      check();
      assertThat(history.findAnomaly()).isEmpty();
    });
  }

  @Override
  public String toString() {
    return history + "; " + progress().counts();
  }
}
