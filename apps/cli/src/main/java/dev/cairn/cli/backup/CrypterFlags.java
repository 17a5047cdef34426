package dev.cairn.cli.backup;

import static dev.cairn.base.error.InvalidInput.invalid;
import static dev.cairn.base.error.InvalidInput.requireValid;

import com.google.protobuf.ByteString;
import dev.cairn.backup.br.BrCipher;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Locale;
import kvproto.backup.CipherInfo;
import kvproto.encryptionpb.EncryptionMethod;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// BR's options for the key of an encrypted backup. No message quotes one of their values, since a
/// key may have been given to the wrong option.
final class CrypterFlags {
  private static final int KEY_FILE_BYTES_MAX = 256;

  @Option(
      names = "--crypter.key-file",
      paramLabel = "FILE",
      description = "File with the key, in hexadecimal, with which BR has encrypted the backup.")
  private @Nullable Path keyFile;

  @Option(
      names = "--crypter.key",
      paramLabel = "HEX",
      description =
          "That key itself. Other users of this host can see it in the list of processes.")
  private @Nullable String key;

  @Option(
      names = "--crypter.method",
      paramLabel = "METHOD",
      description =
          "plaintext, aes128-ctr, aes192-ctr or aes256-ctr. Default: the one that fits the key.")
  private @Nullable String method;

  private @Nullable BrCipher cipher;

  /// Reads the key file once, since it may be a pipe.
  BrCipher cipher() {
    if (cipher == null) {
      cipher = load();
    }
    return cipher;
  }

  private boolean hasKey() {
    return key != null || keyFile != null;
  }

  private BrCipher load() {
    requireValid(key == null || keyFile == null, "give either --crypter.key or --crypter.key-file");
    var digits = keyFile == null ? key : read(keyFile);
    byte[] bytes = digits == null ? new byte[0] : parse(digits.strip());
    var fitting =
        switch (bytes.length) {
          case 0 -> EncryptionMethod.PLAINTEXT;
          case 16 -> EncryptionMethod.AES128_CTR;
          case 24 -> EncryptionMethod.AES192_CTR;
          default -> EncryptionMethod.AES256_CTR;
        };
    var name = fitting.name().toLowerCase(Locale.ROOT).replace('_', '-');
    if (method != null && !method.equalsIgnoreCase(name)) {
      throw invalid(
          hasKey()
              ? "--crypter.method must be " + name + " for a key of this length"
              : "a --crypter.method other than plaintext needs --crypter.key-file or --crypter.key");
    }
    return BrCipher.of(
        CipherInfo.newBuilder()
            .setCipherType(fitting)
            .setCipherKey(ByteString.copyFrom(bytes))
            .build());
  }

  private static byte[] parse(String digits) {
    requireValid(
        digits.matches("(\\p{XDigit}{16}){2,4}"),
        "the key of BR's backup must be 32, 48 or 64 hexadecimal digits");
    return HexFormat.of().parseHex(digits);
  }

  private static String read(Path file) {
    try (var content = Files.newInputStream(file)) {
      var text = new String(content.readNBytes(KEY_FILE_BYTES_MAX), StandardCharsets.UTF_8);
      return text.replace("\uFEFF", "");
    } catch (IOException _) {
      throw invalid("--crypter.key-file does not name a file that can be read");
    }
  }
}
