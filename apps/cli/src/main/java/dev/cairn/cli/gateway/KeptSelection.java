package dev.cairn.cli.gateway;

import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.mapping.TopicFilters;
import dev.cairn.gateway.storage.DeviceStore;
import dev.cairn.gateway.storage.KeptMessage;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// The flags that select kept messages.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
final class KeptSelection {
  @Option(
      names = "--topic",
      paramLabel = "FILTER",
      converter = FilterConverter.class,
      description = "Only these topics, with MQTT's wildcards + and #.")
  private @Nullable String filter;

  @Option(
      names = "--reason",
      paramLabel = "REASON",
      split = ",",
      converter = ReasonConverter.class,
      description = "Only messages that were kept for one of these reasons.")
  private List<Problem.Reason> reasons = List.of();

  static final class FilterConverter implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      try {
        return TopicFilters.parse(text);
      } catch (IllegalArgumentException e) {
        var invalid = new TypeConversionException(e.getMessage());
        invalid.initCause(e);
        throw invalid;
      }
    }
  }

  static final class ReasonConverter implements ITypeConverter<Problem.Reason> {
    @Override
    public Problem.Reason convert(String text) {
      var all = Arrays.asList(Problem.Reason.values());
      return all.stream()
          .filter(reason -> reason.label().equals(text))
          .findAny()
          .orElseThrow(() ->
              new TypeConversionException(
                  "expected one of " + all.stream().map(Problem.Reason::label).toList()));
    }
  }

  boolean isAll() {
    return filter == null && reasons.isEmpty();
  }

  Stream<KeptMessage> from(DeviceStore store) {
    return store.kept().list().filter(this::contains);
  }

  private boolean contains(KeptMessage kept) {
    return (filter == null || TopicFilters.overlap(filter, kept.message().topic()))
        && (reasons.isEmpty() || reasons.contains(kept.problem().reason()));
  }
}
