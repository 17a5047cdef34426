package dev.cairn.it.control;

import dev.cairn.base.format.FormatLevel;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.upgrade.ReleasedBuild;
import java.nio.file.Path;
import java.util.List;

/// The two builds between which the tests upgrade.
final class Builds {
  private static final ReleasedBuild RELEASED = new ReleasedBuild("850bf2a7", FormatLevel.LEVEL_2);
  static final String STORE_CONFIG =
      """
      memory-usage-limit = "1GiB"
      storage = { api-version = 2, enable-ttl = true, reserve-space = "0B" }
      """;

  private Builds() {}

  static String released() {
    return RELEASED.classPath();
  }

  static String current() {
    return CairnProcess.classPath();
  }

  static List<String> java(String classPath, Class<?> main) {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx256m",
        "-XX:MaxDirectMemorySize=128m",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-XX:-UsePerfData",
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        "-cp",
        classPath,
        main.getName());
  }
}
