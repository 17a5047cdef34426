package dev.cairn.coprocessor.type;

import java.util.List;
import java.util.Map;
import java.util.Set;
import kvproto.tipb.ColumnInfo;
import kvproto.tipb.FieldType;
import kvproto.tipb.ScalarFuncSig;

/// The type of a column or an expression.
///
/// @param flags MySQL's column flags
/// @param length the display length or precision, or [#UNSPECIFIED]
/// @param decimals the scale or the fractional digits of seconds, or [#UNSPECIFIED]
/// @param collation the collation's id as TiDB sends it: negated, unless the cluster compares all
///   strings as bytes
/// @param elements the members of an ENUM or SET
public record SqlType(
    TypeCode code, int flags, int length, int decimals, int collation, List<String> elements) {
  public static final int UNSPECIFIED = -1;
  public static final int NOT_NULL_FLAG = 1;
  public static final int UNSIGNED_FLAG = 1 << 5;
  public static final int PARSE_TO_JSON_FLAG = 1 << 18;
  public static final int BOOLEAN_FLAG = 1 << 19;
  public static final int BINARY_COLLATION = -63;

  /// The ids of the collations of ascii, latin1, gbk and gb18030.
  private static final Set<Integer> NON_UTF8_COLLATIONS = Set.of(65, 47, 28, 87, 248, 249);

  /// For each collation of utf8mb4, the same one of utf8, or else utf8's default. Cairn's own id
  /// for text in gb18030 that compares as `utf8mb4_bin`.
  public static final int MIXED_GB18030_ID = 4096;

  private static final Map<Integer, Integer> TO_UTF8 =
      Map.of(46, 83, 45, 33, 224, 192, 255, 83, 309, 83, 2048, 83);

  private static final Map<Integer, Integer> TO_UTF8MB4 = Map.of(83, 46, 33, 45, 192, 224);

  public SqlType {
    elements = List.copyOf(elements);
  }

  /// A type without flags, length or scale, with the binary collation.
  public static SqlType of(TypeCode code) {
    return new SqlType(code, 0, UNSPECIFIED, UNSPECIFIED, BINARY_COLLATION, List.of());
  }

  public static SqlType of(FieldType type) {
    var code = TypeCode.of(type.getTp());
    return new SqlType(
        code,
        type.getFlag(),
        type.getFlen(),
        type.getDecimal(),
        code.evalType() == EvalType.STRING ? collationOf(type) : type.getCollate(),
        type.getElemsList());
  }

  /// The type of a function's result. Where the two collations of gb18030 meet, TiDB derives
  /// `utf8mb4_bin` and keeps the character set.
  public static SqlType ofResult(ScalarFuncSig function, FieldType type) {
    boolean isMixed =
        type.getCollate() == -46
            && type.getCharset().equals("gb18030")
            && !function.name().startsWith("Cast");
    return isMixed ? of(type).withCollation(-MIXED_GB18030_ID) : of(type);
  }

  public static SqlType of(ColumnInfo column) {
    return new SqlType(
        TypeCode.of(column.getTp()),
        column.getFlag(),
        column.getColumnLen(),
        column.getDecimal(),
        column.getCollation(),
        column.getElemsList());
  }

  /// For a cast to a character set, TiDB sends the connection's collation, which may belong to
  /// another one. The value then has the equivalent or the default collation of its own set.
  private static int collationOf(FieldType type) {
    int id = Math.abs(type.getCollate());
    int own =
        switch (type.getCharset()) {
          case "binary" -> 63;
          case "ascii" -> 65;
          case "latin1" -> 47;
          case "gbk" -> id == 87 ? id : 28;
          case "gb18030" -> id == 249 ? id : 248;
          case "utf8" -> NON_UTF8_COLLATIONS.contains(id) ? 83 : TO_UTF8.getOrDefault(id, id);
          case "utf8mb4" -> NON_UTF8_COLLATIONS.contains(id) ? 46 : TO_UTF8MB4.getOrDefault(id, id);
          default -> id;
        };
    return type.getCollate() < 0 || type.getCharset().equals("binary") ? -own : own;
  }

  public SqlType withFlags(int more) {
    return new SqlType(code, flags | more, length, decimals, collation, elements);
  }

  public SqlType withSize(int newLength, int newDecimals) {
    return new SqlType(code, flags, newLength, newDecimals, collation, elements);
  }

  public SqlType withCollation(int id) {
    return new SqlType(code, flags, length, decimals, id, elements);
  }

  public EvalType evalType() {
    return code.evalType();
  }

  public boolean has(int flag) {
    return (flags & flag) != 0;
  }

  public boolean isUnsigned() {
    return has(UNSIGNED_FLAG);
  }

  /// Whether values are held as numbers but can also be read as strings.
  public boolean isHybrid() {
    return code == TypeCode.BIT || code == TypeCode.ENUM || code == TypeCode.SET;
  }
}
