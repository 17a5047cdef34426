package dev.cairn.cli.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Reads the memory limits of this process's control group and of the groups above it, such as a
/// systemd slice, in version 2 and version 1.
public final class CgroupMemory {
  private static final Pattern MEMBERSHIP = Pattern.compile("(?:0:|[0-9]+:memory):(/.*)");

  /// A group without a limit has `max` or a number near 2^63.
  private static final Pattern LIMIT = Pattern.compile("[0-9]{1,15}");

  private CgroupMemory() {}

  /// The lowest limit in bytes, or [Long#MAX_VALUE]. `root` holds `proc` and `sys`.
  public static long limit(Path root) {
    var mount = root.resolve("sys/fs/cgroup");
    var values = new ArrayList<String>();
    for (var group : groups(root)) {
      values.addAll(lines(mount.resolve("." + group + "/memory.max")));
      values.addAll(lines(mount.resolve("memory" + group + "/memory.limit_in_bytes")));
    }
    return values.stream()
        .filter(LIMIT.asMatchPredicate())
        .mapToLong(Long::parseLong)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  private static List<String> groups(Path root) {
    var groups = new ArrayList<>(List.of("/"));
    for (var line : lines(root.resolve("proc/self/cgroup"))) {
      var membership = MEMBERSHIP.matcher(line);
      var group = membership.matches() ? membership.group(1) : "";
      while (!group.isEmpty()) {
        groups.add(group);
        group = group.substring(0, group.lastIndexOf('/'));
      }
    }
    return groups;
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException _) {
      // Which files exist depends on the system and on its version of control groups.
      return List.of();
    }
  }
}
