package dev.cairn.testkit.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/// Checks that every package has a `package-info` with `@NullMarked`.
final class NullMarkedTest {
  private static ArchRule rule(String root) {
    return classes()
        .that()
        .resideInAPackage(root + "..")
        .should(
            new ArchCondition<>("be in a package with a package-info with @NullMarked") {
              @Override
              public void check(JavaClass member, ConditionEvents events) {
                if (!member.getPackage().isAnnotatedWith(NullMarked.class)) {
                  events.add(
                      SimpleConditionEvent.violated(
                          member, member.getPackageName() + " of " + member.getName()));
                }
              }
            });
  }

  @Test
  void everyPackageIsMarked() {
    ArchitectureClasses.checkProduct(rule(ArchitectureClasses.ROOT));
  }

  @Test
  void anUnmarkedPackageIsReported() {
    assertThat(
            ArchitectureClasses.violations(
                rule(ArchitectureClasses.fixture("nullness")), "nullness"))
        .anyMatch(violation -> violation.contains("nullness.store.Unmarked"));
  }
}
