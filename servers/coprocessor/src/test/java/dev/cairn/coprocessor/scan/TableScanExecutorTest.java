package dev.cairn.coprocessor.scan;

import static dev.cairn.coprocessor.scan.StoredPairs.RECORD;
import static dev.cairn.coprocessor.scan.StoredPairs.column;
import static dev.cairn.coprocessor.scan.StoredPairs.hex;
import static dev.cairn.coprocessor.scan.StoredPairs.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.Printable;
import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.context.TestContexts;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.List;
import java.util.stream.IntStream;
import kvproto.tipb.TableScan;
import org.junit.jupiter.api.Test;

class TableScanExecutorTest {
  private static final String EMPTY_ROW = "8000 0000 0000";

  private final StoredPairs pairs = new StoredPairs();

  @Test
  void aMissingColumnHasItsDefaultButANullOneDoesNot() {
    pairs.put(RECORD + id(1), EMPTY_ROW).put(RECORD + id(2), "8000 0000 0100 02");
    pairs.put(RECORD + id(3), "00").put(RECORD + id(4), "0804 00");
    var added = column(2, TypeCode.LONG).setDefaultVal(ByteString.copyFrom(hex("080d")));
    assertThat(Scans.read(Scans.table(added, column(3, TypeCode.LONG)), pairs))
        .containsExactly("-7|NULL", "NULL|NULL", "-7|NULL", "NULL|NULL");
  }

  @Test
  void aMissingNotNullColumnWithoutADefaultIsAnError() {
    pairs.put(RECORD + id(1), EMPTY_ROW);
    var scan = Scans.table(column(2, TypeCode.LONG).setFlag(SqlType.NOT_NULL_FLAG));
    assertThatThrownBy(() -> Scans.read(scan, pairs))
        .hasMessageContaining("lacks the NOT NULL column with id 2");
  }

  @Test
  void aRowMayHaveLargeIdsAndAChecksum() {
    pairs.put(
        RECORD + id(1),
        "8003 0200 0100 01000000 2c010000 02000000 01000000 03000000 ff 6869 02 11223344");
    var scan =
        Scans.table(
            column(300, TypeCode.VARCHAR),
            column(2, TypeCode.LONG),
            column(1, TypeCode.TINY),
            column(1, TypeCode.TINY).setFlag(SqlType.UNSIGNED_FLAG));
    assertThat(Scans.read(scan, pairs)).containsExactly("hi|NULL|-1|255");
  }

  @Test
  void specialColumnsNeedOnlyKeys() {
    pairs.put(RECORD + id(-5), EMPTY_ROW);
    var scan =
        Scans.table(
            column(-1, TypeCode.LONGLONG),
            column(-3, TypeCode.LONGLONG),
            column(-5, TypeCode.LONGLONG));
    assertThat(Scans.read(scan, pairs)).containsExactly("-5|7|99");
    assertThat(pairs.hasReadValues()).isFalse();
  }

  @Test
  void aClusteredKeyGivesOnlyTheColumnsThatItHoldsExactly() {
    pairs.put(
        RECORD + "01 0041000000000000f9 01 7800000000000000f8 03" + id(4),
        "8000 0200 0000 0102 0100 0400 61 78797a");
    var scan =
        Scans.table(
                column(3, TypeCode.LONG),
                column(1, TypeCode.VARCHAR).setCollation(-45),
                column(2, TypeCode.VARCHAR))
            .addAllPrimaryColumnIds(List.of(1L, 2L, 3L))
            .addPrimaryPrefixColumnIds(2);
    assertThat(Scans.read(scan, pairs)).containsExactly("4|a|xyz");
  }

  @Test
  void aRowIsDecodedOnlyIfItIsAskedForAndAnErrorNamesItsKey() {
    pairs.put(RECORD + id(1), "8000 0100 0000 02 0900 05");
    pairs.put(RECORD + id(2), "8000 0100 0000 02 0100 06");
    try (var scan = open(Scans.table(column(2, TypeCode.LONG)), KeyRange.ALL)) {
      var output = scan.next(10);
      var second = new Rows();
      second.add(1);
      assertThat(output.batch().column(0, second).getLong(1)).isEqualTo(6);
      assertThatThrownBy(() -> output.batch().column(0, output.rows()))
          .isInstanceOf(RequestException.class)
          .hasMessageContaining("a value lies outside its row")
          .hasMessageContaining(Printable.marked(hex(RECORD + id(1))));
    }
  }

  @Test
  void aDescendingScanReadsTheLastRangeFirst() {
    putRows(10);
    var scan = open(handles().setDesc(true), range(1, 4), range(6, 8));
    assertThat(Scans.read(scan)).containsExactly("7", "6", "3", "2", "1");
    assertThat(scan.rowsPerRange()).containsExactly(2, 3);
  }

  @Test
  void theScannedRangeEndsWithTheLastRowReturned() {
    putRows(10);
    try (var scan = open(handles(), range(1, 3), range(6, 9))) {
      scan.next(3);
      assertThat(scan.scannedRange()).isEqualTo(new KeyRange(key(1), key(6).next()));
    }
    try (var scan = open(handles().setDesc(true), range(1, 4), range(6, 8))) {
      scan.next(3);
      assertThat(scan.scannedRange()).isEqualTo(range(3, 8));
    }
    assertThat(pairs.openCursors()).isZero();
  }

  @Test
  void aBatchEndsAfterManyEmptyRanges() {
    var ranges =
        IntStream.range(0, 1500).mapToObj(i -> range(2L * i, 2L * i + 2)).toArray(KeyRange[]::new);
    try (var scan = open(handles(), ranges)) {
      assertThat(scan.next(1).isLast()).isFalse();
      assertThat(scan.scannedRange()).isEqualTo(range(0, 2048));
      assertThat(scan.next(1).isLast()).isTrue();
    }
  }

  @Test
  void aBatchOfWideRowsIsBoundedByBytes() {
    for (int i = 0; i < 5; i++) {
      pairs.put(key(i).bytes(), new byte[RangeScanner.BATCH_BYTES_MAX / 2]);
    }
    try (var scan = open(Scans.table(column(2, TypeCode.BLOB)), KeyRange.ALL)) {
      assertThat(scan.next(Batch.ROWS_MAX).rows().size()).isEqualTo(2);
    }
  }

  @Test
  void theCommitTimestampIsReadOnlyForItsColumn() {
    putRows(1);
    assertThat(Scans.read(handles(), pairs)).containsExactly("0");
    assertThat(pairs.hasReadCommitTs()).isFalse();
  }

  @Test
  void theRangeOfOneIntegerHandleIsAPointRead() {
    putRows(300);
    assertThat(Scans.read(open(handles(), range(1, 3), range(255, 256))))
        .containsExactly("1", "2", "255");
    assertThat(pairs.openedRanges())
        .containsExactly(range(1, 3), new KeyRange(key(255), key(255).next()));
  }

  private void putRows(int count) {
    for (int i = 0; i < count; i++) {
      pairs.put(RECORD + id(i), EMPTY_ROW);
    }
  }

  private ScanExecutor open(TableScan.Builder scan, KeyRange... ranges) {
    return new TableScanExecutor(scan.build(), List.of(ranges), pairs, TestContexts.select());
  }

  private static TableScan.Builder handles() {
    return Scans.table(column(1, TypeCode.LONGLONG).setPkHandle(true));
  }

  private static KeyRange range(long start, long end) {
    return new KeyRange(key(start), key(end));
  }

  private static Key key(long handle) {
    return Key.of(hex(RECORD + id(handle)));
  }
}
