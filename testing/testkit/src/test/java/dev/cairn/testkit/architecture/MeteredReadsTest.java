package dev.cairn.testkit.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import org.junit.jupiter.api.Test;

/// Checks that request handlers get their data from `ReadExecutor`, which counts its memory.
final class MeteredReadsTest {
  private static final Exemptions DIRECT_READERS =
      Exemptions.of(
          "server.handler.ReadExecutor",
          "server.grpc.StartupGate",
          // These read to plan a write of a limited size, and send no data.
          "server.raw.RawImports",
          "server.raw.RawOnlyWriter",
          "server.txn.KvDeleteRange",
          "server.feature.backup.ReplicaCatchUp",
          "server.feature.backup.RestoreWrite",
          "server.feature.backup.UndoWrite",
          "server.feature.importer.download.DownloadIngest");

  private static final DescribedPredicate<JavaMethodCall> READS_A_REGION =
      DescribedPredicate.describe(
          "it reads a Region",
          call ->
              call.getName().equals("read")
                  && call.getTargetOwner()
                      .isAssignableTo("dev.cairn.engine.replicated.ReplicatedKv"));

  @Test
  void handlersReadThroughTheReadExecutor() {
    ArchitectureClasses.checkProduct(
        noClasses()
            .that(
                resideInAPackage("dev.cairn.server..")
                    .and(DIRECT_READERS.othersUnder(ArchitectureClasses.ROOT)))
            .should()
            .callMethodWhere(READS_A_REGION));
  }

  @Test
  void everyListedClassReadsARegion() {
    DIRECT_READERS.assertNoneIsStale(
        ArchitectureClasses.ROOT,
        ArchitectureClasses.product(),
        reader -> reader.getMethodCallsFromSelf().stream().anyMatch(READS_A_REGION));
  }
}
