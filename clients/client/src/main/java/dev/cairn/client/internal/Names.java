package dev.cairn.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Objects;

/// Validates the text that becomes part of keys and records.
public final class Names {
  private static final int NAME_CHARS_MAX = 256;

  private Names() {}

  public static String check(String what, String name) {
    return check(what, name, NAME_CHARS_MAX);
  }

  public static String check(String what, String name, int charsMax) {
    checkEncodable(what, name);
    if (name.isEmpty() || name.length() > charsMax) {
      throw new IllegalArgumentException(
          what + " must have 1 to " + charsMax + " characters, but has " + name.length());
    }
    return name;
  }

  /// Replacing a bad character would make different texts equal.
  public static void checkEncodable(String what, String text) {
    Objects.requireNonNull(text, () -> what + " is null");
    if (!UTF_8.newEncoder().canEncode(text)) {
      throw new IllegalArgumentException(
          what + " has an unpaired surrogate, which UTF-8 cannot encode");
    }
  }
}
