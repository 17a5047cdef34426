package dev.cairn.sim.runtime;

import dev.cairn.base.env.RandomSource;
import java.util.List;
import java.util.SplittableRandom;

/// A seeded random generator. Independent components use their own forks, so that extra draws in
/// one do not change the numbers that the others get.
///
/// Not thread-safe.
public final class SeededRandom implements RandomSource {
  private final SplittableRandom random;

  /// The root generator of a run.
  public SeededRandom(long seed) {
    this(new SplittableRandom(seed));
  }

  private SeededRandom(SplittableRandom random) {
    this.random = random;
  }

  /// An independent generator, seeded by this one.
  public SeededRandom fork() {
    return new SeededRandom(random.split());
  }

  @Override
  public long nextLong() {
    return random.nextLong();
  }

  @Override
  public int nextInt(int bound) {
    return random.nextInt(bound);
  }

  /// Uniform from `low` to `high`, both inclusive.
  public long between(long low, long high) {
    return low + random.nextLong(high - low + 1);
  }

  /// True with this probability.
  public boolean nextBoolean(double probability) {
    return probability > 0 && random.nextDouble() < probability;
  }

  /// Log-uniform from `low` inclusive to `high`: each order of magnitude is equally likely.
  public long logUniform(long low, long high) {
    double span = Math.log((double) high / low);
    return Math.min(high, (long) (low * Math.exp(random.nextDouble() * span)));
  }

  /// A uniformly chosen element.
  public <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
