package dev.cairn.testkit.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Checks that time, randomness, threads and files come only from `base.env`, so that the simulator
/// controls them.
final class EnvironmentAccessTest {
  /// Types that must not be used at all.
  private static final Set<String> TYPES =
      Set.of(
          "java.nio.file.Files",
          "java.util.concurrent.ThreadLocalRandom",
          "java.util.concurrent.Executors",
          "java.util.concurrent.ThreadPoolExecutor",
          "java.util.concurrent.ForkJoinPool",
          "java.util.Timer",
          "java.security.SecureRandom",
          "java.io.File",
          "java.io.FileInputStream",
          "java.io.FileOutputStream",
          "java.io.RandomAccessFile",
          "java.io.FileReader",
          "java.io.FileWriter");

  /// Banned methods of types that are otherwise allowed.
  private static final Map<String, Set<String>> CALLS =
      Map.of(
          "java.lang.System", Set.of("nanoTime", "currentTimeMillis"),
          "java.lang.Math", Set.of("random"),
          "java.lang.Thread",
              Set.of("<init>", "sleep", "ofPlatform", "ofVirtual", "startVirtualThread"),
          "java.util.UUID", Set.of("randomUUID"),
          "java.nio.channels.FileChannel", Set.of("open"));

  private static ArchRule rule(String root) {
    var environment =
        new DescribedPredicate<JavaAccess<?>>("the system's clock, randomness, threads or files") {
          @Override
          public boolean test(JavaAccess<?> access) {
            String owner = access.getTargetOwner().getName();
            String name = access.getTarget().getName();
            // Nonces and tokens cannot come from a source that may be seeded.
            if (owner.equals("java.security.SecureRandom")
                && Set.of(root + ".backup.storage.BackupCipher", root + ".net.placement.StoreToken")
                    .contains(access.getOriginOwner().getName())) {
              return false;
            }
            return TYPES.contains(owner)
                || access.getTarget().getFullName().equals("java.util.Random.<init>()")
                || CALLS.getOrDefault(owner, Set.of()).contains(name)
                || (owner.startsWith("java.time.") && readsTheClock(access.getTarget()));
          }
        };
    return noClasses()
        .that()
        .resideInAPackage(root + "..")
        .and()
        .resideOutsideOfPackages(
            root + ".base.env..",
            root + ".cli..",
            // The command line side of backup and restore, which never runs in the simulator.
            root + ".backup.cluster..",
            // These talk to real clusters and never run in the simulator.
            root + ".tools..",
            root + ".embedded..",
            root + ".net.http..",
            root + ".net.proxy..",
            root + ".client.internal..",
            root + ".it..",
            root + ".benchmarks..",
            // The profiler measures the real process in real time.
            root + ".net.debug..",
            // Contract test suites start their own threads.
            root + ".testkit.contract..")
        .should()
        .accessTargetWhere(environment);
  }

  private static boolean readsTheClock(AccessTarget target) {
    return target.getName().equals("now") || target.getName().startsWith("system");
  }

  @Test
  void timeRandomnessThreadsAndFilesComeOnlyFromBaseEnv() {
    ArchitectureClasses.checkProduct(rule(ArchitectureClasses.ROOT));
  }

  @Test
  void everyDirectSystemAccessIsReported() {
    var violations =
        ArchitectureClasses.violations(
            rule(ArchitectureClasses.fixture("environment")), "environment");
    for (String found :
        new String[] {
          "java.lang.System.nanoTime()",
          "java.lang.System.currentTimeMillis()",
          "java.time.Instant.now()",
          "java.lang.Math.random()",
          "java.util.concurrent.ThreadLocalRandom.current()",
          "java.lang.Thread.sleep(",
          "java.lang.Thread.<init>(",
          "java.nio.channels.FileChannel.open(",
          "java.nio.file.Files.exists("
        }) {
      assertThat(violations).anyMatch(violation -> violation.contains(found));
    }
    assertThat(violations).noneMatch(violation -> violation.contains(".base.env."));
  }
}
