package dev.cairn.cli.transfer;

import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// Writes a file that gets its name only once it is complete and on disk.
public final class ExportFile {
  /// Produces the content.
  public interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  private ExportFile() {}

  /// Only its owner can read the file. An existing one is replaced only with `overwrite`.
  public static void write(Path file, boolean overwrite, Content content) throws IOException {
    boolean exists = Files.exists(file);
    if (exists && !Files.isRegularFile(file)) {
      // A pipe or a device must not be replaced.
      try (var out = new FileOutputStream(file.toFile())) {
        content.writeTo(out);
      }
      return;
    }
    if (exists && !overwrite) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, file + " exists already; use --overwrite to replace it");
    }
    var target = exists ? file.toRealPath() : file.toAbsolutePath();
    var directory = target.resolveSibling(".");
    requireValid(
        Files.isDirectory(directory) && Files.isWritable(directory),
        "the directory of " + file + " is missing or not writable");
    var partial = Files.createTempFile(directory, target.getFileName() + ".", ".partial");
    partial.toFile().deleteOnExit();
    try (var out = new FileOutputStream(partial.toFile())) {
      content.writeTo(out);
      out.getFD().sync();
      Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(partial);
    }
  }
}
