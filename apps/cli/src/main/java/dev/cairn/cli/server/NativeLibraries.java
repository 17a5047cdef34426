package dev.cairn.cli.server;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.rocks.RocksLibrary;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jspecify.annotations.Nullable;

/// Unpacks the native libraries of RocksDB and Netty. A process that does not find them on
/// `java.library.path` unpacks them at every start.
public final class NativeLibraries {
  private NativeLibraries() {}

  /// Writes this platform's libraries into `directory`.
  public static void unpack(Path directory) {
    var architecture =
        System.getProperty("os.arch").replace("amd64", "x86_64").replace("aarch64", "aarch_64");
    var epollName = System.mapLibraryName("netty_transport_native_epoll_" + architecture);
    try (var rocks = RocksLibrary.open();
        var epoll = ClassLoader.getSystemResourceAsStream("META-INF/native/" + epollName)) {
      Files.createDirectories(directory);
      copy(rocks, directory.resolve(RocksLibrary.fileName()));
      copy(epoll, directory.resolve(epollName));
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "cannot write into " + directory + ": " + e, e);
    }
  }

  private static void copy(@Nullable InputStream library, Path file) throws IOException {
    if (library != null) {
      Files.copy(library, file, StandardCopyOption.REPLACE_EXISTING);
    }
  }
}
