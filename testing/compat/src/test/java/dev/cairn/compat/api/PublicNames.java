package dev.cairn.compat.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import java.io.IOException;
import java.lang.classfile.AnnotationValue;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import picocli.CommandLine;

/// Lists the names that the manual shows, except those of Java, one in each line:
///
/// ```
/// command cairn raw get [FLAG]
/// setting (Store | PD) KEY
/// metric NAME TYPE [LABEL]
/// spring PROPERTY
/// resource KIND.GROUP/VERSION FIELD TYPE
/// maven ARTIFACT
/// ```
///
/// Settings and metrics come from the reference pages, which other tests compare with the code.
final class PublicNames {
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");
  private static final Pattern ARTIFACT =
      Pattern.compile("(?s)<groupId>([^<]+)<.*?</parent>\\s*<artifactId>([^<]+)<");
  private static final List<String> LIBRARIES =
      List.of(
          "clients/client",
          "clients/client-shaded",
          "servers/embedded",
          "clients/spring-boot-starter");

  /// Hidden in the help, but passed by tools that start TiKV.
  private static final List<String> TIKV_FLAGS = List.of("--metrics-addr");

  private final SortedSet<String> names = new TreeSet<>();

  private PublicNames() {}

  /// Writes the names of the checkout in the first argument to the file in the second.
  static void main(String[] arguments) throws IOException, ClassNotFoundException {
    Files.write(Path.of(arguments[1]), of(Path.of(arguments[0])));
  }

  /// The names of a checkout, whose classes must be on the class path.
  static SortedSet<String> of(Path checkout) throws IOException, ClassNotFoundException {
    var list = new PublicNames();
    list.addCommand("command cairn", Main.commandLine(Console.system()));
    list.addSettings(checkout.resolve("docs/reference/configuration.md"));
    list.addMetrics(checkout.resolve("docs/reference/metrics.md"));
    var properties = Class.forName("dev.cairn.spring.CairnProperties");
    list.addProperties("spring " + prefixOf(properties), properties);
    list.addResource(checkout.resolve("deploy/operator/crd.yaml"));
    for (var library : LIBRARIES) {
      var pom = Files.readString(checkout.resolve(library, "pom.xml"));
      var found = ARTIFACT.matcher(pom).results().findFirst().orElseThrow();
      list.names.add("maven " + found.group(1) + ":" + found.group(2));
    }
    return list.names;
  }

  private void addCommand(String path, CommandLine command) {
    names.add(path);
    for (var option : command.getCommandSpec().options()) {
      if (!option.hidden() || TIKV_FLAGS.contains(option.longestName())) {
        List.of(option.names()).forEach(flag -> names.add(path + " " + flag));
      }
    }
    command.getSubcommands().forEach((name, sub) -> addCommand(path + " " + name, sub));
  }

  private void addSettings(Path page) throws IOException {
    var section = "";
    for (var line : Files.readAllLines(page)) {
      if (line.startsWith("## ")) {
        section = line.substring("## ".length());
      } else if (line.startsWith("| `") && List.of("Store", "PD").contains(section)) {
        for (var key : code(cells(line).getFirst())) {
          names.add("setting " + section + " " + key);
        }
      }
    }
  }

  private void addMetrics(Path page) throws IOException {
    for (var line : Files.readAllLines(page)) {
      if (line.startsWith("| `")) {
        var cells = cells(line);
        var metric = "metric " + code(cells.getFirst()).getFirst() + " " + cells.get(1);
        names.add(metric);
        code(cells.get(2)).forEach(label -> names.add(metric + " " + label));
      }
    }
  }

  private static List<String> cells(String row) {
    return List.of(row.substring("| ".length()).split(" \\| ", -1));
  }

  private static List<String> code(String markdown) {
    return CODE.matcher(markdown).results().map(found -> found.group(1)).toList();
  }

  /// Reads the class file, because Spring's annotation is not on the class path.
  private static String prefixOf(Class<?> properties) throws IOException {
    try (var in = properties.getResourceAsStream(properties.getSimpleName() + ".class")) {
      return ClassFile.of()
          .parse(in.readAllBytes())
          .findAttribute(Attributes.runtimeVisibleAnnotations())
          .orElseThrow()
          .annotations()
          .stream()
          .flatMap(annotation -> annotation.elements().stream())
          .filter(element -> element.name().equalsString("prefix"))
          .map(element -> ((AnnotationValue.OfString) element.value()).stringValue())
          .findFirst()
          .orElseThrow();
    }
  }

  private void addProperties(String path, Class<?> properties) {
    for (var component : properties.getRecordComponents()) {
      if (component.getType().isRecord()) {
        addProperties(path + "." + component.getName(), component.getType());
      } else {
        names.add(path + "." + component.getName());
      }
    }
  }

  private void addResource(Path definition) throws IOException {
    var spec = new YAMLMapper().readTree(definition.toFile()).get("spec");
    var kind = spec.at("/names/kind").asText() + "." + spec.get("group").asText();
    for (var version : spec.get("versions")) {
      addFields(
          "resource " + kind + "/" + version.get("name").asText() + " ",
          version.at("/schema/openAPIV3Schema"));
    }
  }

  private void addFields(String path, JsonNode schema) {
    for (var field : schema.path("properties").properties()) {
      var name = path + "." + field.getKey();
      names.add(name + " " + field.getValue().path("type").asText());
      addFields(name, field.getValue());
      addFields(name + "[]", field.getValue().path("items"));
    }
  }
}
