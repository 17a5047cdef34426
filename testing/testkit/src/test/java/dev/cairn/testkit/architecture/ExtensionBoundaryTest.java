package dev.cairn.testkit.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;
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

  private static final Exemptions USERS_OF_PD_FEATURES =
      Exemptions.of(
          "pd.PdExtensions",
          // It shows the state of the features.
          "dashboard",
          // They run the logic of a feature outside a PD member.
          "sim.node",
          "cli.function.DeployFunctionCommand");

  private static final Exemptions USERS_OF_ANOTHER_FEATURE =
      Exemptions.of(
          // It copies the functions and the quotas.
          "pd.feature.definitions.DefinitionStore",
          // They keep the breaks that the log backup has not passed.
          "pd.feature.history.HistoryExtension",
          "pd.feature.history.HistoryTicker");

  private static boolean usesPdFeature(JavaClass user) {
    return user.getDirectDependenciesFromSelf().stream()
        .map(used -> used.getTargetClass().getPackageName())
        .anyMatch(name ->
            name.startsWith("dev.cairn.pd.feature.") && !name.equals(user.getPackageName()));
  }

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
  void theRestOfPdUsesNoFeature() {
    ArchitectureClasses.checkProduct(
        noClasses()
            .that(USERS_OF_PD_FEATURES.othersUnder(ArchitectureClasses.ROOT))
            .and()
            .resideOutsideOfPackage("dev.cairn.pd.feature..")
            .should()
            .dependOnClassesThat(resideInAPackage("dev.cairn.pd.feature..")));
  }

  @Test
  void everyListedClassUsesAFeatureOfPd() {
    for (var listed : List.of(USERS_OF_PD_FEATURES, USERS_OF_ANOTHER_FEATURE)) {
      listed.assertNoneIsStale(
          ArchitectureClasses.ROOT,
          ArchitectureClasses.product(),
          ExtensionBoundaryTest::usesPdFeature);
    }
  }

  @Test
  void noFeatureUsesAnother() {
    ArchitectureClasses.checkProduct(
        slices()
            .matching("dev.cairn.(*).feature.(*)..")
            .should()
            .notDependOnEachOther()
            .ignoreDependency(
                not(USERS_OF_ANOTHER_FEATURE.othersUnder(ArchitectureClasses.ROOT)),
                resideInAPackage("dev.cairn.pd.feature..")));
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
