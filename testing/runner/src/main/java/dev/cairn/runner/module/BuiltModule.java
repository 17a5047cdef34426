package dev.cairn.runner.module;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A module that Maven has compiled.
///
/// @param dependencies the jars that its tests need
/// @param properties the entries of `build/test.properties`, with this module's values
public record BuiltModule(Path directory, List<Path> dependencies, Map<String, String> properties) {
  private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");
  private static final Pattern TEST_CLASS_FILE =
      Pattern.compile("[^$]*(Test|IT|Simulation)\\.class");

  /// The modules of the last build in `checkout`, in the order of its POM.
  public static List<BuiltModule> readAll(Path checkout) throws IOException {
    var modules = new ArrayList<BuiltModule>();
    var names = MODULE.matcher(Files.readString(checkout.resolve("pom.xml")));
    while (names.find()) {
      var directory = checkout.resolve(names.group(1));
      if (Files.exists(directory.resolve("target/test.properties"))) {
        modules.add(read(directory));
      }
    }
    return modules;
  }

  private static BuiltModule read(Path directory) throws IOException {
    var file = new Properties();
    try (var text = Files.newBufferedReader(directory.resolve("target/test.properties"))) {
      file.load(text);
    }
    var properties = new TreeMap<String, String>();
    file.forEach((key, value) -> properties.put(key.toString(), value.toString().strip()));
    var jars = Files.readString(directory.resolve("target/test-classpath.txt")).strip();
    var dependencies =
        Stream.of(jars.split(File.pathSeparator, -1)).filter(jar -> !jar.isEmpty()).map(Path::of);
    return new BuiltModule(directory, dependencies.toList(), properties);
  }

  /// The name of its directory.
  public String name() {
    return String.valueOf(directory.getFileName());
  }

  /// The value of the entry `runner.NAME`.
  public String setting(String name) {
    return Objects.requireNonNull(
        properties.get("runner." + name), () -> "test.properties lacks runner." + name);
  }

  /// The words of [#setting].
  public List<String> options(String name) {
    return Stream.of(setting(name).split("\\s+", -1)).filter(word -> !word.isEmpty()).toList();
  }

  /// The class path of its tests.
  public List<Path> testClassPath() {
    var own = Stream.of("target/test-classes", "target/classes").map(directory::resolve);
    return Stream.concat(own.filter(Files::exists), dependencies.stream()).toList();
  }

  /// The sorted names of the classes that end in `Test`, `IT` or `Simulation`.
  public List<String> testClasses() throws IOException {
    var root = directory.resolve("target/test-classes");
    return files(root).stream()
        .map(file -> root.relativize(file).toString())
        .filter(TEST_CLASS_FILE.asMatchPredicate())
        .map(name -> name.replaceFirst("\\.class$", "").replace(File.separatorChar, '.'))
        .toList();
  }

  /// The Java files under `src/SET/java`, where the set is `main` or `test`.
  public List<Path> sources(String set) throws IOException {
    return files(directory.resolve("src", set, "java")).stream()
        .filter(file -> file.toString().endsWith(".java"))
        .toList();
  }

  private static List<Path> files(Path root) throws IOException {
    if (!Files.isDirectory(root)) {
      return List.of();
    }
    try (var files = Files.walk(root)) {
      return files.sorted().toList();
    }
  }
}
