package dev.cairn.testkit.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that a store and PD know their features only through `StoreExtension` and `PdExtension`.
final class ExtensionBoundaryTest {
  private static final Exemptions USERS_OF_FEATURES =
      Exemptions.of(
          "server.feature",
          // The list of the extensions, and the list of all tables of settings.
          "server.StoreExtensions",
          "server.config.StoreServerConfig");

  private static DescribedPredicate<JavaClass> features(String root) {
    return resideInAnyPackage(
        Stream.of("server.feature", "backup", "cdc", "coprocessor", "functions")
            .map(name -> root + "." + name + "..")
            .toArray(String[]::new));
  }

  private static ArchRule rule(String root) {
    return noClasses()
        .that(resideInAPackage(root + ".server..").and(USERS_OF_FEATURES.othersUnder(root)))
        .should()
        .dependOnClassesThat(features(root));
  }

  @Test
  void theRestOfTheStoreUsesNoFeature() {
    ArchitectureClasses.checkProduct(rule(ArchitectureClasses.ROOT));
  }

  @Test
  void onlyTheListOfPdsExtensionsUsesItsFeatures() {
    ArchitectureClasses.checkProduct(
        noClasses()
            .that(
                Exemptions.of("pd.feature", "pd.PdExtensions")
                    .othersUnder(ArchitectureClasses.ROOT))
            .should()
            .dependOnClassesThat(resideInAPackage("dev.cairn.pd.feature..")));
  }

  @Test
  void noFeatureUsesAnother() {
    ArchitectureClasses.checkProduct(
        slices().matching("dev.cairn.(*).feature.(*)..").should().notDependOnEachOther());
  }

  @Test
  void everyListedClassUsesAFeature() {
    var features = features(ArchitectureClasses.ROOT);
    USERS_OF_FEATURES.assertNoneIsStale(
        ArchitectureClasses.ROOT,
        ArchitectureClasses.product(),
        user ->
            user.getDirectDependenciesFromSelf().stream()
                .anyMatch(used -> features.test(used.getTargetClass())));
  }

  @Test
  void aRawHandlerThatUsesAFeatureIsReported() {
    assertThat(
            ArchitectureClasses.violations(
                rule(ArchitectureClasses.fixture("features")), "features"))
        .anyMatch(violation -> violation.contains("server.raw.UsesFeature"));
  }
}
