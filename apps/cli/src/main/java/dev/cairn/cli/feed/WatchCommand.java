package dev.cairn.cli.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import dev.cairn.cli.raw.DataFlags;
import dev.cairn.cli.raw.KeyText;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.Range;
import dev.cairn.client.Watch;
import dev.cairn.client.WatchOptions;
import dev.cairn.tools.transfer.ChangeLines;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/// `cairn watch`.
@Command(
    name = "watch",
    description = {
      "Prints the committed changes of transactional keys as JSON Lines.",
      "",
      "Changes come in commit order. A checkpoint line follows each commit; pass the last one to --from to resume.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn watch user/",
      "  cairn watch --snapshot --keyspace shop order/"
    })
public final class WatchCommand extends CliCommand {
  @Mixin private final DataFlags data = new DataFlags();
  @Mixin private final BufferFlag buffer = new BufferFlag();

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "Only keys with this prefix. Default: all keys.")
  private String prefix = "";

  @Option(names = "--hex", description = "Read PREFIX as hexadecimal.")
  private boolean hex;

  @Option(
      names = "--from",
      paramLabel = "TIMESTAMP",
      converter = Checkpoint.Converter.class,
      description = "Start after this checkpoint or PD timestamp. Default: now.")
  private @Nullable Checkpoint from;

  @Option(
      names = "--with-source",
      description =
          "Print checkpoints as TIMESTAMP@SOURCE, which no other cluster or keyspace accepts. Implied by such a --from.")
  private boolean withSource;

  @Option(
      names = "--until",
      paramLabel = "TIMESTAMP",
      description = "Exit after the commits up to this PD timestamp. Default: never.")
  private @Nullable Long until;

  @Option(names = "--snapshot", description = "First print the keys that exist at the start.")
  private boolean snapshot;

  @Option(
      names = "--progress",
      description = "Also print a checkpoint each second while nothing is committed.")
  private boolean progress;

  /// @param source null for a plain timestamp
  private record Checkpoint(long timestamp, @Nullable String source) {
    WatchOptions options() {
      return source == null ? WatchOptions.from(timestamp) : WatchOptions.from(timestamp, source);
    }

    static final class Converter implements ITypeConverter<Checkpoint> {
      @Override
      public Checkpoint convert(String text) {
        int at = text.indexOf('@');
        var timestamp = Longs.tryParse(at < 0 ? text : text.substring(0, at));
        if (timestamp == null) {
          throw new TypeConversionException("'" + text + "' is not TIMESTAMP or TIMESTAMP@SOURCE");
        }
        return new Checkpoint(timestamp, at < 0 ? null : text.substring(at + 1));
      }
    }
  }

  @Override
  public Integer call() {
    var range = Range.prefix(new KeyText(hex).bytes(prefix, "PREFIX"));
    var options =
        (from == null ? WatchOptions.fromNow() : from.options())
            .withBufferBytes(buffer.bytes())
            .withLargeCommitsInParts();
    options = snapshot ? options.withSnapshot() : options;
    options = progress ? options.withProgress() : options;
    try (var client = data.connect();
        var watch = client.watch(range, options)) {
      print(watch, until == null ? Long.MAX_VALUE : until);
    }
    return Exit.OK;
  }

  private void print(Watch watch, long end) {
    var suffix = withSource || (from != null && from.source != null) ? "@" + watch.source() : "";
    var reported = Optional.<String>empty();
    while (watch.checkpoint().orElse(0) < end) {
      watch
          .poll(Duration.ofSeconds(1))
          .filter(set -> set.timestamp() <= end)
          .ifPresent(set -> console().write(ChangeLines.format(set, suffix).getBytes(UTF_8)));
      var obstacle = watch.obstacle();
      if (obstacle.isPresent() && reported.isEmpty()) {
        note("cairn: waiting: " + obstacle.get());
      }
      reported = obstacle;
    }
  }
}
