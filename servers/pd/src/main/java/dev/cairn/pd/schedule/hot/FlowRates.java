package dev.cairn.pd.schedule.hot;

/// A Region's client read and write traffic per second.
public record FlowRates(
    double writtenBytes, double writtenKeys, double readBytes, double readKeys) {
  /// No traffic.
  public static final FlowRates NONE = new FlowRates(0, 0, 0, 0);

  private static final double WRITTEN_BYTES_MIN = 1 << 10;
  private static final double WRITTEN_KEYS_MIN = 32;
  private static final double READ_BYTES_MIN = 8 << 10;
  private static final double READ_KEYS_MIN = 128;

  /// Whether writes reach the hot threshold.
  public boolean isWriteHot() {
    return writtenBytes >= WRITTEN_BYTES_MIN || writtenKeys >= WRITTEN_KEYS_MIN;
  }

  /// Whether reads reach the hot threshold.
  public boolean isReadHot() {
    return readBytes >= READ_BYTES_MIN || readKeys >= READ_KEYS_MIN;
  }

  /// Written and read bytes together.
  public double totalBytes() {
    return writtenBytes + readBytes;
  }

  /// Averages these rates with the latest period's. Traffic that is no longer hot is not averaged,
  /// so a Region is never moved for load that has stopped.
  FlowRates smoothWith(FlowRates latest) {
    boolean stillWriteHot = latest.isWriteHot();
    boolean stillReadHot = latest.isReadHot();
    return new FlowRates(
        stillWriteHot ? (writtenBytes + latest.writtenBytes) / 2 : latest.writtenBytes,
        stillWriteHot ? (writtenKeys + latest.writtenKeys) / 2 : latest.writtenKeys,
        stillReadHot ? (readBytes + latest.readBytes) / 2 : latest.readBytes,
        stillReadHot ? (readKeys + latest.readKeys) / 2 : latest.readKeys);
  }
}
