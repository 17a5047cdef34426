package dev.cairn.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.RealCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The rolling upgrade from the previous release, with a log backup that both versions write.
@Tag("soak")
final class RollingUpgradeIT extends RollingUpgradeScenario {
  private static final ReleasedBuild RELEASE = ReleasedBuild.PREVIOUS;

  @RegisterExtension static final ClusterExtension CLUSTER = Upgrader.releasedCluster(RELEASE);

  RollingUpgradeIT() {
    super(RELEASE, CLUSTER.cluster());
  }

  @Override
  void beforeUpgrade() {
    runReleased("log start --flush-interval 5s --storage " + location("log"));
    runReleased("backup full --storage " + location("full"));
  }

  @Override
  void afterLoad(UpgradeLoad load) {
    run(CLUSTER.cluster(), "log flush", false);
    try (var target = RealCluster.withStores(1).replicas(1).start()) {
      run(
          target,
          "restore point --to latest --full " + location("full") + " --log " + location("log"),
          false);
      load.verify(target);
    }
  }

  private static String location(String name) {
    return CLUSTER.cluster().home().resolve(name).toString();
  }

  private static void runReleased(String command) {
    run(CLUSTER.cluster(), command, true);
  }

  private static void run(RealCluster cluster, String command, boolean released) {
    var line =
        "%s --pd %s --timeout %d"
            .formatted(command, cluster.pdAddresses(), RealCluster.DEADLINE.toSeconds());
    var arguments = List.of(line.split(" ", -1));
    try (var process =
        new CairnProcess(command, cluster.home().resolve("commands.log"), arguments)) {
      if (released) {
        process.useClassPath(RELEASE.classPath());
      }
      process.start();
      assertThat(process.awaitExit(RealCluster.DEADLINE)).as("%s", process.output()).isZero();
    }
  }
}
