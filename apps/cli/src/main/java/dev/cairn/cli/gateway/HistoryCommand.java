package dev.cairn.cli.gateway;

import static dev.cairn.base.error.InvalidInput.requireValid;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.common.base.Suppliers;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.cli.terminal.TimeArgument;
import dev.cairn.gateway.mapping.Reading;
import dev.cairn.gateway.mapping.Series;
import dev.cairn.gateway.storage.DeviceStore;
import dev.cairn.gateway.storage.OtlpStore;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.TypeConversionException;

/// `cairn gateway history`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "history",
    description = "Prints a device's values, oldest first. Needs no running gateway.")
final class HistoryCommand extends CliCommand {
  @ParentCommand private @Nullable GatewayCommand parent;

  @Parameters(
      paramLabel = "DEVICE",
      description = "Name of the device or, if there is none, of an OpenTelemetry service.")
  private String device = "";

  @Option(
      names = "--from",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description =
          "Start, inclusive: 2026-03-01T14:30:00Z, or an age such as 15m. Default: the first value.")
  private Time from = _ -> Instant.EPOCH;

  @Option(
      names = "--to",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "End, exclusive. Default: no limit.")
  private Time to = _ -> Instant.MAX;

  @Option(names = "--json", description = "Print JSON Lines.")
  private boolean json;

  /// A time, or an age by the cluster's time.
  interface Time {
    Instant resolve(Supplier<Instant> now);
  }

  static final class TimeConverter implements ITypeConverter<Time> {
    @Override
    public Time convert(String text) {
      try {
        if (text.contains(":")) {
          var time = parseDate(text);
          return _ -> time;
        }
        var age = DurationText.parse(text.startsWith("-") ? text.substring(1) : text);
        return now -> now.get().minus(age);
      } catch (CairnException | IllegalArgumentException e) {
        var invalid =
            new TypeConversionException(
                "expected a time such as 2026-03-01T14:30:00Z or an age such as 15m, not '"
                    + text
                    + "'");
        invalid.initCause(e);
        throw invalid;
      }
    }

    /// Readings have nanoseconds, which a timestamp would lose.
    private static Instant parseDate(String text) {
      try {
        return Instant.parse(text);
      } catch (DateTimeException _) {
        return Timestamps.toInstant(TimeArgument.parse(text, ZoneId.systemDefault()).tso());
      }
    }
  }

  @Override
  public Integer call() {
    var cairn = Objects.requireNonNull(parent).config().cairn();
    try (var client = cairn.client().connect()) {
      var now = Suppliers.memoize(() -> client.clusterTime().time());
      var start = from.resolve(now);
      var end = to.resolve(now);
      requireValid(start.isBefore(end), "--from must be before --to");
      var store = new DeviceStore(client.raw(), cairn.prefix());
      boolean isService = !store.contains(device);
      var devices = isService ? new OtlpStore(store).devicesOf(device) : List.of(device);
      if (devices.isEmpty()) {
        note("cairn: nothing is stored for the device '" + device + "'");
        return Exit.FAILED;
      }
      if (isService) {
        note(
            "cairn: '%s' is a service; printing its devices (%d) one after another"
                .formatted(device, devices.size()));
      }
      for (var each : devices) {
        store
            .history(each, Reading.toNanos(start), Reading.toNanos(end))
            .forEach(reading -> print(reading, isService));
      }
      return Exit.OK;
    }
  }

  private void print(Reading reading, boolean isService) {
    for (var value : reading.values()) {
      var series = value.series();
      if (isService && !device.equals(series.labels().get(Series.SERVICE))) {
        continue;
      }
      var line =
          JsonNodeFactory.instance
              .objectNode()
              .put("time", reading.time().toString())
              .put("name", series.name())
              .put("value", value.number());
      var labels = line.putObject("labels");
      if (isService) {
        labels.put(Series.DEVICE, reading.device());
      }
      series.labels().forEach(labels::put);
      say(
          json
              ? line.toString()
              : reading.time() + "\t" + series.name() + "\t" + value.number() + "\t" + labels);
    }
    console().checkOutput();
  }
}
