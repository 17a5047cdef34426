package dev.cairn.it.tidb;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.it.tidb.sql.SqlSession;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.zip.GZIPOutputStream;

/// Asks a TiDB for a function's value for every code point. As a program, it writes the
/// coprocessor's tables: `CharacterTables PORT DIRECTORY`.
final class CharacterTables {
  /// TiDB fails with an index error when it weighs this character in `utf8mb4_0900_ai_ci`.
  private static final int UNWEIGHABLE = 0x2CEA1;

  private static final int PLANE_SIZE = 0x10000;

  private static final String CHARACTER =
      """
      CONVERT(CHAR(CASE WHEN n < 128 THEN n
        WHEN n < 2048 THEN 49280 | (n >> 6) << 8 | n & 63
        WHEN n < 65536 THEN 14712960 | (n >> 12) << 16 | (n >> 6 & 63) << 8 | n & 63
        ELSE 4034953344 | (n >> 18) << 24 | (n >> 12 & 63) << 16 | (n >> 6 & 63) << 8 | n & 63
      END) USING utf8mb4)\
      """;

  private CharacterTables() {}

  public static void main(String[] arguments) throws IOException {
    var directory = Path.of(arguments[1]);
    try (var session = new SqlSession(Integer.parseInt(arguments[0]))) {
      for (var collation :
          List.of(
              "utf8mb4_unicode_ci", "utf8mb4_0900_ai_ci", "gbk_chinese_ci", "gb18030_chinese_ci")) {
        // The letter keeps a space from being dropped.
        var weight = "WEIGHT_STRING(" + in(collation, "CONCAT(" + CHARACTER + ", 'x')") + ")";
        int letterDigits = collation.startsWith("gb") ? 2 : 4;
        write(
            directory,
            collation,
            query(session, weight),
            hex -> hex.substring(0, hex.length() - letterDigits));
      }
      for (var function : List.of("upper", "lower")) {
        var mapped =
            "CONVERT(%s(%s) USING utf8mb4)".formatted(function, in("gb18030_bin", CHARACTER));
        write(
            directory,
            "gb18030_" + function,
            query(session, mapped),
            hex ->
                "%06X".formatted(new String(HexFormat.of().parseHex(hex), UTF_8).codePointAt(0)));
      }
    }
  }

  /// A string expression, converted to a collation.
  static String in(String collation, String text) {
    return "CONVERT(%s USING %s) COLLATE %s".formatted(text, characterSet(collation), collation);
  }

  static String characterSet(String collation) {
    return collation.replaceFirst("_.*", "");
  }

  /// Whether TiDB can weigh the code point.
  static boolean isComparable(int c, String collation) {
    return Character.getType(c) != Character.SURROGATE
        && !(c == UNWEIGHABLE && collation.contains("0900_ai"));
  }

  private static SortedMap<Integer, String> query(SqlSession session, String expression) {
    var values = new TreeMap<Integer, String>();
    for (int first = 0; first < Character.MAX_CODE_POINT; first += PLANE_SIZE) {
      var sql =
          """
          WITH RECURSIVE b(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM b WHERE i < 255)
          SELECT n, HEX(%s) FROM (SELECT %d + h.i * 256 + l.i AS n FROM b h, b l) t
          WHERE n NOT BETWEEN 55296 AND 57343 AND n <> %d\
          """
              .formatted(
                  expression, first, isComparable(UNWEIGHABLE, expression) ? -1 : UNWEIGHABLE);
      for (var row : session.run(sql)) {
        var fields = row.split("\\|", -1);
        values.put(Integer.parseInt(fields[0]), fields[1]);
      }
    }
    return values;
  }

  private static void write(
      Path directory,
      String name,
      SortedMap<Integer, String> answers,
      UnaryOperator<String> toValue)
      throws IOException {
    answers.replaceAll((_, answer) -> toValue.apply(answer));
    var text = new StringBuilder("# " + name + ", from TiDB's answers. See THIRD-PARTY.md.\n");
    int start = -1;
    int step = 0;
    var first = "";
    for (var entry : answers.entrySet()) {
      int c = entry.getKey();
      if (start < 0 || !differsBy(first, entry.getValue(), (c - start) * step)) {
        start = c;
        first = entry.getValue();
        step = differsBy(first, answers.getOrDefault(c + 1, ""), 1) ? 1 : 0;
        text.append("%X %X %s\n".formatted(start, step, first));
      }
    }
    try (var out =
        new GZIPOutputStream(Files.newOutputStream(directory.resolve(name + ".txt.gz")))) {
      out.write(text.toString().getBytes(UTF_8));
    }
  }

  private static boolean differsBy(String low, String high, int difference) {
    return low.length() == high.length()
        && new BigInteger("0" + high, 16)
            .subtract(new BigInteger("0" + low, 16))
            .equals(BigInteger.valueOf(difference));
  }
}
