package dev.cairn.it.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.cairn.client.ApiVersion;
import dev.cairn.embedded.CairnCluster;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.it.cluster.RealCluster;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compiles every Java block of the manual and of the previous release's manual, and runs it.
@CairnCluster(apiVersion = ApiVersion.V2, ttl = true)
final class ManualSnippetsIT {
  /// The snippets that are only compiled, by a part of their text.
  private static final Map<String, String> NOT_RUN =
      Map.of(
          "@Transactional", "needs a Spring application: SpringBootIT",
          "import org.tikv.", "runs in a JVM of its own: ManualExamplesIT");

  /// The starts of two lines of a snippet that a program would not run one after the other.
  private static final List<List<String>> ALTERNATIVES =
      List.of(
          List.of("step.saveResult(", "step.transact("),
          List.of("barrier.confirm(", "barrier.cancel("));

  /// One class of each library that a snippet, or a signature of the client, may use.
  private static final List<String> LIBRARIES =
      List.of(
          "dev.cairn.client.CairnClient",
          "dev.cairn.base.error.CairnException",
          "com.google.protobuf.ByteString",
          "dev.cairn.embedded.EmbeddedCluster",
          "dev.cairn.spring.CurrentTransaction",
          "org.junit.jupiter.api.Test",
          "org.springframework.transaction.annotation.Transactional",
          "org.tikv.common.TiSession");

  @TempDir private Path directory;

  @Test
  void everySnippetCompilesAndRuns(EmbeddedCluster cluster) throws Exception {
    var manuals = List.of(Manual.current(), Manual.previous());
    var places = new LinkedHashMap<String, String>();
    Manual.union(manuals, Manual::snippets)
        .forEach((code, place) -> variants(code).forEach(variant -> places.put(variant, place)));
    var snippets = new ArrayList<Snippet>();
    places.keySet().forEach(code -> snippets.add(new Snippet("snippet" + snippets.size(), code)));
    compile(snippets, places, cluster);

    var softly = new SoftAssertions();
    var classes = new URL[] {directory.toUri().toURL()};
    try (var loader = new URLClassLoader(classes, getClass().getClassLoader())) {
      for (var snippet : snippets.stream().filter(each -> isRun(each.code())).toList()) {
        softly
            .assertThatCode(() ->
                assertTimeoutPreemptively(RealCluster.DEADLINE, () -> snippet.run(loader, cluster)))
            .as("%s:%n%s", places.get(snippet.code()), snippet.code())
            .doesNotThrowAnyException();
        cluster.repair();
      }
    }
    softly.assertAll();
    for (var manual : manuals) {
      assertThat(manual.snippets()).as(manual.name()).isNotEmpty();
      manual.report("Java snippets", manual.snippets(), code -> isRun(code) ? "run" : "compiled");
    }
  }

  /// The snippet, or one for each of its [#ALTERNATIVES].
  private static List<String> variants(String code) {
    for (var lines : ALTERNATIVES) {
      var variants =
          lines.stream()
              .map(start -> code.replaceAll("(?m)^" + Pattern.quote(start) + ".*\n", ""))
              .toList();
      if (!variants.contains(code)) {
        return variants;
      }
    }
    return List.of(code);
  }

  private static boolean isRun(String code) {
    return NOT_RUN.keySet().stream().noneMatch(code::contains);
  }

  private void compile(List<Snippet> snippets, Map<String, String> places, EmbeddedCluster cluster)
      throws Exception {
    var arguments = new ArrayList<>(List.of("-proc:none", "-nowarn", "--release", "17"));
    arguments.addAll(List.of("-cp", classPath(), "-d", directory.toString()));
    for (var snippet : snippets) {
      arguments.add(snippet.write(directory, cluster.pdAddresses()).toString());
    }
    var output = new ByteArrayOutputStream();
    int code =
        ToolProvider.getSystemJavaCompiler()
            .run(null, output, output, arguments.toArray(String[]::new));
    var errors = output.toString(StandardCharsets.UTF_8);
    for (var snippet : snippets) {
      var folder = directory.resolve(snippet.packageName()) + File.separator;
      errors = errors.replace(folder, places.get(snippet.code()) + ", ");
    }
    assertThat(code).as(errors).isZero();
  }

  private static String classPath() throws Exception {
    var entries = new ArrayList<String>();
    for (var name : LIBRARIES) {
      var type = Class.forName(name, false, ManualSnippetsIT.class.getClassLoader());
      entries.add(
          Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
    }
    return String.join(File.pathSeparator, entries);
  }
}
