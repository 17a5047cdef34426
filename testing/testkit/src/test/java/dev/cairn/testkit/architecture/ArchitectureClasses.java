package dev.cairn.testkit.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;

/// The classes that the architecture rules are checked against.
final class ArchitectureClasses {
  /// The root package of the product's modules.
  static final String ROOT = "dev.cairn";

  /// The product: the main classes of all modules on the class path.
  static final JavaClasses PRODUCT =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .importPackages(ROOT);

  /// The root package of the fixtures that violate rules.
  private static final String BROKEN = "dev.cairn.testkit.architecture.broken.";

  private ArchitectureClasses() {}

  /// Fails if the product violates `rule`.
  static void checkProduct(ArchRule rule) {
    rule.check(PRODUCT);
  }

  /// The root package of one fixture.
  static String fixture(String name) {
    return BROKEN + name;
  }

  /// The violations of `rule` in a fixture.
  static List<String> violations(ArchRule rule, String name) {
    var classes = new ClassFileImporter().importPackages(fixture(name));
    assertThat(classes).as("classes in " + fixture(name)).isNotEmpty();
    return rule.evaluate(classes).getFailureReport().getDetails();
  }
}
