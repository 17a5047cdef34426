package dev.cairn.it.cluster;

/// Chooses the size of a `seeded` test, which is larger in the soak tier than in its usual one.
public final class TestSize {
  /// Whether this is the soak tier.
  public static final boolean IS_SOAK = Boolean.getBoolean("it.soak");

  private TestSize() {}

  /// One of the two values, by the tier.
  public static int of(int usual, int soak) {
    return IS_SOAK ? soak : usual;
  }
}
