package dev.cairn.testkit.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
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
          "dev.cairn.base.env.Interrupts", Set.of("sleep"),
          "java.util.UUID", Set.of("randomUUID"),
          "java.nio.channels.FileChannel", Set.of("open"));

  private static final Exemptions EXEMPT =
      Exemptions.of(
          // The system's implementations of the interfaces.
          "base.env",
          // It drives real clusters for the commands and the schedule, never in the simulator.
          "backup.cluster",
          // These talk to real clusters and never run in the simulator.
          "cli",
          "tools",
          "embedded",
          "net.http",
          "net.proxy",
          "client.internal",
          "benchmarks",
          // The profiler measures the real process in real time.
          "net.debug",
          // Contract test suites start their own threads.
          "testkit.contract",
          // These drive real servers and keep their certificates. The planner is not exempt.
          "cluster.cert",
          "cluster.control",
          "cluster.ssh",
          "operator",
          // The gateway is a client process. It waits and reads secrets for real.
          "gateway.Gateway",
          "gateway.Reconnector",
          "gateway.source.MqttSession",
          "gateway.source.MqttSource",
          "gateway.source.SecretFile",
          "gateway.storage.Tally",
          // Spring resolves the URLs of TLS files to `File` objects.
          "spring.CairnProperties",
          // The examples are written as an application would be.
          "examples",
          // The test runner starts and times JVMs.
          "runner");

  /// Nonces and tokens cannot come from a source that may be seeded.
  private static final Exemptions MAY_USE_SECURE_RANDOM =
      Exemptions.of(
          "backup.br.BrCipher",
          "backup.storage.BackupCipher",
          "engine.cipher.SecureBytes",
          "rpc.placement.AccessTokens",
          "rpc.placement.StoreToken");

  private static ArchRule rule(String root) {
    var mustBeSeeded = MAY_USE_SECURE_RANDOM.othersUnder(root);
    return noClasses()
        .that(EXEMPT.othersUnder(root))
        .should()
        .accessTargetWhere(
            DescribedPredicate.<JavaAccess<?>>describe(
                "the system's clock, randomness, threads or files",
                access ->
                    usesTheSystem(access)
                        && (!usesSecureRandom(access)
                            || mustBeSeeded.test(access.getOriginOwner()))));
  }

  private static boolean usesTheSystem(JavaAccess<?> access) {
    String owner = access.getTargetOwner().getName();
    return TYPES.contains(owner)
        || access.getTarget().getFullName().equals("java.util.Random.<init>()")
        || CALLS.getOrDefault(owner, Set.of()).contains(access.getTarget().getName())
        || (owner.startsWith("java.time.") && readsTheClock(access.getTarget()));
  }

  private static boolean usesSecureRandom(JavaAccess<?> access) {
    return access.getTargetOwner().getName().equals("java.security.SecureRandom");
  }

  private static boolean readsTheClock(AccessTarget target) {
    return target.getName().equals("now") || target.getName().startsWith("system");
  }

  @Test
  void timeRandomnessThreadsAndFilesComeOnlyFromBaseEnv() {
    ArchitectureClasses.checkProduct(rule(ArchitectureClasses.ROOT));
  }

  @Test
  void noExemptionIsStale() {
    assertNoneIsStale(EXEMPT, EnvironmentAccessTest::usesTheSystem);
    assertNoneIsStale(MAY_USE_SECURE_RANDOM, EnvironmentAccessTest::usesSecureRandom);
  }

  private static void assertNoneIsStale(Exemptions exemptions, Predicate<JavaAccess<?>> forbidden) {
    exemptions.assertNoneIsStale(
        ArchitectureClasses.ROOT,
        ArchitectureClasses.product(),
        type -> type.getAccessesFromSelf().stream().anyMatch(forbidden));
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
