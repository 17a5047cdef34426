package dev.cairn.coprocessor.scan;

import static dev.cairn.coprocessor.scan.StoredPairs.INDEX;
import static dev.cairn.coprocessor.scan.StoredPairs.RECORD;
import static dev.cairn.coprocessor.scan.StoredPairs.column;
import static dev.cairn.coprocessor.scan.StoredPairs.hex;
import static dev.cairn.coprocessor.scan.StoredPairs.id;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Printable;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import kvproto.tipb.TableScan;
import org.junit.jupiter.api.Test;

/// A row of every type as TiDB wrote it in each format, intact and damaged.
class RowFormatsTest {
  private static final String FORMAT_1 =
      "0804 0803 0806 0980d0acf30e 0808 05bff19999a0000000 080a 060a027ffffff3cd 080c 020668c3a9"
          + "080e 09a0c29e9888c2eed219 0810 098080808080e88fd419 0812 08ffa7d6b907 0814 098102"
          + "0816 0902 0818 0a030100000015000000090d0000000100000000000000 081a 14010000000000c03f"
          + "081c 08a21f";
  private static final String FORMAT_2 =
      "8000 0d00 0000 02030405060708090a0b0c0d0e"
          + "0100 0500 0d00 1400 1700 1f00 2700 2b00 2d00 2e00 4400 4c00 4e00"
          + "fe 00286bee bff19999a0000000 0a027ffffff3cd 68c3a9 20a1078310baa519 00000000403fa819"
          + "003665c4 0101 02 030100000015000000090d0000000100000000000000 010000000000c03f d107";
  private static final int MUTATIONS = 20_000;

  @Test
  void bothFormatsGiveTheSameValuesWithTimestampsInTheStatementsZone() {
    var pairs = new StoredPairs().put(RECORD + id(1), FORMAT_1).put(RECORD + id(2), FORMAT_2);
    var values =
        "|-2|4000000000|1.100000023841858|-12.50|hé|2020-02-29 01:02:03.500|2021-01-01 05:00:00"
            + "|-1000000000|257|2|[1]|010000000000c03f|2001";
    assertThat(Scans.read(everyType(), pairs)).containsExactly(1 + values, 2 + values);
  }

  @Test
  void aDamagedRowIsReadOrReportedWithItsKey() {
    for (var row : List.of(FORMAT_1, FORMAT_2)) {
      damage(RECORD + id(1), row, pairs -> Scans.read(everyType(), pairs));
    }
  }

  @Test
  void aDamagedIndexEntryIsReadOrReportedWithItsKey() {
    var indexed = "060a027ffffff3cd 016100000000000000f8";
    var handle = "010041000000000000f9";
    var rest = "7e" + id(20) + "8000 0200 0000 0103 0100 0200 61 02";
    var scan =
        Scans.index(
                column(2, TypeCode.DECIMAL),
                column(3, TypeCode.VARCHAR).setCollation(-46),
                column(1, TypeCode.VARCHAR).setCollation(-45),
                column(-3, TypeCode.LONGLONG))
            .addPrimaryColumnIds(1);
    damage(INDEX + indexed, "00 7d01 7f000a" + handle + rest, pairs -> Scans.read(scan, pairs));
    damage(INDEX + indexed + handle, "00 7d01" + rest, pairs -> Scans.read(scan, pairs));
  }

  private static void damage(String key, String value, Consumer<StoredPairs> read) {
    read.accept(new StoredPairs().put(key, value));
    var random = new Random(1);
    int reported = 0;
    for (int i = 0; i < MUTATIONS; i++) {
      boolean inKey = random.nextInt(4) == 0;
      var newKey = inKey ? mutate(hex(key), random) : hex(key);
      var newValue = inKey ? hex(value) : mutate(hex(value), random);
      try {
        read.accept(new StoredPairs().put(newKey, newValue));
      } catch (RequestException e) {
        assertThat(e).hasMessageContaining(Printable.marked(newKey));
        reported++;
      }
    }
    assertThat(reported).isBetween(MUTATIONS / 10, MUTATIONS - 1);
  }

  private static byte[] mutate(byte[] bytes, Random random) {
    for (int changes = random.nextInt(3); changes >= 0; changes--) {
      int at = random.nextInt(bytes.length);
      bytes[at] = (byte) (random.nextBoolean() ? random.nextInt(256) : random.nextInt(24) - 2);
    }
    return random.nextInt(5) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length + 4)) : bytes;
  }

  private static TableScan.Builder everyType() {
    return Scans.table(
        column(1, TypeCode.LONG).setPkHandle(true),
        column(2, TypeCode.TINY),
        column(3, TypeCode.LONGLONG).setFlag(SqlType.UNSIGNED_FLAG),
        column(4, TypeCode.FLOAT),
        column(5, TypeCode.DECIMAL).setColumnLen(10).setDecimal(2),
        column(6, TypeCode.VARCHAR),
        column(7, TypeCode.DATETIME).setDecimal(3),
        column(8, TypeCode.TIMESTAMP),
        column(9, TypeCode.TIME),
        column(10, TypeCode.BIT).setColumnLen(9),
        column(11, TypeCode.ENUM).addElems("x").addElems("y"),
        column(12, TypeCode.JSON),
        column(13, TypeCode.VECTOR),
        column(14, TypeCode.YEAR));
  }
}
