package dev.cairn.sim.runtime;

import dev.cairn.base.env.Dice;

/// Adapts [Chance] to the random source of a process's environment.
record SimDice(Chance chance) implements Dice {
  @Override
  public long nextLong() {
    return chance.nextLong();
  }

  @Override
  public int nextInt(int bound) {
    return chance.nextInt(bound);
  }
}
