package dev.cairn.coprocessor.scan;

import static dev.cairn.coprocessor.scan.StoredPairs.INDEX;
import static dev.cairn.coprocessor.scan.StoredPairs.column;
import static dev.cairn.coprocessor.scan.StoredPairs.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.context.TestContexts;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.List;
import kvproto.tipb.ColumnInfo;
import org.junit.jupiter.api.Test;

class IndexScanExecutorTest {
  private static final String KEY_A = "01 6100000000000000f8 ";
  private static final String KEY_A_IGNORING_CASE = "01 0041000000000000f9 ";

  private final StoredPairs pairs = new StoredPairs();

  @Test
  void theHandleIsInTheValueOfAUniqueEntryAndOtherwiseInTheKey() {
    pairs.put(INDEX + "00 03" + id(-2), "30").put(INDEX + "03" + id(5), "fffffffffffffffd");
    var scan = Scans.index(column(2, TypeCode.LONG), rowId(), column(-3, TypeCode.LONGLONG));
    assertThat(Scans.read(scan, pairs)).containsExactly("NULL|-2|7", "5|-3|7");
  }

  @Test
  void indexedNumbersNeedOnlyKeys() {
    pairs.put(INDEX + "03" + id(5) + "03" + id(1), "30");
    assertThat(Scans.read(Scans.index(column(2, TypeCode.LONG)), pairs)).containsExactly("5");
    assertThat(pairs.hasReadValues()).isFalse();
  }

  @Test
  void aStringIsRestoredFromTheValue() {
    pairs.put(INDEX + KEY_A_IGNORING_CASE, "08 8000 0100 0000 02 0200 6120 0000000000000009");
    var scan = Scans.index(column(2, TypeCode.VARCHAR).setCollation(-45), rowId());
    assertThat(Scans.read(scan, pairs)).containsExactly("a |9");
  }

  @Test
  void aClusteredTableRestoresTrailingSpacesAndItsHandle() {
    var restored = "8000 0200 0000 0102 0100 0200 61 02";
    pairs.put(INDEX + KEY_A, "00 7d01 7f000a" + KEY_A_IGNORING_CASE + restored);
    pairs.put(INDEX + KEY_A + KEY_A_IGNORING_CASE, "00 7d01" + restored);
    var scan =
        Scans.index(
                column(2, TypeCode.VARCHAR).setCollation(-46),
                column(1, TypeCode.VARCHAR).setCollation(-45))
            .addPrimaryColumnIds(1);
    assertThat(Scans.read(scan, pairs)).containsExactly("a  |a", "a  |a");
  }

  @Test
  void aGlobalIndexGivesThePartitionOfEachRow() {
    pairs.put(INDEX + "03" + id(1), "08 7e" + id(20) + "0000000000000004");
    pairs.put(INDEX + "03" + id(2) + "03" + id(5), "00 7e" + id(21));
    pairs.put(INDEX + "03" + id(3) + "7e" + id(22) + "03" + id(6), "00 7e" + id(22));
    var scan = Scans.index(column(2, TypeCode.LONG), rowId(), column(-3, TypeCode.LONGLONG));
    assertThat(Scans.read(scan, pairs)).containsExactly("1|4|20", "2|5|21", "3|6|22");
  }

  @Test
  void anEntryWithoutAHandleIsAnError() {
    pairs.put(INDEX + "03" + id(5), "30");
    assertThatThrownBy(() -> Scans.read(Scans.index(column(2, TypeCode.LONG), rowId()), pairs))
        .isInstanceOf(RequestException.class)
        .hasMessageContaining("the index entry has no handle");
  }

  @Test
  void aPrimaryKeyWithMoreColumnsThanTheScanIsRefused() {
    var scan = Scans.index(column(1, TypeCode.LONG)).addAllPrimaryColumnIds(List.of(1L, 2L));
    assertThatThrownBy(() -> Scans.read(scan, pairs)).hasMessageContaining("fewer columns");
  }

  @Test
  void onlyTheRangeOfAWholeUniqueKeyIsAPointRead() {
    var one = INDEX + "03" + id(1);
    var two = INDEX + "03" + id(2);
    pairs.put(one + "03" + id(8), id(0)).put(two + "03" + id(9), id(0));
    var prefix = new KeyRange(key(one), key(two));
    var whole = new KeyRange(key(two + "03" + id(9)), key(two + "03" + id(10)));
    var scan = Scans.index(column(2, TypeCode.LONG), column(3, TypeCode.LONG)).setUnique(true);
    var context = TestContexts.select();
    assertThat(
            Scans.read(new IndexScanExecutor(scan.build(), List.of(prefix, whole), pairs, context)))
        .containsExactly("1|8", "2|9");
    assertThat(pairs.openedRanges())
        .containsExactly(prefix, new KeyRange(whole.start(), whole.start().next()));
  }

  private static Key key(String text) {
    return Key.of(StoredPairs.hex(text));
  }

  private static ColumnInfo.Builder rowId() {
    return column(-1, TypeCode.LONGLONG).setPkHandle(true);
  }
}
