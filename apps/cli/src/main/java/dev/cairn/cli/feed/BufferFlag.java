package dev.cairn.cli.feed;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.WatchOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The memory of a command's watch.
final class BufferFlag {
  private static final int HEAP_SHARES = 3;

  @Option(
      names = "--buffer",
      paramLabel = "SIZE",
      description =
          "Memory for sorting changes. More goes to temporary files. Default and maximum: a"
              + " third of the Java heap.")
  private @Nullable String size;

  long bytes() {
    if (size == null) {
      return Runtime.getRuntime().maxMemory() / HEAP_SHARES;
    }
    try {
      long bytes = ByteSize.parse(size).bytes();
      var _ = WatchOptions.fromNow().withBufferBytes(bytes);
      if (bytes > Runtime.getRuntime().maxMemory() / HEAP_SHARES) {
        throw new IllegalArgumentException(
            "it may take a third of the Java heap; raise -Xmx in CAIRN_JAVA_OPTS");
      }
      return bytes;
    } catch (IllegalArgumentException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "--buffer: " + e.getMessage(), e);
    }
  }
}
