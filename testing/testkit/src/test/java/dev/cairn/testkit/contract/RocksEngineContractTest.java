package dev.cairn.testkit.contract;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.Engine;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;

@Tag("seeded")
class RocksEngineContractTest extends EngineContract {
  private static final long SMALL = 8 << 20;

  private Path home = Path.of("");
  private RocksOptions options = RocksOptions.withoutWal();
  private int crashes;

  Disk engineDisk() {
    return SystemEnv.create().disk();
  }

  @Override
  protected Engine open(Path newHome, boolean withWal) {
    home = newHome;
    options = new RocksOptions(withWal, SMALL, 4 * SMALL, withWal ? 128 : 512, 2);
    return RocksEngine.open(engineDisk(), home, options);
  }

  @Override
  protected Engine restart(Engine running) {
    running.close();
    return RocksEngine.open(engineDisk(), home, options);
  }

  /// Closing would flush, so a crash is simulated by copying the files first.
  @Override
  protected Engine crash(Engine running) {
    Path left = home;
    try {
      while (left.equals(home)) {
        left = copyUnlessItChanges();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    running.close();
    home = left;
    return RocksEngine.open(engineDisk(), home, options);
  }

  /// Returns a copy of the files, or `home` if a concurrent compaction changed them meanwhile.
  private Path copyUnlessItChanges() throws IOException {
    Path copy = home.resolveSibling("crash-" + crashes++);
    Files.createDirectory(copy);
    try {
      Map<Path, Long> before = sizes();
      for (Path file : before.keySet()) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
      return sizes().equals(before) ? copy : home;
    } catch (NoSuchFileException _) {
      return home;
    }
  }

  private Map<Path, Long> sizes() throws IOException {
    var sizes = new TreeMap<Path, Long>();
    try (var files = Files.list(home)) {
      for (Path file : files.toList()) {
        sizes.put(file, Files.size(file));
      }
    }
    return sizes;
  }
}
