package dev.cairn.cluster.ssh;

import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.encryption.MasterKeyFile;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.control.Encryption;
import dev.cairn.cluster.control.MasterKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads `[encryption]` of a topology file, and the key files that it names. Methods throw
/// [CairnException] (CONFIG_INVALID) with the line.
///
/// @param base the directory to which paths are relative
record EncryptionTable(SourceLines lines, Path base) {
  static final String NAME = "encryption";
  private static final String MASTER_KEY = "master-key";
  private static final String PREVIOUS_KEY = "previous-master-key";

  Encryption read() {
    if (!lines.has(List.of(NAME))) {
      return Encryption.NONE;
    }
    var keys =
        ConfigBinder.bind(
            new TopologyFile.DataKeys(Encryption.DEFAULT_METHOD, ""),
            table(List.of(NAME), Set.of(MASTER_KEY, PREVIOUS_KEY)));
    var master = masterKey(List.of(NAME, MASTER_KEY));
    var previous = masterKey(List.of(NAME, PREVIOUS_KEY));
    return at(
        List.of(NAME, "method"),
        () -> new Encryption(keys.method(), keys.dataKeyRotationPeriod(), master, previous));
  }

  private @Nullable MasterKey masterKey(List<String> path) {
    if (!lines.has(path)) {
      return null;
    }
    if (lines.document().root().get(path) instanceof String name) {
      return at(path, () -> readFile(name));
    }
    var kms = ConfigBinder.bind(new TopologyFile.Kms("", "", ""), table(path, Set.of()));
    return at(path, () -> new MasterKey.Kms(kms.keyId(), kms.region(), kms.endpoint()));
  }

  private MasterKey readFile(String name) {
    // The other errors repeat the name, which must therefore not be a key.
    requireValid(
        !name.strip().matches("\\p{XDigit}{32,}") && name.matches("\\P{Cc}+"),
        "expected the path of a key file, not the key itself");
    var file = TopologyFile.resolve(base, name);
    try (var in = Files.newInputStream(file)) {
      return new MasterKey.File(in.readNBytes(MasterKeyFile.BYTES_MAX + 1), file.toString());
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "the key file " + file + (Files.exists(file) ? " cannot be read" : " does not exist"),
          e);
    }
  }

  private ConfigSource table(List<String> path, Set<String> skipped) {
    var document = lines.document();
    if (!document.root().isTable(path)) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "%s: '%s' must be %s"
              .formatted(
                  lines.of(path),
                  path.getLast(),
                  path.size() == 1 ? "a table" : "a path, or a table with 'key-id'"));
    }
    return new ConfigSource.Document(
        document.name(), document.root().getTableOrEmpty(path), skipped);
  }

  private <T> T at(List<String> path, Supplier<T> reader) {
    try {
      return reader.get();
    } catch (CairnException e) {
      throw TopologyParser.located(lines.of(path), e);
    }
  }
}
