package dev.cairn.pd.scheduler;

/// The configuration of a scheduler whose only option is the batch size.
///
/// @param batch the maximum number of operators per scheduling run
public record Batch(int batch) implements Pace {
  private static final int MAX = 100;

  public Batch {
    if (batch < 1 || batch > MAX) {
      throw new IllegalArgumentException("batch must lie between 1 and " + MAX + ", not " + batch);
    }
  }
}
