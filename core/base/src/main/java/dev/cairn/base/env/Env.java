package dev.cairn.base.env;

/// The environment of a process: time, randomness, files and threads.
@SuppressWarnings("deprecation") // The components of a released record cannot change their types.
public record Env(Clock clock, Dice dice, Disk disk, Loops loops) {
  public Env(Clock clock, RandomSource random, Disk disk, Loops loops) {
    this(clock, random instanceof Dice same ? same : new Adapter(random), disk, loops);
  }

  /// The source of random numbers.
  public RandomSource random() {
    return dice;
  }

  /// @deprecated Use [#random].
  @Deprecated
  @Override
  public Dice dice() {
    return dice;
  }

  private record Adapter(RandomSource source) implements Dice {
    @Override
    public long nextLong() {
      return source.nextLong();
    }

    @Override
    public int nextInt(int bound) {
      return source.nextInt(bound);
    }
  }
}
