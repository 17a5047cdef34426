package dev.cairn.tools.drill;

import java.util.List;

/// One write of `site-down`. No other write has one of its keys.
///
/// @param writer the number of its client among those of its kind
/// @param sequence counts that client's writes from 1
/// @param keys one for a raw write, and two for a transaction
/// @param timestamp a transaction's commit ts, or a timestamp from after a raw write was
///   acknowledged; [#NO_TIMESTAMP] if the client has got none
record SiteWrite(
    Kind kind,
    int writer,
    int sequence,
    List<String> keys,
    boolean isAcknowledged,
    long timestamp) {
  /// Later than every timestamp.
  static final long NO_TIMESTAMP = Long.MAX_VALUE;

  enum Kind {
    TXN,
    RAW
  }

  /// Such as `txn-2`.
  String writerName() {
    return nameOf(kind, writer);
  }

  static String nameOf(Kind kind, int writer) {
    return (kind == Kind.TXN ? "txn-" : "raw-") + writer;
  }
}
