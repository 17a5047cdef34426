package dev.cairn.testkit.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import java.lang.ref.SoftReference;
import java.util.List;
import java.util.function.Function;

/// The classes that the architecture rules are checked against.
final class ArchitectureClasses {
  /// The root package of the product's modules.
  static final String ROOT = "dev.cairn";

  /// The root package of the fixtures that violate rules.
  private static final String BROKEN = "dev.cairn.testkit.architecture.broken.";

  /// Soft, because the JVM goes on to run other tests.
  private static SoftReference<JavaClasses> imported = new SoftReference<>(null);

  private ArchitectureClasses() {}

  /// The main classes of all modules. They are read from the modules' directories, because the
  /// class path lacks some modules, and may have test classes and the shaded client.
  static synchronized JavaClasses product() {
    var classes = imported.get();
    if (classes == null) {
      var directories = MavenModule.withMainCode().stream().map(MavenModule::classes).toList();
      assertThat(directories)
          .as("the compiled modules; a dependency in testkit's pom builds a module first")
          .allSatisfy(directory -> assertThat(directory).isDirectory());
      classes = importAlone(importer -> importer.importPaths(directories));
      imported = new SoftReference<>(classes);
    }
    return classes;
  }

  /// Does not read the libraries that the classes use, since the rules need only their names.
  private static JavaClasses importAlone(Function<ClassFileImporter, JavaClasses> importing) {
    return ArchConfiguration.withThreadLocalScope(configuration -> {
      configuration.setResolveMissingDependenciesFromClassPath(false);
      return importing.apply(new ClassFileImporter());
    });
  }

  /// Fails if the product violates `rule`.
  static void checkProduct(ArchRule rule) {
    rule.check(product());
  }

  /// The root package of one fixture.
  static String fixture(String name) {
    return BROKEN + name;
  }

  /// The classes of one fixture.
  static JavaClasses importFixture(String name) {
    var classes = importAlone(importer -> importer.importPackages(fixture(name)));
    assertThat(classes).as("classes in " + fixture(name)).isNotEmpty();
    return classes;
  }

  /// The violations of `rule` in a fixture.
  static List<String> violations(ArchRule rule, String name) {
    return rule.evaluate(importFixture(name)).getFailureReport().getDetails();
  }
}
