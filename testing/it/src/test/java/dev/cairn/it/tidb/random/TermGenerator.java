package dev.cairn.it.tidb.random;

import static dev.cairn.it.tidb.random.Vocabulary.pick;

import dev.cairn.it.tidb.random.Vocabulary.Column;
import dev.cairn.it.tidb.random.Vocabulary.Template;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/// Generates the expressions of one query.
final class TermGenerator {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{([a-z]+)}");
  private static final List<String> NUMBERS = List.of("int", "real", "decimal");
  private static final List<String> DATED =
      List.of("int", "real", "decimal", "string", "string", "datetime");
  private static final List<String> ANY =
      List.of("int", "int", "real", "decimal", "string", "string", "datetime", "duration", "json");

  private final RandomGenerator random;

  /// Most strings of a query come from one column, since TiDB refuses many mixes of collations.
  private final Column usualString;

  TermGenerator(RandomGenerator random) {
    this.random = random;
    usualString = anyColumn("string");
  }

  /// A call that reads a column, so that TiDB cannot fold it into a constant.
  Term call(Template template, int depth) {
    return call(template, template.kind(), depth);
  }

  private Term call(Template template, String kind, int depth) {
    var same = template.kind().equals("same") && !kind.equals("same") ? kind : pick(random, ANY);
    while (true) {
      var arguments = new ArrayList<Term>();
      var sql = new StringBuilder();
      var placeholders = PLACEHOLDER.matcher(template.text());
      while (placeholders.find()) {
        placeholders.appendReplacement(sql, "");
        var choices = Vocabulary.CHOICES.get(placeholders.group(1));
        if (choices == null) {
          arguments.add(term(kindOf(placeholders.group(1), same), depth - 1));
        }
        sql.append(choices == null ? arguments.getLast().sql() : pick(random, choices));
      }
      var label = template.family() + ": " + template.text();
      var call = new Term(placeholders.appendTail(sql).toString(), label, arguments);
      if (call.columns().findAny().isPresent()) {
        return call;
      }
    }
  }

  /// Sometimes not the kind that was asked for, which makes TiDB add a cast.
  private String kindOf(String placeholder, String same) {
    return switch (placeholder) {
      case "any" -> pick(random, ANY);
      case "dated" -> pick(random, DATED);
      case "number" -> pick(random, NUMBERS);
      case "vector", "json" -> placeholder;
      case "same" -> random.nextInt(10) == 0 ? pick(random, DATED) : same;
      default -> random.nextInt(10) == 0 ? pick(random, DATED) : placeholder;
    };
  }

  private Term term(String kind, int depth) {
    if (depth > 0 && !kind.equals("vector") && random.nextBoolean()) {
      var fitting =
          Vocabulary.FUNCTIONS.stream()
              .filter(f -> f.kind().equals(kind) || f.kind().equals("same"))
              .toList();
      return call(pick(random, fitting), kind, depth);
    }
    var column = kind.equals("string") && random.nextBoolean() ? usualString : anyColumn(kind);
    return random.nextInt(10) < 7 ? Term.column(column.name()) : constant(column);
  }

  Term constant(Column column) {
    if (random.nextInt(25) == 0) {
      return Term.constant("NULL");
    }
    var value = column.anyValue(random);
    return Term.constant(
        switch (column.kind()) {
          case "json" -> "CAST(" + value + " AS JSON)";
          case "duration" -> "TIME " + value;
          case "datetime" -> random.nextBoolean() ? value : "CAST(" + value + " AS DATETIME(6))";
          default -> value;
        });
  }

  Column anyColumn(String kind) {
    return pick(random, Vocabulary.COLUMNS.stream().filter(c -> c.kind().equals(kind)).toList());
  }
}
