package dev.cairn.runner;

/// Lets more test classes run at once only while the processors have idle time. Servers use
/// processor time for as long as they run, so classes that slow each other down add to the work.
/// Thread-safe.
final class ConcurrencyLimit {
  private static final double BUSY_LOAD = 0.85;
  private static final int BUSY_SAMPLES_BEFORE_DECREASE = 5;

  private final int minimum;
  private int limit;
  private int running;
  private int busySamples;

  ConcurrencyLimit(int minimum) {
    this.minimum = minimum;
    this.limit = minimum;
  }

  /// Takes the recent load of the processors, from 0 to 1, or a negative number if it is unknown.
  synchronized void onLoad(double load) {
    busySamples = load >= BUSY_LOAD ? busySamples + 1 : 0;
    if (busySamples == 0) {
      limit = Math.max(limit, running + 1);
      notifyAll();
    } else if (busySamples % BUSY_SAMPLES_BEFORE_DECREASE == 0) {
      limit = Math.max(minimum, limit - 1);
    }
  }

  synchronized boolean isReached() {
    return running >= limit;
  }

  /// Waits until the limit allows another job.
  synchronized void acquire() throws InterruptedException {
    while (isReached()) {
      wait();
    }
    running++;
  }

  /// Counts a job that starts whatever the limit.
  synchronized void acquireAtOnce() {
    running++;
  }

  synchronized void release() {
    running--;
    notifyAll();
  }
}
