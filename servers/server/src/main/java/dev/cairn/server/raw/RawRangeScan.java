package dev.cairn.server.raw;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.ReadAheadCursor;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.read.RawPairScan;
import dev.cairn.mvcc.read.TxnValues;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.server.handler.ScanRange;
import org.jspecify.annotations.Nullable;

/// Scans one range of raw pairs.
record RawRangeScan(ScanRange range) {
  static RawRangeScan of(RawRules rules, ByteString start, ByteString end, boolean reverse) {
    return new RawRangeScan(
        new ScanRange(Key.of(rules.storedKey(start)), Key.of(rules.storedKey(end)), reverse));
  }

  /// Returns why the range is invalid, or null.
  static @Nullable String validate(
      RawRules rules, String command, ByteString start, ByteString end, boolean reverse) {
    return reverse
        ? rules.validateRange(command, end, start)
        : rules.validateRange(command, start, end);
  }

  /// Returns null if the scan starts inside the Region or at its end key.
  @Nullable RegionError check(Region region) {
    return range.check(region);
  }

  /// Passes each pair of the range to `sink` until it returns false. `reads` must belong to `view`.
  void run(RegionView view, Reads reads, ColumnFamily family, boolean hidesTxnData, Sink sink) {
    var part = range.within(view.region().range());
    if (part == null) {
      return;
    }
    long before = sink.bytes();
    var from = part.start();
    var to = part.end();
    try (var pairs = new ReadAheadCursor(reads.cursor(family, part));
        var txnValues = new TxnValues(reads, view.region().range())) {
      pairs.expect(sink.valuesWanted());
      boolean more = range.reverse() ? pairs.seekToLast() : pairs.seekToFirst();
      while (more) {
        byte[] key = pairs.key();
        boolean isHidden = hidesTxnData && txnValues.contains(family, key);
        if (!(isHidden ? sink.skip(pairs) : sink.accept(key, pairs))) {
          from = range.reverse() ? Key.of(key) : from;
          to = range.reverse() ? to : Key.of(key);
          break;
        }
        pairs.expect(sink.valuesWanted());
        more = range.reverse() ? pairs.previous() : pairs.next();
      }
    }
    view.countRead(from, to, sink.bytes() - before);
  }

  /// A forward scan that tells raw pairs from the values of transactions.
  void runForReplication(
      RegionView view, Reads reads, ColumnFamily family, RawFormat format, RawPairCollector sink) {
    var region = view.region().range();
    var part = range.within(region);
    if (part == null) {
      return;
    }
    try (var pairs = new RawPairScan(reads, family, part, region, new PairClassifier(format))) {
      boolean more = pairs.next();
      while (more && sink.acceptForReplication(pairs)) {
        more = pairs.next();
      }
      view.countRead(part.start(), more ? Key.of(pairs.key()) : part.end(), sink.bytes());
    }
  }

  /// Receives the scanned pairs.
  interface Sink {
    /// Consumes the current pair, whose key is `key`. Returning false ends the scan.
    boolean accept(byte[] key, ReadAheadCursor pair);

    /// Notes that the current pair is hidden. Returning false ends the scan.
    default boolean skip(ReadAheadCursor pair) {
      return true;
    }

    /// How many more values it will read if the range has them.
    int valuesWanted();

    /// The bytes consumed so far.
    long bytes();
  }
}
