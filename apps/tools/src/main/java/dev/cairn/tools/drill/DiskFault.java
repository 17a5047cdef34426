package dev.cairn.tools.drill;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Controls the disk of one store through a flag file, which the store or a preloaded library
/// (deploy/drill/stall.c) watches.
///
/// @param preload that library, or null to inject the fault inside the JVM
record DiskFault(Path dataDir, @Nullable Path preload) {
  private Path flag() {
    return dataDir.resolveSibling("stall-" + dataDir.getFileName());
  }

  List<String> storeArguments() {
    return preload == null ? List.of("--stall-flag", flag().toString()) : List.of();
  }

  Map<String, String> environment() {
    return preload == null
        ? Map.of()
        : Map.of(
            "LD_PRELOAD",
            preload.toAbsolutePath().toString(),
            "STALL_FLAG",
            flag().toString(),
            "STALL_DIR",
            dataDir.normalize().toString());
  }

  void hang() {
    set(preload == null ? "hang" : "all");
  }

  void delaySyncs(Duration delay) {
    set(Long.toString(delay.toMillis()));
  }

  private void set(String mode) {
    try {
      Files.writeString(flag(), mode);
    } catch (IOException e) {
      throw new CairnException(ErrorCode.DISK_FAILED, "cannot write " + flag(), e);
    }
  }

  void end() {
    try {
      Files.deleteIfExists(flag());
    } catch (IOException e) {
      throw new CairnException(ErrorCode.DISK_FAILED, "cannot delete " + flag(), e);
    }
  }
}
