package dev.cairn.backup.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.cairn.base.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;

/// Tells a store's machine from that of a clone with the same host name and paths.
public final class MachineId {
  /// The environment variable that replaces the system's id.
  public static final String VARIABLE = "CAIRN_MACHINE_ID";

  /// Where Linux keeps the id. Most containers have none.
  public static final Path FILE = Path.of("/etc/machine-id");

  private static final int BYTES_MAX = 256;

  private MachineId() {}

  /// A digest of the id, since the system's is confidential. Empty if the machine has none.
  public static String of(Map<String, String> environment, Disk disk, Path file) {
    var named = environment.getOrDefault(VARIABLE, "");
    var id = (named.isBlank() ? read(disk, file) : named).strip();
    return id.isEmpty() ? "" : Hashing.sha256().hashString(VARIABLE + id, UTF_8).toString();
  }

  private static String read(Disk disk, Path file) {
    try (var opened = disk.openForRead(file)) {
      var bytes = ByteBuffer.allocate(BYTES_MAX);
      int length = opened.read(bytes, 0);
      return new String(bytes.array(), 0, length, UTF_8);
    } catch (IOException _) {
      return "";
    }
  }
}
