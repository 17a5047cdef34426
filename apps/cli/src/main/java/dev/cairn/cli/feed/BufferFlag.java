package dev.cairn.cli.feed;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.WatchOptions;
import picocli.CommandLine.Option;

/// The memory of a command's watch.
final class BufferFlag {
  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Option(
      names = "--buffer",
      paramLabel = "SIZE",
      description =
          "Memory for sorting changes. The largest transaction must fit. Default: 256MiB.")
  private String size = "256MiB";

  long bytes() {
    try {
      long bytes = ByteSize.parse(size).bytes();
      var _ = WatchOptions.fromNow().withBufferBytes(bytes);
      return bytes;
    } catch (IllegalArgumentException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "--buffer: " + e.getMessage(), e);
    }
  }
}
