package dev.cairn.net.revocation;

import dev.cairn.base.env.LineFile;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.tls.KeyHashes;
import java.io.IOException;
import java.util.HashMap;

/// A server's copy of the revoked keys. It exists from the first revocation on.
///
/// ```
/// <key hash>=<name>    for each key
/// sha256=<hex>         of the sorted key hashes
/// ```
record RevocationFile(LineFile file) {
  static final String NAME = "REVOKED_KEYS";
  private static final String CHECKSUM = "sha256";

  /// Throws [CairnException] (FILE_CORRUPT), since ignoring the file would admit revoked keys.
  RevokedKeys read() throws IOException {
    if (!file.exists()) {
      return RevokedKeys.NONE;
    }
    var lines = file.read();
    var checksum = lines.remove(CHECKSUM);
    if (lines.keySet().stream().allMatch(KeyHashes::isValid)) {
      var keys = new RevokedKeys(lines);
      if (keys.digest().equals(checksum)) {
        return keys;
      }
    }
    throw new CairnException(
        ErrorCode.FILE_CORRUPT,
        file.path()
            + " does not match its checksum; copy it from another server, or delete it so that this server gets the revoked keys from PD");
  }

  void write(RevokedKeys keys) throws IOException {
    var lines = new HashMap<>(keys.names());
    lines.put(CHECKSUM, keys.digest());
    file.write(lines);
  }
}
