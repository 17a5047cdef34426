package dev.cairn.cli.backup;

import dev.cairn.backup.cluster.ClusterLogFlush;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.DurationConverter;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// `cairn log flush`.
@Command(
    name = "flush",
    modelTransformer = LogFlushCommand.OverallTimeout.class,
    description = "Makes all stores flush, and waits until every earlier write can be restored.")
final class LogFlushCommand extends CliCommand {
  private static final String TIMEOUT = "--timeout";

  @Mixin private final ClusterFlags cluster = new ClusterFlags();
  @Mixin private final LogOutput output = new LogOutput();

  /// Replaces the request timeout of [ClusterFlags] with a limit for the whole command.
  static final class OverallTimeout implements IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec command) {
      command.remove(command.findOption(TIMEOUT));
      return command.addOption(
          OptionSpec.builder(TIMEOUT)
              .type(Duration.class)
              .converters(new DurationConverter())
              .defaultValue("60s")
              .paramLabel("DURATION")
              .description("How long to wait for the checkpoint. Default: 60s.")
              .build());
    }
  }

  @Override
  public Integer call() {
    Duration timeout = spec().findOption(TIMEOUT).getValue();
    try (var connection = cluster.connect(1)) {
      var flush = ClusterLogFlush.run(connection, SystemEnv.create().clock(), timeout);
      var result = LogOutput.object().put("complete", flush.complete());
      LogOutput.putTime(result, "target", flush.targetTs());
      LogOutput.putTime(result, "checkpoint", flush.checkpoint());
      flush.problems().forEach(result.putArray("problems")::add);
      if (flush.complete()) {
        return output.show(
            console(),
            result,
            List.of("the log is complete up to " + LogOutput.time(flush.checkpoint())));
      }
      output.show(console(), result, List.of());
      throw new CairnException(ErrorCode.REQUEST_FAILED, describeTimeout(flush, timeout));
    }
  }

  private static String describeTimeout(ClusterLogFlush.Result flush, Duration timeout) {
    return "the flush timed out after %s with the checkpoint at %s, %s short of its target: %s"
        .formatted(
            DurationText.of(timeout),
            LogOutput.time(flush.checkpoint()),
            LogOutput.duration(LogOutput.millisBetween(flush.checkpoint(), flush.targetTs())),
            flush.cause());
  }
}
