package dev.cairn.it.tidb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.coprocessor.collation.CharacterSet;
import dev.cairn.coprocessor.collation.Collation;
import dev.cairn.coprocessor.collation.LetterCase;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.tidb.sql.SqlSession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares every collation with TiDB's own.
@Tag("tidb")
final class CollationsIT {
  private static final int CHARACTERS_PER_QUERY = 0x4000;

  @RegisterExtension static final ClusterExtension CLUSTER = new ClusterExtension(1);

  private static Tidb tidb;
  private static Tidb unistore;

  @BeforeAll
  static void start() {
    unistore = Tidb.reference(CLUSTER.cluster());
    tidb = Tidb.on(CLUSTER.cluster());
  }

  @AfterAll
  static void stop() {
    Stream.of(tidb, unistore).filter(Objects::nonNull).forEach(Tidb::close);
  }

  static List<String> collations() {
    try (var session = unistore.connect()) {
      var names = session.run("SELECT collation_name FROM information_schema.collations");
      assertThat(names).contains("utf8mb4_0900_ai_ci", "utf8mb4_unicode_ci", "gb18030_bin");
      return names;
    }
  }

  @ParameterizedTest
  @MethodSource("collations")
  void anApplicationGetsTheResultsOfTheReference(String collation) throws IOException {
    var statements = new ArrayList<String>();
    statements.add("CREATE DATABASE shop_%1$s COLLATE '%1$s'".formatted(collation));
    statements.add("USE shop_" + collation);
    statements.add("SET collation_connection = '" + collation + "'");
    try (var in = getClass().getResourceAsStream("/tidb/application.sql")) {
      var script = new String(in.readAllBytes(), UTF_8);
      statements.addAll(
          (collation.startsWith("ascii") ? script.replaceAll("\\P{ASCII}", "e") : script)
              .lines()
              .filter(line ->
                  !line.startsWith("--")
                      && !(collation.equals("binary") && line.contains("REGEXP")))
              .toList());
    }
    try (var cairn = tidb.connect();
        var reference = unistore.connect()) {
      for (var sql : statements) {
        var expected = reference.run(sql);
        assertThat(cairn.run(sql)).as("%s: %s", collation, sql).isEqualTo(expected);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("collations")
  void everyCodePointHasTheWeightOfTidb(String name) {
    try (var session = unistore.connect()) {
      int id =
          Integer.parseInt(
              session
                  .run(
                      "SELECT id FROM information_schema.collations WHERE collation_name = '"
                          + name
                          + "'")
                  .getFirst());
      var collation = Collation.of(SqlType.of(TypeCode.VARCHAR).withCollation(-id));
      compare(session, name, "WEIGHT_STRING(%s)", collation::sortKey);
    }
  }

  @Test
  void everyCodePointOfGb18030ChangesCaseAsInTidb() {
    try (var session = unistore.connect()) {
      for (var letterCase : LetterCase.values()) {
        compare(
            session,
            "gb18030_bin",
            "CONVERT(" + letterCase + "(%s) USING utf8mb4)",
            letterCase.converter(CharacterSet.GB18030));
      }
    }
  }

  private static void compare(
      SqlSession session, String collation, String function, UnaryOperator<byte[]> own) {
    var hex = HexFormat.of().withUpperCase();
    int last =
        switch (CharacterTables.characterSet(collation)) {
          case "ascii" -> 0x7F;
          case "utf8" -> Character.MAX_VALUE;
          default -> Character.MAX_CODE_POINT;
        };
    for (int first = 0; first <= last; first += CHARACTERS_PER_QUERY) {
      byte[] text =
          IntStream.range(first, first + CHARACTERS_PER_QUERY)
              .filter(c -> c <= last && CharacterTables.isComparable(c, collation))
              .mapToObj(c -> Character.toString(c) + "x")
              .collect(Collectors.joining())
              .getBytes(UTF_8);
      var argument = CharacterTables.in(collation, "_utf8mb4 x'" + hex.formatHex(text) + "'");
      byte[] expected =
          hex.parseHex(session.run("SELECT HEX(" + function.formatted(argument) + ")").getFirst());
      assertThat(Arrays.mismatch(own.apply(text), expected))
          .as("the first difference in %s from U+%X on", collation, first)
          .isEqualTo(-1);
    }
  }
}
