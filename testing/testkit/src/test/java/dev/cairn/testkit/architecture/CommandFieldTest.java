package dev.cairn.testkit.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;

import org.junit.jupiter.api.Test;

/// Checks that picocli never has to assign a `final` field. JDK 26 warns of that, and a later JDK
/// will refuse it. A mixin that has a value is not assigned.
final class CommandFieldTest {
  @Test
  void noArgumentIsFinal() {
    ArchitectureClasses.checkProduct(
        noFields()
            .that()
            .areAnnotatedWith("picocli.CommandLine$Option")
            .or()
            .areAnnotatedWith("picocli.CommandLine$Parameters")
            .or()
            .areAnnotatedWith("picocli.CommandLine$ArgGroup")
            .or()
            .areAnnotatedWith("picocli.CommandLine$Spec")
            .or()
            .areAnnotatedWith("picocli.CommandLine$ParentCommand")
            .or()
            .areAnnotatedWith("picocli.CommandLine$Unmatched")
            .should()
            .beFinal());
  }
}
