package dev.cairn.fuzz;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.function.Consumer;

/// The class that Jazzer calls in the process that [FuzzRun] starts.
///
/// At startup Jazzer reads every class on the class path, which takes far longer than a short run.
/// So the code under test and its libraries get their own class loader.
public final class JazzerEntryPoint {
  static final String TARGET_PROPERTY = "cairn.fuzz.target";
  static final String CLASS_PATH_PROPERTY = "cairn.fuzz.classPath";

  private static Consumer<byte[]> checker;

  private JazzerEntryPoint() {}

  /// Loads the [InputChecker].
  @SuppressWarnings("unchecked") // the checker is created by reflection, which loses its type
  public static void fuzzerInitialize() throws IOException, ReflectiveOperationException {
    var urls = new ArrayList<URL>();
    for (var entry : System.getProperty(CLASS_PATH_PROPERTY).split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    var loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    checker =
        (Consumer<byte[]>)
            loader
                .loadClass(InputChecker.class.getName())
                .getConstructor(String.class)
                .newInstance(System.getProperty(TARGET_PROPERTY));
  }

  /// Checks one input.
  public static void fuzzerTestOneInput(byte[] input) {
    checker.accept(input);
  }
}
