package dev.cairn.gateway.mapping;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.tomlj.TomlArray;
import org.tomlj.TomlTable;

/// An entry of a rule's `values`: a selector, and optionally `*` and a factor. Of a list of these,
/// the first that finds a field applies. Immutable.
final class ValueRule {
  private static final int SHOWN_LENGTH_MAX = 40;

  private final String name;
  private final String selector;
  private final BigDecimal factor;
  private final Words words;
  private final @Nullable JsonPattern pattern;
  private final @Nullable ValueRule fallback;

  /// `labels` has the names of the rule's labels as its keys.
  ValueRule(
      String name, List<String> texts, Words words, Decoder decoder, Map<String, String> labels) {
    var text = texts.getFirst();
    this.name = name;
    this.selector = selector(text);
    this.factor = factor(name, text);
    this.words = words;
    decoder.check(selector);
    this.pattern = decoder instanceof JsonDecoder ? JsonPattern.parse(selector) : null;
    var all = new HashMap<>(labels);
    for (var label : pattern == null ? List.<String>of() : pattern.names()) {
      checkArgument(all.put(label, label) == null, "the label '%s' is defined twice", label);
    }
    var _ = new Series(name, all);
    var others = texts.subList(1, texts.size());
    this.fallback = others.isEmpty() ? null : new ValueRule(name, others, words, decoder, labels);
  }

  /// Reads a rule's key `values`, and returns the one or more texts of each name, in their order.
  static Map<String, List<String>> parse(@Nullable Object setting) {
    checkArgument(
        setting == null || setting instanceof TomlTable,
        "values expects a table such as { speed = \"/motor/rpm\" }");
    var textsByName = new LinkedHashMap<String, List<String>>();
    if (setting instanceof TomlTable table) {
      for (var name : table.keySet()) {
        var entry = Objects.requireNonNull(table.get(List.of(name)));
        var texts = entry instanceof TomlArray array ? array.toList() : List.of(entry);
        checkArgument(
            !texts.isEmpty() && texts.stream().allMatch(String.class::isInstance),
            "values.%s expects a selector in quotes, or a list of selectors",
            name);
        textsByName.put(name, texts.stream().map(String.class::cast).toList());
      }
    }
    return textsByName;
  }

  /// Whether one of the results of [#parse] has the selector `""`.
  static boolean selectsWholePayload(Map<String, List<String>> textsByName) {
    return textsByName.values().stream()
        .flatMap(List::stream)
        .anyMatch(text -> selector(text).isEmpty());
  }

  private static String selector(String text) {
    int star = text.lastIndexOf('*');
    return star < 0 ? text : CharMatcher.is(' ').trimTrailingFrom(text.substring(0, star));
  }

  private static BigDecimal factor(String name, String text) {
    int star = text.lastIndexOf('*');
    var written = star < 0 ? "1" : text.substring(star + 1).strip();
    var factor = Numbers.parse(written);
    if (factor == null) {
      throw new IllegalArgumentException(
          "the factor of %s is not a number: %s; if the * is part of the selector, add ' * 1'"
              .formatted(name, written));
    }
    return factor;
  }

  String name() {
    return name;
  }

  /// Adds the values that `fields` has, or throws [BadFieldException] and adds none. A replay
  /// completes a message by name, so a name is never stored in part.
  void read(Decoder.Fields fields, Map<String, String> labels, List<Reading.Value> values) {
    int before = values.size();
    readSelector(fields, labels, values);
    if (fallback != null && values.size() == before) {
      fallback.read(fields, labels, values);
    }
  }

  private void readSelector(
      Decoder.Fields fields, Map<String, String> labels, List<Reading.Value> values) {
    if (pattern == null || !(fields instanceof JsonDecoder.Document document)) {
      add(fields.get(selector), labels, values);
      return;
    }
    int before = values.size();
    try {
      pattern.forEach(
          document.root(), labels, (all, node) -> add(document.text(node, selector), all, values));
    } catch (BadFieldException e) {
      values.subList(before, values.size()).clear();
      throw e;
    }
  }

  private void add(@Nullable String text, Map<String, String> labels, List<Reading.Value> values) {
    if (text != null && !text.isBlank()) {
      values.add(new Reading.Value(new Series(name, labels), number(text.strip())));
    }
  }

  private double number(String text) {
    var word = words.listed(text);
    if (word != null) {
      return scale(word);
    }
    var number =
        Numbers.parse(text.endsWith("%") ? text.substring(0, text.length() - 1).strip() : text);
    if (number != null) {
      return number.multiply(factor).doubleValue();
    }
    if (Numbers.hasComma(text)) {
      throw notANumber(text, "a comma can mark decimals or thousands, so send a decimal point");
    }
    word = words.unlisted(text);
    if (word == null) {
      throw notANumber(text, "words can give it one");
    }
    return scale(word);
  }

  private double scale(double number) {
    if (!Double.isFinite(number)) {
      return number * factor.signum();
    }
    // A negative factor must not give -0.0.
    return number == 0 ? 0 : number * factor.doubleValue();
  }

  private BadFieldException notANumber(String text, String advice) {
    return new BadFieldException(
        "'%s' is not a number (%s)"
            .formatted(Ascii.truncate(text, SHOWN_LENGTH_MAX, "..."), advice));
  }
}
