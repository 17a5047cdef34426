package dev.cairn.compat.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.Modifier;
import javassist.NotFoundException;
import javassist.bytecode.AnnotationsAttribute;
import javassist.bytecode.annotation.StringMemberValue;
import picocli.CommandLine;

/// Lists the public names outside the Java API, one in each line:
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

  private final SortedSet<String> names = new TreeSet<>();

  private PublicNames() {}

  /// Writes the names of the checkout in the first argument to the file in the second.
  static void main(String[] arguments) throws IOException, NotFoundException {
    Files.write(Path.of(arguments[1]), of(Path.of(arguments[0])));
  }

  /// The names of a checkout, whose classes must be on the class path.
  static SortedSet<String> of(Path checkout) throws IOException, NotFoundException {
    var list = new PublicNames();
    list.addCommand("command cairn", Main.commandLine(Console.system()));
    list.addSettings(checkout.resolve("docs/reference/configuration.md"));
    list.addMetrics(checkout.resolve("docs/reference/metrics.md"));
    var properties = new ClassPool(true).get("dev.cairn.spring.CairnProperties");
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
    command.getCommandSpec().optionsMap().keySet().forEach(flag -> names.add(path + " " + flag));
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

  private static String prefixOf(CtClass properties) {
    var annotations =
        (AnnotationsAttribute)
            properties.getClassFile().getAttribute(AnnotationsAttribute.visibleTag);
    var annotation =
        annotations.getAnnotation(
            "org.springframework.boot.context.properties.ConfigurationProperties");
    return ((StringMemberValue) annotation.getMemberValue("prefix")).getValue();
  }

  private void addProperties(String path, CtClass properties) throws NotFoundException {
    for (var field : properties.getDeclaredFields()) {
      if (Modifier.isStatic(field.getModifiers())) {
        continue;
      }
      if (field.getType().getName().startsWith("dev.cairn.spring.")) {
        addProperties(path + "." + field.getName(), field.getType());
      } else {
        names.add(path + "." + field.getName());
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
