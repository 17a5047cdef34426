package dev.cairn.testkit.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import org.junit.jupiter.api.Test;

final class ExemptionsTest {
  private static final String ROOT = ArchitectureClasses.fixture("names");

  private final JavaClasses classes = ArchitectureClasses.importFixture("names");

  @Test
  void anExemptionCoversItsPackageOrClassButNoLongerName() {
    assertThat(classes.that(Exemptions.of("store", "base.env.Importer", "ba").othersUnder(ROOT)))
        .extracting(JavaClass::getSimpleName)
        .contains("ImportsBytes", "Bytes")
        .doesNotContain("Importer", "PeerHelper", "InUtilPackage");
  }

  @Test
  void anExemptionThatNothingNeedsFails() {
    var exemptions = Exemptions.of("store", "base.env", "removed");
    assertThatThrownBy(() ->
            exemptions.assertNoneIsStale(ROOT, classes, type -> type.getName().endsWith("Helper")))
        .hasMessageContaining("[\"base.env\", \"removed\"]");
  }
}
