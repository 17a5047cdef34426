package dev.cairn.it.memory;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Resources;
import dev.cairn.it.cluster.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The HTTP routes of a store's status port, or of PD and its dashboard.
record HttpRouteCases(Catalog catalog, Member server) {
  private static final String RULES = "/pd/api/v1/config/rules/batch";
  private static final String LABELS = "/pd/api/v1/config/region-label/rules";

  /// Adds the requests of a resource, whose header describes its format.
  void addListed(String resource) {
    for (var line : lines(resource)) {
      var parts = line.split(" ", 3);
      var pattern =
          parts[1]
              .replaceFirst("\\?.*", "")
              .replaceAll("\\{\\*=[^}]*}", "*")
              .replaceAll("\\{(\\w+)=[^}]*}", ":$1");
      var target = parts[1].replaceAll("\\{[^=]+=([^}]*)}", "$1");
      catalog.addRefusable(
          parts[0] + " " + pattern,
          target,
          () -> send(parts[0], target, parts.length > 2 ? parts[2] : ""));
    }
  }

  private static List<String> lines(String resource) {
    try {
      return Resources.readLines(Resources.getResource("memory/" + resource), UTF_8).stream()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Outcome send(String method, String target, String body) {
    return Outcome.of(server.caller().send(method, server.statusAddress() + target, body));
  }

  /// Fills PD with what users can define, so that later requests list it.
  void addPdDefinitions() {
    var text = "t".repeat(1 << 20);
    untilRefused(
        "POST",
        "/pd/api/v2/keyspaces",
        i -> "{\"name\": \"k%d\", \"config\": {\"note\": \"%s\"}}".formatted(i, text));
    once("POST", RULES, "nested ranges", array(30_000, i -> rule(i, 0xffffff - i, "")));
    untilRefused(
        "POST",
        RULES,
        i -> array(15, j -> rule(15 * i + j, 15 * i + j + 1, text.substring(0, 60_000))));
    once("POST", RULES, "a long id", "[" + rule(0, 1, text) + "]");
    once(
        "PATCH",
        LABELS,
        "nested ranges",
        labelRule(0, "v", array(50_000, i -> "{" + range(i, 0xffffff - i) + "}")));
    untilRefused("PATCH", LABELS, i -> labelRule(i, text, "[{" + range(i, i + 1) + "}]"));
    for (var path : List.of("/pd/api/v1/regions", "/pd/api/v1/admin/metadata")) {
      catalog.add(
          "GET " + path, "by many callers", () -> Catalog.atOnce(4, () -> send("GET", path, "")));
    }
  }

  private void once(String method, String path, String label, String body) {
    catalog.add(method + " " + path, label, () -> send(method, path, body));
  }

  private void untilRefused(String method, String path, IntFunction<String> body) {
    catalog.add(
        method + " " + path,
        "until the limit",
        () -> Catalog.untilRefused(i -> send(method, path, body.apply(i))));
  }

  static String array(int count, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(",", "[", "]"));
  }

  private static String range(int start, int end) {
    return "\"start_key\":\"%06x\",\"end_key\":\"%06x\"".formatted(start, end);
  }

  private static String rule(int start, int end, String suffix) {
    return "{\"action\":\"add\",\"group_id\":\"g\",\"id\":\"%d%s\",\"role\":\"learner\",\"count\":1,%s}"
        .formatted(start, suffix, range(start, end));
  }

  private static String labelRule(int id, String value, String ranges) {
    return """
    {"sets": [{"id": "%d", "labels": [{"key": "k", "value": "%s"}], "rule_type": "key-range", "data": %s}]}
    """
        .formatted(id, value, ranges);
  }
}
