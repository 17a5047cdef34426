package dev.cairn.it.tidb.random;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/// The columns, values and functions of the random queries, read from the resources in `tidb/`.
final class Vocabulary {
  /// A column of every table, with the SQL literals that it may hold.
  record Column(
      String name, String kind, String type, List<String> ordinary, List<String> extreme) {
    String anyValue(RandomGenerator random) {
      return pick(random, random.nextInt(5) < 2 ? extreme : ordinary);
    }

    boolean isIndexed() {
      return !List.of("JSON", "TEXT", "BLOB", "VECTOR(3)").contains(type);
    }
  }

  /// SQL text with `{placeholders}` for its arguments.
  record Template(String family, String kind, String text) {}

  static final List<Column> COLUMNS =
      lines("columns.txt", 5).stream()
          .map(f -> new Column(f[0], f[1], f[2], items(f[3]), items(f[4])))
          .toList();

  private static final List<Template> ALL = templates();

  static final List<Template> FUNCTIONS =
      ALL.stream().filter(t -> !t.family().equals("choice")).toList();

  /// The alternatives for each placeholder that is not an expression.
  static final Map<String, List<String>> CHOICES =
      ALL.stream()
          .filter(t -> t.family().equals("choice"))
          .collect(
              Collectors.groupingBy(
                  Template::kind, Collectors.mapping(Template::text, Collectors.toList())));

  private Vocabulary() {}

  static <T> T pick(RandomGenerator random, List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  private static List<Template> templates() {
    var templates = new ArrayList<Template>();
    for (var fields : lines("functions.txt", 3)) {
      items(fields[2]).forEach(text -> templates.add(new Template(fields[0], fields[1], text)));
    }
    return templates;
  }

  private static List<String> items(String field) {
    return List.of(field.split(" ; ", -1));
  }

  private static List<String[]> lines(String resource, int fields) {
    try (var in = Vocabulary.class.getResourceAsStream("/tidb/" + resource)) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.split(" \\| ", fields))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
