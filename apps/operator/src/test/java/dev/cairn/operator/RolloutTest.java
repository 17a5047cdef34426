package dev.cairn.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cluster.plan.Server;
import dev.cairn.operator.Rollout.Health;
import dev.cairn.operator.Rollout.Member;
import dev.cairn.operator.ServerRecord.Trial;
import dev.cairn.rpc.channel.HostPort;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// All servers begin ready on the image `old`, and the resource asks for `new`.
final class RolloutTest {
  private final Map<String, Member> members = new TreeMap<>();
  private String wantedImage = "new";

  @BeforeEach
  void deploy() {
    unchanged(Health.READY, "pd-0", "pd-1", "pd-2", "store-0", "store-1", "store-2");
  }

  @Test
  void theFirstServerMayTakeAChange() {
    unchanged(Health.FAILING, "pd-1");
    assertThat(blocker("pd-1")).isEmpty();
    assertThat(blocker("store-3")).isEmpty();
  }

  @Test
  void noOtherServerTakesItUntilTheFirstIsReady() {
    unchanged(Health.FAILING, "pd-1", "store-0");
    for (var health : List.of(Health.FAILING, Health.UNSETTLED, Health.LIVE, Health.ABSENT)) {
      onTrial(health, "pd-0");
      for (var other : List.of("pd-1", "pd-2", "store-0", "store-3", "edge-0")) {
        assertThat(blocker(other)).as(other + " while " + health).isEqualTo("pd-0");
      }
    }
    updated(Health.READY, "pd-0");
    assertThat(blocker("pd-1")).isEmpty();
  }

  @Test
  void aCorrectionReachesTheBrokenServerOnly() {
    unchanged(Health.FAILING, "pd-0");
    members.put("pd-2", new Member(server("pd-2"), "wrong", false, Trial.CHANGE, Health.FAILING));
    assertThat(blocker("pd-2")).isEmpty();
    assertThat(blocker("pd-0")).isEqualTo("pd-2");
  }

  @Test
  void aChangeThatFailsAfterItWasReadyStopsToo() {
    updated(Health.FAILING, "pd-0");
    unchanged(Health.FAILING, "store-0");
    assertThat(blocker("pd-1")).isEqualTo("pd-0");
    assertThat(blocker("store-0")).isEqualTo("pd-0");
  }

  @Test
  void aRemedyGoesOnWhilePdCannotHaveAQuorum() {
    unchanged(Health.FAILING, "pd-0", "pd-1", "pd-2", "store-0", "store-1", "store-2");
    assertThat(blocker("store-0")).isEqualTo("pd-0");
    assertThat(blocker("pd-0")).isEmpty();
    onTrial(Health.UNSETTLED, "pd-0");
    assertThat(blocker("pd-1")).isEqualTo("pd-0");
    onTrial(Health.LIVE, "pd-0");
    assertThat(blocker("pd-1")).isEmpty();
    onTrial(Health.LIVE, "pd-1");
    assertThat(blocker("pd-2")).isEqualTo("pd-0");
  }

  @Test
  void aRemedyGoesOnWhileRegionsCannotHaveAQuorum() {
    updated(Health.READY, "pd-0", "pd-1", "pd-2");
    unchanged(Health.FAILING, "store-1", "store-2");
    onTrial(Health.LIVE, "store-0");
    assertThat(blocker("store-1")).isEmpty();
    onTrial(Health.FAILING, "store-0");
    assertThat(blocker("store-1")).isEqualTo("store-0");
  }

  @Test
  void aChangeThatMadeAReadyServerUnreadyIsNoRemedy() {
    updated(Health.READY, "pd-0", "pd-1", "pd-2");
    unchanged(Health.ABSENT, "store-1", "store-2");
    members.put("store-0", new Member(server("store-0"), "new", true, Trial.CHANGE, Health.LIVE));
    assertThat(blocker("store-1")).isEqualTo("store-0");
  }

  @Test
  void aRevertReachesMembersThatFailedAfterTheyWereReady() {
    unchanged(Health.FAILING, "pd-0", "pd-1");
    updated(Health.LIVE, "pd-2", "store-0", "store-1", "store-2");
    assertThat(blocker("pd-0")).isEmpty();
  }

  @Test
  void aFailureOfAnotherKindDoesNotDelayASettingOfStores() {
    wantedImage = "old";
    updated(Health.READY, "pd-1", "pd-2");
    updated(Health.FAILING, "pd-0");
    unchanged(Health.FAILING, "store-0");
    assertThat(blocker("store-0")).isEmpty();
  }

  @Test
  void aDeadNodeUnderAProvenTemplateDelaysNothing() {
    updated(Health.ABSENT, "store-0");
    assertThat(blocker("store-1")).isEmpty();
  }

  @Test
  void anEdgeNodeDelaysVotersOnlyWithAnImageThatNoneRuns() {
    onTrial(Health.FAILING, "edge-0");
    assertThat(blocker("pd-0")).isEqualTo("edge-0");
    updated(Health.READY, "pd-1");
    assertThat(blocker("pd-0")).isEmpty();
  }

  @Test
  void aNewServerStartsWithATemplateThatWorks() {
    updated(Health.READY, "store-0");
    onTrial(Health.FAILING, "store-1");
    assertThat(blocker("store-3")).isEmpty();
  }

  @Test
  void theServersOfANewClusterStartTogether() {
    members.clear();
    onTrial(Health.UNSETTLED, "pd-0");
    assertThat(blocker("pd-1")).isEmpty();
  }

  private void unchanged(Health health, String... names) {
    for (var name : names) {
      members.put(name, new Member(server(name), "old", false, Trial.PROVEN, health));
    }
  }

  private void onTrial(Health health, String name) {
    members.put(name, new Member(server(name), wantedImage, true, Trial.REMEDY, health));
  }

  private void updated(Health health, String... names) {
    for (var name : names) {
      members.put(name, new Member(server(name), wantedImage, true, Trial.PROVEN, health));
    }
  }

  private String blocker(String name) {
    var rollout = new Rollout(List.copyOf(members.values()), wantedImage);
    return rollout.blocker(server(name)).map(Server::name).orElse("");
  }

  private static Server server(String name) {
    var kind = Server.Kind.valueOf(name.substring(0, name.indexOf('-')).toUpperCase(Locale.ROOT));
    return new Server(kind, name, new HostPort(name, 1), 2, "data", "");
  }
}
