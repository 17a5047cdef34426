package dev.cairn.benchmarks.harness;

import static dev.cairn.benchmarks.harness.Commands.command;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Properties;

/// Fetches another system with its own dependencies, which the build does not download. RheaKV, for
/// example, needs other versions of RocksDB, Netty and protobuf than Cairn.
public final class Libraries {
  @SuppressWarnings("InlineFormatString") // too long to inline
  private static final String POM =
      """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>dev.cairn</groupId><artifactId>libraries</artifactId><version>0</version>
        <dependencies>%s</dependencies>
      </project>
      """;

  private static final String DEPENDENCY =
      "<dependency><groupId>$1</groupId><artifactId>$2</artifactId><version>$3</version></dependency>";
  private static final String GOAL =
      "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath";

  private Libraries() {}

  /// The class path of this module's classes and of a system in `benchmarks.properties`.
  public static String classPath(String system) throws IOException {
    var classes = Commands.HOME.resolve("testing/benchmarks/target/quick/classes");
    var build = new Properties();
    try (var reader = Files.newBufferedReader(classes.resolve("benchmarks.properties"))) {
      build.load(reader);
    }
    var dependencies = build.getProperty(system).replaceAll("(\\S+):(\\S+):(\\S+)", DEPENDENCY);
    try (var workspace = new Workspace()) {
      Files.writeString(workspace.directory().resolve("pom.xml"), POM.formatted(dependencies));
      var maven = command(build.getProperty("maven"), "-B -q -Dmdep.outputFile=jars " + GOAL);
      maven.addAll(0, List.of("env", "JAVA_HOME=" + System.getProperty("java.home")));
      workspace.run(maven);
      return classes + ":" + Files.readString(workspace.directory().resolve("jars")).strip();
    }
  }
}
