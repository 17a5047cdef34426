package dev.cairn.backup.storage;

import dev.cairn.base.bytes.Printable;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;

/// The limits that [ExternalStorage] puts on names and sizes.
final class ObjectRules {
  private static final int NAME_LENGTH_MAX = 255;
  private static final Pattern SEGMENT = Pattern.compile("(?!\\.\\.?\\z)[A-Za-z0-9._-]+");

  private ObjectRules() {}

  static boolean isName(String name) {
    return name.length() <= NAME_LENGTH_MAX
        && Arrays.stream(name.split("/", -1)).allMatch(SEGMENT.asMatchPredicate());
  }

  static void checkName(String name) {
    if (!isName(name)) {
      throw invalid("file", name);
    }
  }

  static void checkDirectory(String directory) {
    if (!directory.isEmpty()
        && !(directory.endsWith("/") && isName(directory.substring(0, directory.length() - 1)))) {
      throw invalid("directory", directory);
    }
  }

  static void checkSize(String name, long size, String location) {
    if (size > ExternalStorage.OBJECT_BYTES_MAX) {
      throw new StorageException(
          "%s in %s is too large: %d bytes exceed the limit of %d"
              .formatted(name, location, size, ExternalStorage.OBJECT_BYTES_MAX));
    }
  }

  private static StorageException invalid(String kind, String name) {
    return new StorageException(
        "invalid backup %s name %s: it must be a relative path inside the backup"
            .formatted(kind, Printable.of(name.getBytes(StandardCharsets.UTF_8))));
  }
}
