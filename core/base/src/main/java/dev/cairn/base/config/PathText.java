package dev.cairn.base.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/// Parses path settings.
final class PathText {
  private PathText() {}

  /// The message of the [IllegalArgumentException] describes the expected form.
  static Path parse(String text) {
    try {
      return Path.of(text);
    } catch (InvalidPathException e) {
      var expected =
          text.chars().allMatch(c -> c < 0x80)
              ? "a valid path"
              : "a path that this process's locale can encode (set LC_ALL=C.UTF-8)";
      throw new IllegalArgumentException(expected + ", not \"" + text + "\"", e);
    }
  }
}
