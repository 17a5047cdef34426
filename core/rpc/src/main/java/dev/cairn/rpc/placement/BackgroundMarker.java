package dev.cairn.rpc.placement;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.format.MarkedDirectory;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Marks the data directory of a running store or PD member with the level that the cluster
/// requires, on a thread of its own. Thread-safe.
public final class BackgroundMarker implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(BackgroundMarker.class);

  private final MarkedDirectory directory;
  private final Loop loop;

  /// `onFatal` is called if the cluster requires a level that this binary does not support.
  public BackgroundMarker(MarkedDirectory directory, Loops loops, Consumer<Throwable> onFatal) {
    this.directory = directory;
    this.loop = loops.open("format-marker", onFatal);
  }

  /// Starts marking the directory if it is below `required`. Does not block. After a disk error the
  /// next call tries again.
  public void require(FormatLevel required) {
    if (!directory.markedLevel().includes(required)) {
      loop.execute(() -> mark(required));
    }
  }

  private void mark(FormatLevel required) {
    try {
      directory.mark(required);
    } catch (CairnException e) {
      if (e.code() == ErrorCode.DATA_VERSION_UNKNOWN) {
        throw e;
      }
      log.atWarn()
          .addKeyValue("format_level", required)
          .addKeyValue("reason", e.getMessage())
          .log(
              "cannot mark the data directory; the format level stays inactive until a retry succeeds");
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
