package dev.cairn.testkit.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Checks that `./cairn test` runs a test of each shipped module that has hand-written code.
final class DefaultTierTest {
  private static final Pattern SLOW_CLASS = Pattern.compile("(?m)^@Tag\\(\"(full|soak|tidb)\"");
  private static final Pattern SLOW_METHOD = Pattern.compile("@Tag\\(\"(full|soak|tidb)\"");
  private static final Pattern METHOD_ANNOTATIONS = Pattern.compile("(?m)(^  @.*\n)+");
  private static final Pattern TEST = Pattern.compile("@(Test|ParameterizedTest)\\b");

  private static boolean hasDefaultTest(String source) {
    return !SLOW_CLASS.matcher(source).find()
        && METHOD_ANNOTATIONS
            .matcher(source)
            .results()
            .map(method -> method.group())
            .anyMatch(method -> TEST.matcher(method).find() && !SLOW_METHOD.matcher(method).find());
  }

  private static boolean hasDefaultTest(MavenModule module) throws IOException {
    try (var files = Files.walk(module.directory().resolve("src"))) {
      for (var file : files.filter(each -> each.toString().endsWith("Test.java")).toList()) {
        if (hasDefaultTest(Files.readString(file))) {
          return true;
        }
      }
    }
    return false;
  }

  @Test
  void everyShippedModuleHasATestInTheDefaultTier() throws IOException {
    for (var module : MavenModule.withMainCode()) {
      if (!module.folder().equals("testing") && !module.name().equals("examples")) {
        assertThat(hasDefaultTest(module)).as("%s has an untagged test", module.name()).isTrue();
      }
    }
  }

  @Test
  void aTestOfAnotherTierDoesNotCount() {
    assertThat(hasDefaultTest("@Tag(\"full\")\nclass ATest {\n  @Test\n")).isFalse();
    assertThat(hasDefaultTest("class ATest {\n  @Test\n  @Tag(\"soak\")\n")).isFalse();
  }
}
