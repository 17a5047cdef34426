package dev.cairn.testkit.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.List;
import java.util.function.Predicate;

/// The code that may do what a rule forbids.
///
/// @param names packages, with their subpackages, or classes, with their nested classes; without
///   the root package
record Exemptions(List<String> names) {
  static Exemptions of(String... names) {
    return new Exemptions(List.of(names));
  }

  /// Selects the classes under `root` to which the rule applies.
  DescribedPredicate<JavaClass> othersUnder(String root) {
    var exempt = names.stream().map(name -> root + "." + name).toList();
    return DescribedPredicate.describe(
        "are outside " + names,
        type -> isIn(root, type) && exempt.stream().noneMatch(name -> isIn(name, type)));
  }

  /// Fails if an exemption has no class that needs it.
  void assertNoneIsStale(String root, JavaClasses classes, Predicate<JavaClass> needsExemption) {
    assertThat(names)
        .filteredOn(name -> {
          var scope = root + "." + name;
          return classes.stream().noneMatch(type -> isIn(scope, type) && needsExemption.test(type));
        })
        .as("exemptions that nothing needs; remove them")
        .isEmpty();
  }

  private static boolean isIn(String scope, JavaClass type) {
    var name = type.getName();
    return name.startsWith(scope)
        && (name.length() == scope.length() || ".$".indexOf(name.charAt(scope.length())) >= 0);
  }
}
