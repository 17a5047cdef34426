package dev.cairn.sim.runtime;

import dev.cairn.base.env.Dice;

/// Adapts [SeededRandom] to the random source of a process's environment.
record SimRandomSource(SeededRandom random) implements Dice {
  @Override
  public long nextLong() {
    return random.nextLong();
  }

  @Override
  public int nextInt(int bound) {
    return random.nextInt(bound);
  }
}
