package dev.cairn.client.routing;

import java.util.stream.DoubleStream;

/// How many requests of one call may be in flight: a few large ones, or many small ones.

public final class Parallelism {
  /// The limit for the smallest requests.
  public static final int REQUESTS_MAX = 256;

  private Parallelism() {}

  /// The largest number such that any that many of the requests are no larger than `budget` in all.
  ///
  /// @param sizes of the requests, where 1 is a full one
  public static int of(DoubleStream sizes, int budget) {
    double[] ascending = sizes.map(size -> Math.min(1, size)).sorted().toArray();
    int count = 0;
    double total = 0;
    while (count < Math.min(ascending.length, REQUESTS_MAX)) {
      total += ascending[ascending.length - 1 - count];
      if (total > budget) {
        break;
      }
      count++;
    }
    return count;
  }
}
