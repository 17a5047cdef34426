package dev.cairn.base.encryption;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// The format of a master key file: 64 hexadecimal digits, as `openssl rand -hex 32` prints them.
public final class MasterKeyFile {
  /// A larger file is not a key file, so callers need not read further.
  public static final int BYTES_MAX = 4096;

  private static final int DIGITS = 64;
  private static final int FINGERPRINT_BYTES = 8;

  private MasterKeyFile() {}

  /// Returns the 32 bytes of the key. White space around it and a byte order mark are ignored.
  /// Throws [CairnException] with CONFIG_INVALID, and never quotes the content.
  ///
  /// @param name names the file in the error
  public static byte[] parse(byte[] content, String name) {
    if (content.length > BYTES_MAX) {
      throw malformed(name, "it is larger than " + BYTES_MAX + " bytes");
    }
    // Windows PowerShell redirects output as UTF-16, whose byte order mark starts with FE or FF.
    boolean isUtf16 = content.length > 0 && (content[0] & 0xfe) == 0xfe;
    var text = new String(content, isUtf16 ? UTF_16 : UTF_8).replaceFirst("^\uFEFF", "").strip();
    if (!text.chars().allMatch(HexFormat::isHexDigit)) {
      throw malformed(name, "it contains other characters");
    }
    if (text.length() != DIGITS) {
      throw malformed(name, "it has " + text.length());
    }
    return HexFormat.of().parseHex(text);
  }

  /// Identifies a key without revealing it: the first 16 digits of its SHA-256.
  public static String fingerprint(byte[] key) {
    try {
      var hash = MessageDigest.getInstance("SHA-256").digest(key);
      return HexFormat.of().formatHex(hash, 0, FINGERPRINT_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new CairnException(ErrorCode.BUG, "this Java has no SHA-256", e);
    }
  }

  private static CairnException malformed(String name, String problem) {
    return new CairnException(
        ErrorCode.CONFIG_INVALID,
        "the master key in %s is malformed: it must be %d hexadecimal digits, but %s"
            .formatted(name, DIGITS, problem));
  }
}
