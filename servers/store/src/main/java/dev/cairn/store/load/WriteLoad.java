package dev.cairn.store.load;

/// Counts the writes that one Region's leader has proposed.
///
/// Thread: the peer's poller; [#current] and [#reported] from any.
public final class WriteLoad {
  private volatile Counts current = new Counts(0, 0);
  private volatile Counts reported = current;

  /// A number of writes and their size.
  public record Counts(long writes, long bytes) {}

  /// Records a proposed batch.
  public void count(int writes, long bytes) {
    var before = current;
    current = new Counts(before.writes + writes, before.bytes + bytes);
  }

  /// The cumulative counts up to now.
  public Counts current() {
    return current;
  }

  /// Records that a Region heartbeat has reported the writes up to now.
  public void markReported() {
    reported = current;
  }

  /// The cumulative counts as of the last Region heartbeat.
  public Counts reported() {
    return reported;
  }
}
