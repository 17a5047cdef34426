package dev.cairn.sim.runtime;

import dev.cairn.base.env.RandomSource;

/// Adapts [SeededRandom] to the random source of a process's environment.
record SimRandomSource(SeededRandom random) implements RandomSource {
  @Override
  public long nextLong() {
    return random.nextLong();
  }

  @Override
  public int nextInt(int bound) {
    return random.nextInt(bound);
  }
}
