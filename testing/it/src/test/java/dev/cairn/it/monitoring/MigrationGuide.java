package dev.cairn.it.monitoring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// Reads the tables about monitoring in the migration guide.
///
/// @param rows the rows that name a stock rule or a panel
record MigrationGuide(List<Row> rows) {
  private static final Path FILE = Path.of("../../docs/start/tikv-monitoring.md");
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  /// The text in backquotes of each column.
  record Row(List<String> stockRules, List<String> reasons, List<String> replacements) {}

  static MigrationGuide read() throws IOException {
    var text = Files.readString(FILE);
    return new MigrationGuide(
        text.substring(text.indexOf("## Rules that cannot fire"))
            .lines()
            .filter(line -> line.startsWith("| "))
            .map(line -> line.split("\\|", -1))
            .map(cells -> new Row(code(cells[1]), code(cells[2]), code(cells[3])))
            .toList());
  }

  private static List<String> code(String cell) {
    return CODE.matcher(cell).results().map(match -> match.group(1)).toList();
  }

  /// The stock rules that are said not to fire.
  List<String> silentRules() {
    return rows.stream().flatMap(row -> row.stockRules().stream()).toList();
  }

  /// The metrics that are said not to exist.
  List<String> missingMetrics() {
    return rows.stream()
        .flatMap(row -> row.reasons().stream())
        .filter(code -> code.matches("(tikv|etcd)_\\w+"))
        .toList();
  }

  /// The names of Cairn's rules that replace stock rules.
  List<String> replacingRules() {
    return replacements().stream().filter(code -> code.matches("[A-Z][A-Za-z]+")).toList();
  }

  /// The expressions that replace stock rules and panels, without their thresholds.
  List<String> replacingQueries() {
    return replacements().stream()
        .filter(code -> Character.isLowerCase(code.charAt(0)) && code.contains("_"))
        .map(code -> code.replaceFirst(" [<>] \\S+$", ""))
        .toList();
  }

  private List<String> replacements() {
    return rows.stream().flatMap(row -> row.replacements().stream()).toList();
  }
}
