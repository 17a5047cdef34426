package dev.cairn.it.manual;

import dev.cairn.client.CairnClient;
import dev.cairn.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// A Java block of the manual. One that is not a whole program is completed by `Fragment.java`.
///
/// @param packageName keeps its classes apart from those of other snippets
record Snippet(String packageName, String code) {
  private static final Path CONTEXT = Path.of("src/test/resources/manual/Fragment.java");
  private static final Pattern CLASS = Pattern.compile("(?m)^(?:public )?class (\\w+)");

  /// Writes the source file below a directory, and returns it.
  Path write(Path directory, String pdAddresses) throws IOException {
    var file = directory.resolve(packageName, className() + ".java");
    Files.createDirectories(file.getParent());
    var source = source().replace("127.0.0.1:2379", pdAddresses);
    return Files.writeString(file, "package " + packageName + "; " + source);
  }

  /// Calls its `main` method, or its test methods.
  void run(ClassLoader loader, EmbeddedCluster cluster) throws ReflectiveOperationException {
    var type = loader.loadClass(packageName + "." + className());
    var tests =
        Arrays.stream(type.getDeclaredMethods())
            .filter(method -> method.isAnnotationPresent(Test.class))
            .toList();
    if (tests.isEmpty()) {
      var main = type.getDeclaredMethod("main", String[].class);
      main.setAccessible(true);
      main.invoke(null, (Object) new String[] {cluster.pdAddresses()});
    }
    for (var test : tests) {
      var constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      test.setAccessible(true);
      test.invoke(
          constructor.newInstance(),
          Arrays.stream(test.getParameterTypes())
              .map(parameter -> parameter == CairnClient.class ? cluster.client() : cluster)
              .toArray());
    }
  }

  private String source() throws IOException {
    if (code.startsWith("import ")) {
      return code;
    }
    var context = Files.readString(CONTEXT);
    if (declaredClass().isPresent()) {
      return context.replace("// CLASS", code);
    } else if (code.startsWith("@")) {
      return context.replace("// METHOD", code);
    } else if (code.startsWith("step.")) {
      return context.replace("// STEP", code).replace("// STATEMENTS", "runAsSagaStep();");
    }
    return context.replace("// STATEMENTS", code.replace("{ ... }", "{}"));
  }

  private String className() {
    return declaredClass().orElse("Fragment");
  }

  private Optional<String> declaredClass() {
    return CLASS.matcher(code).results().map(found -> found.group(1)).findFirst();
  }
}
