package dev.cairn.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// Renders a configuration record as Markdown tables, with the descriptions from the `@param`
/// comments in its source file. Fails if a key has none.
final class ConfigTable {
  static final String HEADER = "| Key | Default | Online | Description |\n|---|---|---|---|\n";

  /// A code span, which is kept, or a link to a type, which loses its brackets.
  private static final Pattern CODE_OR_LINK = Pattern.compile("(`[^`]*`)|\\[([\\w.#]+)]");

  private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");

  private final Map<String, Object> defaults;
  private final Class<?> type;
  private final UnaryOperator<String> online;

  /// `online` maps a key to the text of its "Online" column.
  ConfigTable(Record defaults, UnaryOperator<String> online) {
    this.defaults = ConfigText.toMap(defaults);
    this.type = defaults.getClass();
    this.online = online;
  }

  /// One table for the top-level keys, and a heading and a table for each TOML section.
  String sections() {
    return section(List.of(type.getRecordComponents()), "");
  }

  /// The rows of the top-level keys, each key preceded by `label`.
  String rows(String label) {
    return rows(List.of(type.getRecordComponents()), "", label);
  }

  private String section(List<RecordComponent> section, String prefix) {
    var out = new StringBuilder(HEADER).append(rows(section, prefix, ""));
    for (var component : section) {
      if (isSection(component.getType())) {
        var key = prefix + kebab(component.getName());
        out.append("\n### `[").append(key).append("]`\n\n");
        var description = description(component);
        if (!description.isEmpty()) {
          out.append(description).append("\n\n");
        }
        out.append(section(List.of(component.getType().getRecordComponents()), key + "."));
      }
    }
    return out.toString();
  }

  private static String description(RecordComponent component) {
    return descriptions(component.getDeclaringRecord()).getOrDefault(component.getName(), "");
  }

  private String rows(List<RecordComponent> section, String prefix, String label) {
    var out = new StringBuilder();
    for (var component : section) {
      if (!isSection(component.getType())) {
        var key = prefix + kebab(component.getName());
        var description = description(component);
        assertThat(description)
            .withFailMessage(
                "key '%s' has no description: add `@param %s` to the comment of %s",
                key, component.getName(), component.getDeclaringRecord().getName())
            .isNotBlank();
        assertThat(defaults).containsKey(key);
        var value = ConfigText.toFlag(defaults.getOrDefault(key, ""));
        out.append(
                String.join(
                    " | ",
                    "| " + label + "`" + key + "`",
                    value.isEmpty() ? "empty" : "`" + value + "`",
                    online.apply(key),
                    description.replace("|", "\\|")))
            .append(" |\n");
      }
    }
    return out.toString();
  }

  private static boolean isSection(Class<?> type) {
    return type.isRecord() && type != ByteSize.class;
  }

  private static String kebab(String name) {
    return name.replaceFirst("_$", "").replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
  }

  /// The `@param` texts of the comment that precedes the record's declaration, by component name.
  private static Map<String, String> descriptions(Class<?> type) {
    var declaration =
        Pattern.compile("(?m)((?:^ *///.*\\n)++)[a-z ]*record " + type.getSimpleName() + "\\(")
            .matcher(source(type));
    var descriptions = new LinkedHashMap<String, String>();
    if (declaration.find()) {
      var params = declaration.group(1).replaceAll("(?m)^ *///", "").split("\\s@param ", -1);
      for (int i = 1; i < params.length; i++) {
        var nameAndText = params[i].strip().replaceAll("\\s+", " ").split(" ", 2);
        if (nameAndText.length == 2) {
          descriptions.put(nameAndText[0], CODE_OR_LINK.matcher(nameAndText[1]).replaceAll("$1$2"));
        }
      }
    }
    return descriptions;
  }

  private static String source(Class<?> type) {
    var file = type.getNestHost().getName().replace('.', '/') + ".java";
    return read(
        MODULE
            .matcher(read(Path.of("../../pom.xml")))
            .results()
            .map(module -> Path.of("../..", module.group(1), "src/main/java", file))
            .filter(Files::exists)
            .findFirst()
            .orElseThrow(() -> new AssertionError("no source file for " + type.getName())));
  }

  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
