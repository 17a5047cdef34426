package dev.cairn.net.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.LineFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A store's copy of the blocked clients and keyspaces, for a start while PD cannot be reached, and
/// for PD's recovery. The file exists from the first block on.
///
/// ```
/// client.<the name in hexadecimal>=blocked
/// keyspace.<id>='<name>' is <state>
/// ```
public record BlockFile(LineFile file) {
  private static final Logger log = LoggerFactory.getLogger(BlockFile.class);
  private static final String CLIENT = "client.";
  private static final String KEYSPACE = "keyspace.";

  /// What the file holds.
  ///
  /// @param keyspaces those that are not enabled, by id, each as in `'shop' is disabled`
  public record Contents(Set<String> clients, Map<Integer, String> keyspaces) {
    public static final Contents NONE = new Contents(Set.of(), Map.of());

    public Contents {
      clients = Set.copyOf(clients);
      keyspaces = Map.copyOf(keyspaces);
    }
  }

  public static BlockFile in(Disk disk, Path dataDir) {
    return new BlockFile(new LineFile(disk, dataDir, "BLOCKS"));
  }

  public Contents read() {
    var clients = new HashSet<String>();
    var keyspaces = new HashMap<Integer, String>();
    try {
      file.read()
          .forEach((key, value) -> {
            if (key.startsWith(CLIENT)) {
              clients.add(
                  new String(HexFormat.of().parseHex(key.substring(CLIENT.length())), UTF_8));
            } else if (key.startsWith(KEYSPACE)) {
              keyspaces.put(Integer.valueOf(key.substring(KEYSPACE.length())), value);
            }
          });
    } catch (IOException | IllegalArgumentException e) {
      log.atWarn()
          .addKeyValue("file", file.path())
          .addKeyValue("reason", e)
          .log("cannot read the saved blocks and keyspace states; the store uses PD's");
    }
    return new Contents(clients, keyspaces);
  }

  public void write(Contents blocks) throws IOException {
    var lines = new TreeMap<String, String>();
    for (var client : blocks.clients()) {
      lines.put(CLIENT + HexFormat.of().formatHex(client.getBytes(UTF_8)), "blocked");
    }
    blocks.keyspaces().forEach((id, state) -> lines.put(KEYSPACE + id, state));
    file.write(lines);
  }
}
