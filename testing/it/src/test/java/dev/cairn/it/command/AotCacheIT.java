package dev.cairn.it.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.port.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Creates the AOT cache with the launcher of an unpacked release.
@EnabledOnOs(OS.LINUX)
final class AotCacheIT {
  private static final Duration TRAINING_TIMEOUT = RealCluster.DEADLINE.multipliedBy(5);

  @TempDir Path home;

  @BeforeEach
  void install() throws IOException {
    Files.copy(Path.of("../../cairn"), home.resolve("cairn"));
    var lib = Files.createDirectory(home.resolve("lib"));
    int number = 1000;
    for (var entry : CairnProcess.classPath().split(File.pathSeparator, -1)) {
      var jar = lib.resolve(number++ + ".jar");
      if (entry.endsWith(".jar")) {
        Files.copy(Path.of(entry), jar);
      } else if (new File(entry).isDirectory() && !entry.isEmpty()) {
        var output = new StringWriter();
        var writer = new PrintWriter(output);
        int code =
            ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(writer, writer, "c0f", jar.toString(), "-C", entry, ".");
        assertThat(code).as(output.toString()).isZero();
      }
    }
  }

  @Test
  void aBackgroundTrainerEndsWithItsKilledServer() {
    try (var pd =
        cairn("-Djava.io.tmpdir=.", "pd --data-dir pd --client-urls " + FreePorts.nextUrl())) {
      pd.awaitOutput("will be created in the background");
      RealCluster.awaiting("the trainer").until(() -> isRunning("AotTrainer"));
      pd.kill();
      RealCluster.awaiting("the trainer's exit").until(() -> !isRunning("AotTrainer"));
    }
    assertThat(home.resolve("aot").toFile().list())
        .isSubsetOf("log", "background.lock", "training.lock");
  }

  @Tag("soak")
  @Test
  void afterAKilledTrainingConcurrentOnesCreateOneCacheThatAllCommandsUse() {
    try (var killed = cairn("", "optimize")) {
      RealCluster.awaiting("the training cluster").until(() -> isRunning("playground"));
      killed.kill();
      RealCluster.awaiting("the cluster's exit").until(() -> !isRunning("playground"));
    }
    // No JVM starts with this heap, so the training succeeds only without the user's options.
    try (var first = cairn("-Xmx1k", "optimize");
        var second = cairn("-Xmx1k", "optimize")) {
      assertThat(first.awaitSuccess(TRAINING_TIMEOUT) + second.awaitSuccess(TRAINING_TIMEOUT))
          .containsOnlyOnce("created the AOT cache");
    }
    assertThat(isRunning("java")).isFalse();
    assertThat(home.resolve("aot/work")).doesNotExist();
    for (var command : List.of("store", "pd", "playground", "raw", "ctl")) {
      try (var help = cairn("-Xmx256m -Xlog:class+load", command + " --help")) {
        assertThat(
                help.awaitSuccess(RealCluster.DEADLINE)
                    .lines()
                    .filter(line -> line.contains(" dev.cairn.cli.Main source")))
            .singleElement()
            .asString()
            .endsWith("shared objects file");
      }
    }
  }

  @Tag("soak")
  @Test
  void theTrainingClusterRefusesAClientWithoutItsCertificate() {
    try (var training = cairn("", "optimize")) {
      var log = home.resolve("aot/work/pd.log");
      RealCluster.awaiting("the training cluster")
          .untilAsserted(() -> assertThat(log).content().contains("Ctrl-C"));
      var pd = contentOf(log.toFile()).replaceFirst("(?s).*starting PD on (\\S+).*", "--pd=$1");
      var ca = "--ca-path=" + home.resolve("aot/work/certs/ca.pem");
      assertThat(Command.cairn(List.of("ctl", "store", "--timeout=2", pd)).code()).isEqualTo(1);
      assertThat(Command.cairn(List.of("ctl", "store", "--timeout=60", pd, ca)).output())
          .contains("certificate");
      training.kill();
      RealCluster.awaiting("the cluster's exit").until(() -> !isRunning("java"));
    }
  }

  private ExternalProgram cairn(String javaOptions, String arguments) {
    var builder =
        new ProcessBuilder(("bash cairn " + arguments).split(" ", -1)).directory(home.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("CAIRN_JAVA_OPTS", javaOptions);
    builder.environment().remove("CAIRN_AOT");
    return ExternalProgram.start(builder);
  }

  /// Whether a process of this installation has `word` on its command line.
  private boolean isRunning(String word) {
    return ProcessHandle.allProcesses()
        .map(AotCacheIT::commandLine)
        .anyMatch(line -> line.contains(home.getFileName() + "/lib/") && line.contains(word));
  }

  /// [ProcessHandle#info] cuts off long command lines.
  private static String commandLine(ProcessHandle process) {
    try {
      return Files.readString(
          Path.of("/proc/" + process.pid() + "/cmdline"), StandardCharsets.ISO_8859_1);
    } catch (IOException _) {
      // The process has exited.
      return "";
    }
  }
}
