package dev.cairn.testkit.architecture;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import org.junit.jupiter.api.Test;

/// Checks that there are no package cycles. Maven already rules out cycles between modules.
final class PackageCycleTest {
  private static ArchRule rule(String root) {
    return slices().assignedFrom(new Packages(root)).should().beFreeOfCycles();
  }

  private record Packages(String root) implements SliceAssignment {
    @Override
    public SliceIdentifier getIdentifierOf(JavaClass javaClass) {
      String name = javaClass.getPackageName();
      return name.startsWith(root + ".") ? SliceIdentifier.of(name) : SliceIdentifier.ignore();
    }

    @Override
    public String getDescription() {
      return "packages of " + root;
    }
  }

  @Test
  void thereAreNoPackageCycles() {
    ArchitectureClasses.checkProduct(rule(ArchitectureClasses.ROOT));
  }

  @Test
  void aCycleOfThreePackagesIsReported() {
    assertThat(
            ArchitectureClasses.violations(rule(ArchitectureClasses.fixture("cycles")), "cycles"))
        .anyMatch(violation -> violation.contains("Cycle detected"));
  }
}
