package dev.cairn.coprocessor.function;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;

/// Generates `docs/reference/sql-functions.md` from [Functions#TABLE] and the list of functions
/// that TiDB pushes, and checks that it is current. The prose is in the resource
/// `sql-functions-template.md`.
final class SqlFunctionsPageTest {
  private static final String UPDATE_PROPERTY = "cairn.updateDocs";
  private static final Path PAGE = Path.of("../../docs/reference/sql-functions.md");
  private static final Path TEMPLATE = Path.of("src/test/resources/sql-functions-template.md");
  private static final Path PUSHED = Path.of("src/test/resources/pushed-functions.txt");

  /// @param names the function's synonyms, each of which needs its own blacklist entry
  private record Pushed(String family, List<String> names, List<ScalarFuncSig> signatures) {}

  @Test
  void pageIsUpToDate() throws IOException {
    var implemented = Functions.TABLE.signatures();
    var page =
        Files.readString(TEMPLATE)
            .replace("{missing}", missing(pushed(), implemented))
            .replace("{supported}\n", supported(pushed(), implemented))
            .replace("{update-property}", UPDATE_PROPERTY);
    if (Boolean.getBoolean(UPDATE_PROPERTY)) {
      Files.writeString(PAGE, page);
    }
    assertThat(Files.readString(PAGE))
        .withFailMessage(
            "docs/reference/sql-functions.md is out of date: run this test with -D%s=true to rewrite it",
            UPDATE_PROPERTY)
        .isEqualTo(page);
  }

  @Test
  void aMissingSignatureIsBlacklistedUnderEachOfItsNames() {
    var ceil =
        new Pushed(
            "Mathematics",
            List.of("ceil", "ceiling"),
            List.of(ScalarFuncSig.CeilReal, ScalarFuncSig.CeilDecToDec));
    var implemented = Set.of(ScalarFuncSig.CeilDecToDec);

    assertThat(missing(List.of(ceil), implemented))
        .contains("('ceil.CeilReal', 'tikv'", "('ceiling.CeilReal', 'tikv'", "1 of the 2")
        .doesNotContain("CeilDecToDec");
    assertThat(supported(List.of(ceil), implemented))
        .contains("| `ceil`, `ceiling` | CeilDecToDec |")
        .doesNotContain("CeilReal");
    assertThat(missing(List.of(ceil), Set.copyOf(ceil.signatures())))
        .startsWith("None.")
        .doesNotContain("INSERT");
  }

  private static List<Pushed> pushed() throws IOException {
    var functions = new ArrayList<Pushed>();
    var family = "";
    for (var line : Files.readString(PUSHED).replace("\n  ", " ").lines().toList()) {
      if (line.startsWith("[")) {
        family = line.substring(1, line.length() - 1);
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        int colon = line.indexOf(": ");
        var signatures = words(line.substring(colon + 2)).map(ScalarFuncSig::valueOf).toList();
        functions.add(new Pushed(family, words(line.substring(0, colon)).toList(), signatures));
      }
    }
    return functions;
  }

  private static Stream<String> words(String text) {
    return Stream.of(text.split(" "));
  }

  private static String missing(List<Pushed> functions, Set<ScalarFuncSig> implemented) {
    var all = functions.stream().flatMap(f -> f.signatures().stream()).collect(toSet());
    var rows = new ArrayList<String>();
    for (var function : functions) {
      for (var signature : function.signatures()) {
        for (var name : implemented.contains(signature) ? List.<String>of() : function.names()) {
          rows.add("  ('%s.%s', 'tikv', 'not supported by Cairn')".formatted(name, signature));
        }
      }
    }
    if (rows.isEmpty()) {
      return "None. Cairn implements all %d signatures, so TiDB needs no blacklist.\n"
          .formatted(all.size());
    }
    return """
    Cairn lacks %d of the %d signatures. A query that pushes one fails with an error that names it.
    This SQL makes TiDB evaluate them itself:

    ```sql
    INSERT INTO mysql.expr_pushdown_blacklist (name, store_type, reason) VALUES
    %s;
    ADMIN RELOAD expr_pushdown_blacklist;
    ```
    """
        .formatted(
            all.stream().filter(signature -> !implemented.contains(signature)).count(),
            all.size(),
            String.join(",\n", rows));
  }

  private static String supported(List<Pushed> functions, Set<ScalarFuncSig> implemented) {
    var out = new StringBuilder();
    var family = "";
    for (var function : functions) {
      var signatures =
          function.signatures().stream()
              .filter(implemented::contains)
              .map(ScalarFuncSig::name)
              .collect(joining(", "));
      if (signatures.isEmpty()) {
        continue;
      }
      if (!function.family().equals(family)) {
        family = function.family();
        out.append("\n### %s\n\n| Function | Signatures |\n|---|---|\n".formatted(family));
      }
      out.append("| `%s` | %s |\n".formatted(String.join("`, `", function.names()), signatures));
    }
    return out.toString();
  }
}
