package dev.cairn.runner.lint;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.util.JavacTask;
import com.sun.source.util.Trees;
import dev.cairn.runner.module.BuiltModule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/// Lints compiled modules. Error Prone comes from this JVM's class path, so all modules share its
/// loaded and compiled code. The JVM needs the options in `build/javac-access.options`.
public final class Lint {
  private static final List<String> JAVAC_OPTIONS =
      List.of(
          "-proc:none",
          "-Xlint:all,-processing,-serial,-exports,-requires-automatic,-path",
          "-Xdoclint:all,-missing",
          "-XDcompilePolicy=simple",
          "--should-stop=ifError=FLOW");

  /// Tests need no nullness annotations.
  private static final String TEST_CHECKS = "-Xep:NullAway:OFF -Xep:RequireExplicitNullMarking:OFF";

  private final String checks;

  /// Uses the Error Prone options of this checkout.
  public Lint(Path checkout) throws IOException {
    checks =
        Files.readString(checkout.resolve("build/errorprone.options"))
            .replaceAll("(?m)^#.*|\\R", " ");
  }

  /// The errors and warnings in the module's main code, and optionally its tests.
  public List<String> findings(BuiltModule module, boolean withTests) throws IOException {
    var findings = new ArrayList<>(check(module, "main", module.setting("release"), ""));
    if (withTests) {
      findings.addAll(check(module, "test", module.setting("test-release"), TEST_CHECKS));
    }
    return findings;
  }

  private List<String> check(BuiltModule module, String set, String release, String moreChecks)
      throws IOException {
    var sources = module.sources(set);
    if (sources.isEmpty()) {
      return List.of();
    }
    var options = new ArrayList<>(JAVAC_OPTIONS);
    options.addAll(List.of("--release", release));
    options.add(
        String.join(
                " ",
                "-Xplugin:ErrorProne",
                checks,
                module.setting("errorprone-options"),
                moreChecks)
            .replaceAll(" +", " ")
            .strip());
    var javac = Objects.requireNonNull(ToolProvider.getSystemJavaCompiler(), "lint needs a JDK");
    var findings = new ArrayList<String>();
    var diagnostics = new DiagnosticCollector<JavaFileObject>();
    try (var files = javac.getStandardFileManager(diagnostics, Locale.ROOT, UTF_8)) {
      files.setLocationFromPaths(StandardLocation.CLASS_PATH, module.testClassPath());
      files.setLocationFromPaths(StandardLocation.SOURCE_PATH, List.of());
      files.setLocationFromPaths(StandardLocation.ANNOTATION_PROCESSOR_PATH, List.of());
      var units = files.getJavaFileObjectsFromPaths(sources);
      var task = (JavacTask) javac.getTask(null, files, diagnostics, options, null, units);
      for (var file : task.parse()) {
        findings.addAll(SourceRules.check(file, Trees.instance(task).getSourcePositions()));
      }
      var _ = task.analyze();
    }
    diagnostics.getDiagnostics().stream()
        .filter(diagnostic -> diagnostic.getKind() != Diagnostic.Kind.NOTE)
        .forEach(diagnostic -> findings.add(diagnostic.toString()));
    return findings;
  }
}
