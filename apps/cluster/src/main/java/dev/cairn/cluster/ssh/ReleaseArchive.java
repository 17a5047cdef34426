package dev.cairn.cluster.ssh;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/// Reads the platform of an archive from `cairn release`.
final class ReleaseArchive {
  /// A tar file starts with the name of its first entry, which is the release's directory.
  private static final int NAME_BYTES = 100;

  private static final Pattern DIRECTORY = Pattern.compile("cairn-[^/]+-((?:linux|macos)-\\w+)");

  private ReleaseArchive() {}

  /// A name such as `linux-x86_64`, or null for a portable release.
  static @Nullable String platform(Path archive) throws IOException {
    try (var file = Files.newInputStream(archive);
        var tar = new GZIPInputStream(file)) {
      var name = DIRECTORY.matcher(new String(tar.readNBytes(NAME_BYTES), US_ASCII));
      return name.find() ? name.group(1) : null;
    } catch (ZipException | EOFException _) {
      // The host's tar may know the format. The launcher then checks the platform.
      return null;
    }
  }
}
