package dev.cairn.testkit.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Checks that RocksDB, gRPC and protobuf types are used only in the packages that adapt them.
final class LibraryBoundaryTest {
  private static final List<Library> LIBRARIES =
      List.of(
          new Library(resideInAnyPackage("org.rocksdb.."), Exemptions.of("engine.rocks")),
          new Library(
              resideInAnyPackage("io.grpc.."),
              Exemptions.of(
                  "net",
                  "rpc",
                  "multiraft.transport.grpc",
                  "server.grpc",
                  "server.extension",
                  "server.feature",
                  "pd.api.grpc",
                  "pd.extension",
                  "pd.feature",
                  "pd.RunningTerm",
                  "backup.cluster",
                  "client",
                  "tools",
                  "cli",
                  "benchmarks.br",
                  "benchmarks.limits")),
          new Library(
              resideInAnyPackage("kvproto..", "com.google.protobuf.."),
              Exemptions.of(
                  "engine.metapb",
                  "net",
                  "rpc",
                  "multiraft.transport.grpc",
                  "mvcc",
                  "store",
                  "pd",
                  "dashboard",
                  "coprocessor",
                  "client",
                  "cdc",
                  "functions",
                  "backup",
                  "server",
                  "tools",
                  "cli",
                  "embedded",
                  "sim",
                  "benchmarks",
                  // It reads the log backup's status, which `backup.cluster` returns as a message.
                  "cluster.control.Controller",
                  // OTLP's messages are protobuf.
                  "gateway.otlp",
                  // These join a large scrape from ByteStrings, without copying it.
                  "gateway.Gateway",
                  "gateway.storage.LatestValues")));

  private record Library(DescribedPredicate<JavaClass> types, Exemptions users) {
    ArchRule rule(String root) {
      return noClasses().that(users.othersUnder(root)).should().dependOnClassesThat(types);
    }

    boolean isUsedBy(JavaClass user) {
      return user.getDirectDependenciesFromSelf().stream()
          .anyMatch(dependency -> types.test(dependency.getTargetClass()));
    }
  }

  private static ArchRule rule(String root) {
    return CompositeArchRule.of(LIBRARIES.stream().map(library -> library.rule(root)).toList());
  }

  @Test
  void everyListedPackageUsesItsLibrary() {
    var classes = ArchitectureClasses.product();
    assertThat(LIBRARIES)
        .allSatisfy(library ->
            library.users.assertNoneIsStale(ArchitectureClasses.ROOT, classes, library::isUsedBy));
  }

  @Test
  void librariesAreUsedOnlyInTheAllowedPackages() {
    ArchitectureClasses.checkProduct(rule(ArchitectureClasses.ROOT));
  }

  @Test
  void rocksdbGrpcAndProtobufInOtherPackagesAreReported() {
    assertThat(
            ArchitectureClasses.violations(
                rule(ArchitectureClasses.fixture("libraries")), "libraries"))
        .anyMatch(violation -> violation.contains("org.rocksdb.Options"))
        .anyMatch(violation -> violation.contains("io.grpc.Status"))
        .anyMatch(violation ->
            violation.contains("multiraft.group.") && violation.contains("kvproto.metapb.Peer"))
        .noneMatch(violation -> violation.contains("multiraft.transport.grpc."));
  }
}
