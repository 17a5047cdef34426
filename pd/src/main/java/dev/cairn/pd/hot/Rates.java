package dev.cairn.pd.hot;

/// A Region's client read and write traffic per second.
public record Rates(double writtenBytes, double writtenKeys, double readBytes, double readKeys) {
  /// No traffic.
  public static final Rates NONE = new Rates(0, 0, 0, 0);

  private static final double WRITTEN_BYTES_MIN = 1 << 10;
  private static final double WRITTEN_KEYS_MIN = 32;
  private static final double READ_BYTES_MIN = 8 << 10;
  private static final double READ_KEYS_MIN = 128;

  /// Whether writes reach the hot threshold.
  public boolean isWrittenMuch() {
    return writtenBytes >= WRITTEN_BYTES_MIN || writtenKeys >= WRITTEN_KEYS_MIN;
  }

  /// Whether reads reach the hot threshold.
  public boolean isReadMuch() {
    return readBytes >= READ_BYTES_MIN || readKeys >= READ_KEYS_MIN;
  }

  /// Written and read bytes together.
  public double allBytes() {
    return writtenBytes + readBytes;
  }

  /// Averages these rates with the latest period's. Traffic that is no longer hot is not averaged,
  /// so a Region is never moved for load that has stopped.
  Rates followedBy(Rates latest) {
    boolean goesOnWriting = latest.isWrittenMuch();
    boolean goesOnReading = latest.isReadMuch();
    return new Rates(
        goesOnWriting ? (writtenBytes + latest.writtenBytes) / 2 : latest.writtenBytes,
        goesOnWriting ? (writtenKeys + latest.writtenKeys) / 2 : latest.writtenKeys,
        goesOnReading ? (readBytes + latest.readBytes) / 2 : latest.readBytes,
        goesOnReading ? (readKeys + latest.readKeys) / 2 : latest.readKeys);
  }
}
