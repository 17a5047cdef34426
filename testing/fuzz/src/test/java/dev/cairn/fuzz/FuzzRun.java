package dev.cairn.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The result of running Jazzer on one target. It gets its own JVM, because libFuzzer ends the
/// process when it is done.
///
/// @param findings the failing inputs, as lines for `regressions.csv`
record FuzzRun(int exitCode, String output, List<String> findings) {
  private static final int INPUT_BYTES_MAX = 2048;

  /// An input that takes this long counts as a hang.
  private static final int HANG_SECONDS = 120;

  private static final String FINDING_PREFIX = "finding-";

  /// They look for injection attacks, and instrument much of the JDK at each start.
  private static final String SANITIZERS =
      Stream.of(
              "BigDecimal",
              "ClojureLangHooks",
              "Deserialization",
              "ExpressionLanguageInjection",
              "FilePathTraversal",
              "LdapInjection",
              "NamingContextLookup",
              "OsCommandInjection",
              "ReflectiveCall",
              "RegexInjection",
              "RegexRoadblocks",
              "ScriptEngineInjection",
              "ServerSideRequestForgery",
              "SqlInjection",
              "TemplateInjection",
              "UnsafeSanitizer",
              "XPathInjection",
              "XmlParserSsrfGuidance")
          .map(name -> "com.code_intelligence.jazzer.sanitizers." + name)
          .collect(Collectors.joining(File.pathSeparator));

  /// Code that differs between JVMs for one input: by measured allocations, the order of an
  /// immutable map or the shape of an in-memory index. As feedback it would keep runs from
  /// repeating.
  private static final String NONDETERMINISTIC =
      String.join(
          File.pathSeparator,
          Decoder.class.getName(),
          "dev.cairn.engine.replicated.GcSafePoints",
          "dev.cairn.engine.memory.**");

  /// The same seed and number of runs try the same inputs.
  static FuzzRun of(FuzzTarget target, long seed, int runs, Path directory)
      throws IOException, InterruptedException {
    var decoders = target.decoders();
    var log = directory.resolve("jazzer.log");
    var command = new ArrayList<>(javaCommand(target, directory));
    command.addAll(
        List.of(
            "--target_class=" + JazzerEntryPoint.class.getName(),
            "--instrumentation_includes=dev.cairn.**",
            "--custom_hook_includes=dev.cairn.**",
            "--instrumentation_excludes=" + NONDETERMINISTIC,
            "--custom_hook_excludes=" + NONDETERMINISTIC,
            "--disabled_hooks=" + SANITIZERS,
            // libFuzzer takes 32 bits, and replaces 0 by a random seed.
            "-seed=" + (1 + Math.floorMod(seed - 1, Integer.MAX_VALUE)),
            "-runs=" + runs,
            "-max_len=" + INPUT_BYTES_MAX,
            "-timeout=" + HANG_SECONDS,
            "-artifact_prefix=" + FINDING_PREFIX,
            "-seed_inputs=" + String.join(",", writeSamples(decoders, directory))));
    var process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      int exitCode = process.waitFor();
      return new FuzzRun(
          exitCode, Files.readString(log, ISO_8859_1), findings(decoders, directory));
    } finally {
      process.destroyForcibly();
    }
  }

  private static List<String> javaCommand(FuzzTarget target, Path directory) {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx256m",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-XX:+UnlockDiagnosticVMOptions",
        "-XX:-BytecodeVerificationRemote",
        "-XX:+EnableDynamicAgentLoading",
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        "-D" + JazzerEntryPoint.TARGET_PROPERTY + "=" + target,
        "-D" + JazzerEntryPoint.CLASS_PATH_PROPERTY + "=" + System.getProperty("java.class.path"),
        "-Djdk.attach.allowAttachSelf=true",
        // A killed process leaves behind the native libraries that it unpacked.
        "-Djava.io.tmpdir=" + directory,
        "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
        "--limit-modules=java.instrument,java.logging,jdk.attach,jdk.management,jdk.unsupported",
        "-cp",
        jazzerClassPath(),
        "com.code_intelligence.jazzer.Jazzer");
  }

  /// Jazzer's jars and this module's classes.
  private static String jazzerClassPath() {
    var entryPoint = JazzerEntryPoint.class.getName().replace('.', '/') + ".class";
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(entry ->
            entry.matches(".*jazzer[^/]*\\.jar") || Files.exists(Path.of(entry, entryPoint)))
        .collect(Collectors.joining(File.pathSeparator));
  }

  /// Returns the file names. A corpus directory would be read in the file system's order.
  private static List<String> writeSamples(List<Decoder> decoders, Path directory)
      throws IOException {
    var names = new ArrayList<String>();
    for (int i = 0; i < decoders.size(); i++) {
      for (byte[] sample : decoders.get(i).samples()) {
        var name = "sample-" + names.size();
        Files.write(
            directory.resolve(name),
            ByteBuffer.allocate(1 + sample.length).put((byte) i).put(sample).array());
        names.add(name);
      }
    }
    return names;
  }

  private static List<String> findings(List<Decoder> decoders, Path directory) throws IOException {
    var lines = new ArrayList<String>();
    try (var files =
        Files.newDirectoryStream(directory, FINDING_PREFIX + "{crash,timeout,oom}-*")) {
      for (var file : files) {
        byte[] input = Files.readAllBytes(file);
        if (input.length > 0) {
          lines.add(
              InputChecker.decoderOf(decoders, input).name()
                  + ","
                  + HexFormat.of().formatHex(InputChecker.payloadOf(input)));
        }
      }
    }
    return lines;
  }

  /// The edges of the control flow that were covered at libFuzzer's event `INITED`, which follows
  /// the samples, or `DONE`.
  int coverageAt(String event) {
    var matcher = Pattern.compile(event + "\\s+cov: (\\d+)").matcher(output);
    assertThat(matcher.find()).as("%s in %s", event, output).isTrue();
    return Integer.parseInt(matcher.group(1));
  }

  /// The end of the output, which has the stack trace of a finding.
  String lastLines() {
    var lines = output.lines().toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 60), lines.size()));
  }
}
