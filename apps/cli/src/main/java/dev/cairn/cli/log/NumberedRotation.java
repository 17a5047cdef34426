package dev.cairn.cli.log;

import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.rolling.RollingPolicy;
import ch.qos.logback.core.rolling.RolloverFailure;
import ch.qos.logback.core.rolling.helper.CompressionMode;
import dev.cairn.base.config.LogFileConfig;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// Renames the log file to `NAME.1`, `NAME.1` to `NAME.2` and so on, and deletes the files that are
/// too many or too old. Logback's own policy keeps at most 20 files and ignores their age.
record NumberedRotation(LogFileConfig config, Clock clock) implements RollingPolicy {
  /// Creates the log file if it is missing, and makes it and the rotated ones private.
  void prepareFiles() throws IOException {
    PrivateFiles.prepare(file(0));
    for (int index = 1; Files.exists(file(index)); index++) {
      PrivateFiles.restrict(file(index));
    }
  }

  @Override
  public void rollover() {
    int count = 0;
    while (Files.exists(file(count + 1))) {
      count++;
    }
    try {
      for (int index = count; index >= 0; index--) {
        if (isExpired(index)) {
          Files.delete(file(index));
        } else {
          Files.move(file(index), file(index + 1));
        }
      }
      PrivateFiles.prepare(file(0));
    } catch (IOException e) {
      throw new RolloverFailure("cannot rotate " + config.filename(), e);
    }
  }

  private boolean isExpired(int index) throws IOException {
    if (config.maxBackups() > 0 && index >= config.maxBackups()) {
      return true;
    }
    long ageMillis = clock.wallMillis() - Files.getLastModifiedTime(file(index)).toMillis();
    return config.maxDays() > 0 && ageMillis > Duration.ofDays(config.maxDays()).toMillis();
  }

  private Path file(int index) {
    return Path.of(config.filename() + (index == 0 ? "" : "." + index));
  }

  @Override
  public String getActiveFileName() {
    return config.filename();
  }

  @Override
  public CompressionMode getCompressionMode() {
    return CompressionMode.NONE;
  }

  @Override
  public void setParent(FileAppender<?> appender) {}

  @Override
  public void start() {}

  @Override
  public void stop() {}

  @Override
  public boolean isStarted() {
    return true;
  }
}
