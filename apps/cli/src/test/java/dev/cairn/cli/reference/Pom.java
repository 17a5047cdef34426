package dev.cairn.cli.reference;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/// The POM of an artifact in a local Maven repository.
record Pom(Path repository, String group, String artifact, String version) {
  record Licence(String name, String url) {}

  /// The POM of a jar whose path is `REPOSITORY/GROUP/ARTIFACT/VERSION/FILE`.
  static Pom of(Path repository, Path jar) {
    var version = repository.relativize(jar).getParent();
    var artifact = version.getParent();
    return new Pom(
        repository,
        artifact.getParent().toString().replace('/', '.'),
        artifact.getFileName().toString(),
        version.getFileName().toString());
  }

  /// The licences that this POM declares or inherits.
  List<Licence> licences() {
    var project = parse();
    var declared =
        children(project, "licenses")
            .flatMap(list -> children(list, "license"))
            .map(licence -> new Licence(text(licence, "name"), text(licence, "url")))
            .toList();
    if (!declared.isEmpty()) {
      return declared;
    }
    return children(project, "parent")
        .map(this::resolve)
        .flatMap(parent -> parent.licences().stream())
        .toList();
  }

  private Pom resolve(Node reference) {
    return new Pom(
        repository,
        text(reference, "groupId"),
        text(reference, "artifactId"),
        text(reference, "version"));
  }

  private Node parse() {
    var file =
        repository.resolve(
            group.replace('.', '/'), artifact, version, artifact + "-" + version + ".pom");
    try {
      var parser = DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder();
      return parser.parse(file.toFile()).getDocumentElement();
    } catch (IOException | ParserConfigurationException | SAXException e) {
      throw new AssertionError("cannot read " + file, e);
    }
  }

  private static Stream<Node> children(Node parent, String name) {
    var nodes = parent.getChildNodes();
    return IntStream.range(0, nodes.getLength())
        .mapToObj(nodes::item)
        .filter(node -> node.getNodeName().equals(name));
  }

  private static String text(Node parent, String name) {
    return children(parent, name).map(node -> node.getTextContent().strip()).findFirst().orElse("");
  }
}
