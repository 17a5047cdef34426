package dev.cairn.coprocessor.collation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.Arrays;
import java.util.List;
import kvproto.tipb.FieldType;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;

class CollationTest {
  private static final SqlType VARCHAR = SqlType.of(TypeCode.VARCHAR);
  private static final SqlType CHAR = SqlType.of(TypeCode.STRING);

  private static int compare(int collation, String a, String b) {
    return Collation.of(VARCHAR.withCollation(collation)).compare(bytes(a), bytes(b));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  @Test
  void onlyPaddedCollationsIgnoreTrailingSpaces() {
    for (int padded : new int[] {-46, -83, -65, -47, -45, -33}) {
      assertThat(compare(padded, "a  ", "a")).as("%d", padded).isZero();
      assertThat(compare(padded, "a\t", "a ")).as("%d", padded).isEqualTo(1);
    }
    assertThat(compare(-63, "a ", "a")).isEqualTo(1);
    assertThat(compare(-309, "a ", "a")).isEqualTo(1);
  }

  @Test
  void aClusterWithoutCollationsComparesBytes() {
    assertThat(compare(45, "a", "A")).isEqualTo(1);
    assertThat(compare(224, "a ", "a")).isEqualTo(1);
  }

  @Test
  void generalCiIgnoresCaseAndAccents() {
    assertThat(compare(-45, "Straße Ångström", "STRASE angstrom")).isZero();
    assertThat(compare(-45, "a", "B")).isEqualTo(-1);
    assertThat(compare(-45, "й", "и")).isEqualTo(1);
    assertThat(compare(-45, "😀", "😎")).isZero();
  }

  @Test
  void theUnicodeCollationsExpandAndIgnoreCharacters() {
    for (int id : new int[] {-192, -224, -255}) {
      assertThat(compare(id, "Straße ﬁn", "STRASSE\0 FIN")).as("%d", id).isZero();
      assertThat(compare(id, "ß", "s")).as("%d", id).isEqualTo(1);
      assertThat(compare(id, "_", "0")).as("%d", id).isEqualTo(-1);
    }
    assertThat(compare(-224, "😀 ", "😎")).isZero();
    assertThat(compare(-255, "😀", "😎")).isEqualTo(-1);
    assertThat(compare(-255, "a ", "a")).isEqualTo(1);
  }

  @Test
  void generalCiStopsAtAnInvalidByte() {
    var invalid = new byte[] {'a', (byte) 0xFF, 'b'};

    assertThat(Collation.GENERAL_CI.compare(invalid, bytes("Az"))).isZero();
    assertThat(Collation.GENERAL_CI.sortKey(invalid)).containsExactly(0, 'A');
  }

  @Test
  void sortKeysHaveTheOrderOfTheirStrings() {
    var texts = List.of("", " ", "\t", "a", "a ", "a\0", "A", "á", "ab", "ß", "中", "😀");
    for (var collation : Collation.values()) {
      for (var a : texts) {
        for (var b : texts) {
          int byKey =
              Arrays.compareUnsigned(collation.sortKey(bytes(a)), collation.sortKey(bytes(b)));
          assertThat(Integer.signum(byKey))
              .as("%s: '%s' and '%s'", collation, a, b)
              .isEqualTo(collation.compare(bytes(a), bytes(b)));
        }
      }
    }
  }

  private static SqlType sent(String characterSet, int collation) {
    return SqlType.of(
        FieldType.newBuilder()
            .setTp(TypeCode.VAR_STRING.code())
            .setCharset(characterSet)
            .setCollate(collation)
            .build());
  }

  @Test
  void theCharacterSetOfACastWinsOverTheCollationOfTheConnection() {
    for (var characterSet : CharacterSet.values()) {
      int connection =
          characterSet == CharacterSet.UTF8MB4 || characterSet == CharacterSet.UTF8 ? -47 : -45;
      assertThat(CharacterSet.of(sent(characterSet.sqlName(), connection))).isEqualTo(characterSet);
    }
    assertThat(sent("gbk", -87).collation()).isEqualTo(-87);
    assertThat(sent("utf8mb4", -45).collation()).isEqualTo(-45);
    assertThat(sent("latin1", 45).collation()).isEqualTo(47);
  }

  @Test
  void aMixOfTheCollationsOfGb18030ComparesAsUtf8Bytes() {
    var sent =
        FieldType.newBuilder()
            .setTp(TypeCode.VAR_STRING.code())
            .setCharset("gb18030")
            .setCollate(-46);
    var type = SqlType.ofResult(ScalarFuncSig.CaseWhenString, sent.build());
    assertThat(Collation.of(type)).isEqualTo(Collation.PADDED_BIN);
    assertThat(CharacterSet.of(type)).isEqualTo(CharacterSet.GB18030);
  }

  @Test
  void aMissingCollationIsNamed() {
    assertThatThrownBy(() -> Collation.of(VARCHAR.withCollation(-2048)))
        .isInstanceOf(RequestException.class)
        .hasMessageContaining("collation utf8mb4_zh_pinyin_tidb_as_cs is not supported");
    assertThatThrownBy(() -> Collation.of(VARCHAR.withCollation(-8)))
        .hasMessageContaining("collation 8 is not supported");
  }

  @Test
  void anIndexNeedsRestoredDataWhereItsKeyLosesSomething() {
    assertThat(Collation.needsRestoredData(VARCHAR.withCollation(-46))).isTrue();
    assertThat(Collation.needsRestoredData(CHAR.withCollation(-46))).isFalse();
    assertThat(Collation.needsRestoredData(CHAR.withCollation(-45))).isTrue();
    assertThat(Collation.needsRestoredData(CHAR.withCollation(-255))).isTrue();
    assertThat(Collation.needsRestoredData(VARCHAR.withCollation(-309))).isFalse();
    assertThat(Collation.needsRestoredData(VARCHAR.withCollation(-63))).isFalse();
    assertThat(Collation.needsRestoredData(VARCHAR.withCollation(45))).isFalse();
  }
}
