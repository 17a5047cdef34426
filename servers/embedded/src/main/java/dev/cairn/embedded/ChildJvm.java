package dev.cairn.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/// Chooses the JDK and the class path of a [ChildCluster].
final class ChildJvm {
  private static final int JAVA_MIN = 25;
  private static final Pattern VERSION = Pattern.compile("JAVA_VERSION=\"(\\d{1,3})");

  /// Stands for the local Maven repository in the list that this module's POM writes.
  private static final String REPOSITORY = "REPOSITORY";

  private ChildJvm() {}

  /// The servers need Java 25, and the client's classes in their unshaded form.
  static boolean isNeeded() {
    return Runtime.version().feature() < JAVA_MIN
        || ChildJvm.class.getResource("/dev/cairn/shaded/io/grpc/Status.class") != null;
  }

  static ProcessBuilder builder() throws IOException {
    var builder =
        new ProcessBuilder(
            javaHome().resolve("bin/java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-XX:TieredStopAtLevel=1",
            "-XX:+DisplayVMOutputToStderr",
            "-Xlog:disable",
            "-Dslf4j.internal.verbosity=ERROR",
            "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"),
            "-cp",
            classPath(),
            ChildMain.class.getName());
    // An agent would open its port twice, or write among the replies.
    builder
        .environment()
        .keySet()
        .removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
    return builder;
  }

  private static Path javaHome() throws IOException {
    var current = Path.of(System.getProperty("java.home"));
    var candidates = new ArrayList<Path>();
    candidates.add(current);
    for (var variable : List.of("JDK25_HOME", "JAVA_HOME")) {
      Optional.ofNullable(System.getenv(variable)).map(Path::of).ifPresent(candidates::add);
    }
    for (var directory :
        List.of(
            current.resolve(".."),
            Path.of("/usr/lib/jvm"),
            Path.of("/Library/Java/JavaVirtualMachines"))) {
      if (Files.isDirectory(directory) && Files.isReadable(directory)) {
        try (var homes = Files.list(directory)) {
          homes
              .sorted()
              .forEach(home -> candidates.addAll(List.of(home, home.resolve("Contents/Home"))));
        }
      }
    }
    for (var home : candidates) {
      var release = home.resolve("release");
      var version =
          VERSION.matcher(
              Files.isRegularFile(release) && Files.isReadable(release)
                  ? Files.readString(release)
                  : "");
      if (version.find() && Integer.parseInt(version.group(1)) >= JAVA_MIN) {
        return home;
      }
    }
    throw new IllegalStateException(
        "the servers need a JDK 25 or newer, and none was found; install one, and set JDK25_HOME");
  }

  /// An application may have changed the versions of the servers' libraries, as Spring Boot does.
  /// So they come from the Maven repository that holds this module, if it has them all.
  private static String classPath() throws IOException {
    var inherited =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> !entry.contains("cairn-client-shaded"))
            .toList();
    var group = ownLocation().resolve("../../..").normalize();
    var libraries = libraries(group.resolve("../..").normalize());
    if (!libraries.stream().map(Path::of).allMatch(Files::exists)) {
      LoggerFactory.getLogger(ChildJvm.class)
          .warn(
              "the servers use the application's library versions, because their own are not in the local Maven repository; if they fail to start, run ./cairn install on this machine");
      return String.join(File.pathSeparator, inherited);
    }
    var entries = new ArrayList<>(libraries);
    for (var entry : inherited) {
      if (Files.exists(Path.of(entry)) && Path.of(entry).toRealPath().startsWith(group)) {
        entries.add(entry);
      }
    }
    return String.join(File.pathSeparator, entries);
  }

  private static List<String> libraries(Path repository) throws IOException {
    try (var list = Objects.requireNonNull(ChildJvm.class.getResourceAsStream("libraries.txt"))) {
      return Stream.of(new String(list.readAllBytes(), UTF_8).strip().split(",", -1))
          .map(entry -> entry.replace(REPOSITORY, repository.toString()))
          .toList();
    }
  }

  private static Path ownLocation() throws IOException {
    try {
      return Path.of(ChildJvm.class.getProtectionDomain().getCodeSource().getLocation().toURI())
          .toRealPath();
    } catch (URISyntaxException e) {
      throw new IOException(e);
    }
  }
}
