package dev.cairn.gateway.source;

import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/// Reads a password or a token.
public final class SecretFile {
  private SecretFile() {}

  /// The file's first line; empty if `path` is. Throws [CairnException] (CONFIG_INVALID).
  public static String read(String path) {
    if (path.isEmpty()) {
      return "";
    }
    try (var file = Files.newBufferedReader(Path.of(path))) {
      var secret = Objects.requireNonNullElse(file.readLine(), "").replace("\uFEFF", "");
      requireValid(!secret.isEmpty(), "the first line of " + path + " is empty");
      return secret;
    } catch (IOException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "cannot read " + path + ": " + e, e);
    }
  }
}
