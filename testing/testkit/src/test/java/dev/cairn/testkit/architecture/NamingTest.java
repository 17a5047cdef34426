package dev.cairn.testkit.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import org.junit.jupiter.api.Test;

/// Checks that the packages of `base` use no other package of `base` except `bytes` and `error`,
/// and that no package or class has a catch-all name such as `util` or `Helper`.
final class NamingTest {
  private static final String[] CATCH_ALL_PACKAGES = {
    "..util..", "..common..", "..misc..", "..helper..", "..impl.."
  };
  private static final String CATCH_ALL_CLASSES = ".*(Helper|Utils|Util)";

  private static ArchRule rule(String root) {
    String base = root + ".base";
    return CompositeArchRule.of(
            classes()
                .that()
                .resideInAPackage(base + "..")
                .should(
                    new ArchCondition<>("use only their own package, bytes and error from base") {
                      @Override
                      public void check(JavaClass user, ConditionEvents events) {
                        checkBase(base, user, events);
                      }
                    }))
        .and(noClasses().should().resideInAnyPackage(CATCH_ALL_PACKAGES))
        .and(noClasses().should().haveNameMatching(CATCH_ALL_CLASSES));
  }

  private static void checkBase(String base, JavaClass user, ConditionEvents events) {
    for (var dependency : user.getDirectDependenciesFromSelf()) {
      String used = dependency.getTargetClass().getBaseComponentType().getPackageName();
      boolean allowed =
          !used.startsWith(base)
              || used.equals(user.getPackageName())
              || used.equals(base + ".bytes")
              || used.equals(base + ".error");
      if (!allowed) {
        events.add(SimpleConditionEvent.violated(user, dependency.getDescription()));
      }
    }
  }

  @Test
  void basePackagesAreIndependentAndNamesAreSpecific() {
    ArchitectureClasses.checkProduct(rule(ArchitectureClasses.ROOT));
  }

  @Test
  void anImportInsideBaseAndCatchAllNamesAreReported() {
    assertThat(ArchitectureClasses.violations(rule(ArchitectureClasses.fixture("names")), "names"))
        .anyMatch(violation -> violation.contains("names.base.env.Importer"))
        .anyMatch(violation -> violation.contains("names.store.util.InUtilPackage"))
        .anyMatch(violation -> violation.contains("names.store.PeerHelper"))
        .noneMatch(violation -> violation.contains("ImportsBytes"));
  }
}
