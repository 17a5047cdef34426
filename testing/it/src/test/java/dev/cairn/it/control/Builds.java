package dev.cairn.it.control;

import dev.cairn.cli.Main;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.upgrade.ReleasedBuild;
import dev.cairn.net.warmup.WarmUp;
import java.io.File;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The command lines that run a build of Cairn, for launchers that the tests do not start
/// themselves.
final class Builds {
  static final String STORE_CONFIG =
      """
      memory-usage-limit = "1GiB"
      storage = { api-version = 2, enable-ttl = true, reserve-space = "0B" }
      """;

  /// PD learns of changes sooner, and a busy machine does not look like a slow disk.
  static final String SHORT_TEST_STORE_CONFIG =
      STORE_CONFIG
          + """
          raftstore.pd-store-heartbeat-tick-interval = "1s"
          disk = { slow-threshold = "30s", hang-threshold = "2m" }
          """;

  static final String HTTP_CONFIG = "keyspace = 'DEFAULT'\ntimeout = '2m'\n";

  private Builds() {}

  /// `cairn` of the previous release.
  static List<String> released() {
    return withControlLibraries(ReleasedBuild.PREVIOUS);
  }

  /// `cairn` of release 0.3, whose operator stored no records.
  static List<String> firstOperator() {
    return withControlLibraries(ReleasedBuild.RELEASE_0_3);
  }

  private static List<String> withControlLibraries(ReleasedBuild release) {
    var servers = release.classPath();
    return cairn(servers + File.pathSeparator + servers.replace("*", "control/*"));
  }

  /// `cairn` of this build.
  static List<String> current() {
    return cairn(CairnProcess.classPath());
  }

  /// The same, with the warm-up that the launcher turns on. On a busy machine, the first request to
  /// a cold store can block its event loop for over a second, and the client then gives it up.
  static List<String> currentWithWarmUp() {
    var line = new ArrayList<>(current());
    line.add(line.indexOf("-cp"), "-D" + WarmUp.PROPERTY + "=5000");
    return line;
  }

  /// A class of the tests, with this build on its class path.
  static List<String> testProgram(Class<?> main) {
    var line = new ArrayList<>(current());
    var location = main.getProtectionDomain().getCodeSource().getLocation();
    var classes = new File(URI.create(location.toString()));
    int classPath = line.indexOf("-cp") + 1;
    line.set(classPath, line.get(classPath) + File.pathSeparator + classes);
    line.set(line.indexOf(Main.class.getName()), main.getName());
    return line;
  }

  /// The command line of a [CairnProcess], which includes its AOT cache.
  private static List<String> cairn(String classPath) {
    var process = new CairnProcess("cairn", Path.of("unused.log"), List.of());
    process.useClassPath(classPath);
    return process.commandLine();
  }
}
