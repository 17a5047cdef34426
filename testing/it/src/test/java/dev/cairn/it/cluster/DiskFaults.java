package dev.cairn.it.cluster;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Injects disk faults below the JVM, with deploy/drill/stall.c. Needs `cc`.
public final class DiskFaults {
  private DiskFaults() {}

  /// Compiles the library into `home`, and preloads it into the stores from their next start on.
  static void install(Path home, List<Member> stores) {
    var library = compile(home);
    // The prefix also matches the store's log file.
    for (var store : stores) {
      store
          .process()
          .addEnvironment(
              Map.of(
                  "LD_PRELOAD",
                  library,
                  "STALL_FLAG",
                  flag(store).toString(),
                  "STALL_DIR",
                  store.dataDir().toString()));
    }
  }

  /// Compiles the library into `home`, and returns its path.
  public static String compile(Path home) {
    String library = home.resolve("stall.so").toString();
    var source = "../../deploy/drill/stall.c";
    Command.run(List.of("cc", "-shared", "-fPIC", "-O2", "-o", library, source, "-ldl"), "")
        .assertSuccess();
    return library;
  }

  /// The file whose content selects the store's fault, such as `all` for a hang. Deleting it ends
  /// the fault.
  public static Path flag(Member store) {
    return store.dataDir().resolveSibling("stall-" + store.name());
  }

  /// Waits until the store's disk check answers with this HTTP status.
  public static void awaitDiskCheck(Member store, int status) {
    RealCluster.awaiting(store.name() + " reports " + status)
        .until(() -> store.status("/ready/disk-latency") == status);
  }
}
