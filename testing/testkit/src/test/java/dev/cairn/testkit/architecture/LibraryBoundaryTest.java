package dev.cairn.testkit.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/// Checks that RocksDB, gRPC and protobuf types are used only in the packages that adapt them.
final class LibraryBoundaryTest {
  private static final String ROCKSDB = "org.rocksdb..";
  private static final String GRPC = "io.grpc..";
  private static final String[] PROTOBUF = {"kvproto..", "com.google.protobuf.."};

  private static ArchRule rule(String root) {
    return CompositeArchRule.of(only(root, "RocksDB", new String[] {ROCKSDB}, "engine.rocks.."))
        .and(
            only(
                root,
                "gRPC",
                new String[] {GRPC},
                "net..",
                "multiraft.transport.grpc..",
                "server.grpc..",
                "pd.api.grpc..",
                "backup.cluster..",
                "client..",
                "tools..",
                "cli.."))
        .and(
            only(
                root,
                "protobuf types",
                PROTOBUF,
                "engine.metapb..",
                "net..",
                "multiraft.transport.grpc..",
                "mvcc..",
                "store..",
                "pd..",
                "dashboard..",
                "coprocessor..",
                "client..",
                "cdc..",
                "functions..",
                "backup..",
                "server..",
                "tools..",
                "cli..",
                "embedded..",
                "sim..",
                "testkit..",
                "it..",
                "benchmarks.."));
  }

  private static ArchRule only(String root, String what, String[] library, String... packages) {
    String[] allowed =
        Arrays.stream(packages).map(name -> root + "." + name).toArray(String[]::new);
    return noClasses()
        .that()
        .resideInAPackage(root + "..")
        .and()
        .resideOutsideOfPackages(allowed)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(library)
        .as(what + " only in " + String.join(", ", packages));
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
