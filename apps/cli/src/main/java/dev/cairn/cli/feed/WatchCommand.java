package dev.cairn.cli.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Suppliers;
import com.google.common.primitives.Longs;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.base.tso.UnixTimes;
import dev.cairn.cli.raw.DataFlags;
import dev.cairn.cli.raw.KeyText;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.cli.terminal.TimeArgument;
import dev.cairn.cli.terminal.TimeFlag;
import dev.cairn.client.Range;
import dev.cairn.client.RawWatch;
import dev.cairn.client.RawWatchOptions;
import dev.cairn.client.Watch;
import dev.cairn.client.WatchOptions;
import dev.cairn.tools.transfer.ChangeLines;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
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
      "Prints the changes of transactional or raw keys as JSON Lines.",
      "",
      "Transactional changes come in commit order. A checkpoint line follows each commit; pass the last one to --from to resume. It has the form TIMESTAMP@SOURCE, which no other cluster or keyspace accepts.",
      "",
      "Raw keys have no history, so --raw cannot resume. An image line replaces all keys of its range.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn watch user/",
      "  cairn watch --snapshot --keyspace shop order/",
      "  cairn watch --raw sensor/"
    })
public final class WatchCommand extends CliCommand {
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final long PROGRESS_INTERVAL = Timestamps.ofMillis(1_000);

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

  @Option(names = "--raw", description = "Watch raw keys instead of transactional ones.")
  private boolean raw;

  @Option(
      names = "--from",
      paramLabel = "TIME",
      converter = Checkpoint.Converter.class,
      description =
          "Start after this checkpoint or time: " + TimeArgument.FORMS + ". Default: now.")
  private @Nullable Checkpoint from;

  @Option(
      names = "--with-source",
      description = "Print checkpoints as TIMESTAMP@SOURCE. This is the default.")
  private boolean withSource;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      converter = TimeFlag.Converter.class,
      description = "Exit after the changes up to this time. Default: never.")
  private @Nullable TimeFlag until;

  @Option(names = "--snapshot", description = "First print the keys that exist at the start.")
  private boolean snapshot;

  @Option(
      names = "--progress",
      description = "Also print a checkpoint each second while nothing is committed.")
  private boolean progress;

  private boolean isWaiting;

  /// @param source null for a plain timestamp
  private record Checkpoint(TimeFlag time, @Nullable String source) {
    WatchOptions options(LongSupplier nowTs) {
      long timestamp = time.resolve(nowTs);
      return source == null ? WatchOptions.from(timestamp) : WatchOptions.from(timestamp, source);
    }

    static final class Converter implements ITypeConverter<Checkpoint> {
      @Override
      public Checkpoint convert(String text) {
        int at = text.indexOf('@');
        if (at < 0) {
          return new Checkpoint(new TimeFlag.Converter().convert(text), null);
        }
        if (Longs.tryParse(text.substring(0, at)) == null) {
          throw new TypeConversionException("'" + text + "' is not TIMESTAMP@SOURCE");
        }
        return new Checkpoint(new TimeFlag(text.substring(0, at)), text.substring(at + 1));
      }
    }
  }

  @Override
  public Integer call() {
    var range = Range.prefix(new KeyText(hex).bytes(prefix, "PREFIX"));
    var nowTs = Suppliers.memoize(this::clusterTs);
    long end = until == null ? Long.MAX_VALUE : UnixTimes.refuse(until.resolve(nowTs::get));
    if (raw) {
      watchRaw(range, end);
    } else {
      watch(range, from == null ? WatchOptions.fromNow() : from.options(nowTs::get), end);
    }
    return Exit.OK;
  }

  private long clusterTs() {
    try (var client = data.connect()) {
      return client.txn().timestamp();
    }
  }

  private void watch(Range range, WatchOptions start, long end) {
    var options = start.withBufferBytes(buffer.bytes()).withLargeCommitsInParts();
    options = snapshot ? options.withSnapshot() : options;
    options = progress ? options.withProgress() : options;
    try (var client = data.connect();
        var watch = client.watch(range, options)) {
      print(watch, end);
    }
  }

  private void print(Watch watch, long end) {
    var suffix = "@" + watch.source();

    while (watch.checkpoint().orElse(0) < end) {
      watch
          .poll(POLL)
          .filter(set -> set.timestamp() <= end)
          .ifPresent(set -> console().write(ChangeLines.format(set, suffix).getBytes(UTF_8)));
      report(watch.obstacle());
    }
  }

  private void watchRaw(Range range, long end) {
    if (from != null || withSource) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "raw keys have no history, so --raw takes neither --from nor --with-source; use --snapshot");
    }
    var options = snapshot ? RawWatchOptions.fromNow().withSnapshot() : RawWatchOptions.fromNow();
    try (var client = data.connect();
        var watch = client.watchRaw(range, options)) {
      print(watch, end);
    }
  }

  /// Prints the first checkpoint after any changes.
  private void print(RawWatch watch, long end) {
    boolean hasChanged = false;
    long printedTs = 0;
    while (watch.checkpoint().orElse(0) < end) {
      var set = watch.poll(POLL);
      var lines = new StringBuilder();
      set.ifPresent(one -> one.changes().stream().map(ChangeLines::format).forEach(lines::append));
      hasChanged |= !lines.isEmpty();
      long ts = set.map(one -> one.checkpoint().orElse(0)).orElse(0L);
      if (ts != 0 && (hasChanged || (progress && ts - printedTs >= PROGRESS_INTERVAL))) {
        lines.append(ChangeLines.checkpoint(ts, ""));
        hasChanged = false;
        printedTs = ts;
      }
      if (!lines.isEmpty()) {
        console().write(lines.toString().getBytes(UTF_8));
      }
      report(watch.obstacle());
    }
  }

  private void report(Optional<String> obstacle) {
    if (obstacle.isPresent() && !isWaiting) {
      note("cairn: waiting: " + obstacle.get());
    }
    isWaiting = obstacle.isPresent();
  }
}
