package dev.cairn.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cluster.plan.ClusterState;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ClusterReaderTest {
  private static final String REGIONS =
      """
      {'regions': [
        {'id': 7, 'peers': [{'store_id': 1}, {'store_id': 2}, {'store_id': 3}]},
        {'id': 8, 'peers': [{'store_id': 1}, {'store_id': 3}, {'store_id': 4}, {'store_id': 2, 'is_learner': true}]}]}
      """;

  @AutoClose private final FakePd pd = new FakePd();
  private final ClusterReader reader = new ClusterReader(pd.client, pd.http);

  ClusterReaderTest() throws IOException {}

  @Test
  void aFailedListMeansNoStoresOnlyBeforeTheBootstrap() {
    pd.responses.put("/stores", FakePd.ERROR);
    pd.responses.put("/cluster/status", "{'raft_bootstrap_time': '0001-01-01T00:00:00Z'}");
    assertThat(reader.read()).isEqualTo(new ClusterState("", List.of(), 0, 0, List.of()));

    pd.responses.put("/cluster/status", "{'raft_bootstrap_time': '2020-01-01T00:00:00Z'}");
    assertThat(reader.read().outage()).startsWith("PD rejected the request");
  }

  @Test
  void aVoterOnAReplacedStoreIsMissing() {
    pd.responses.put("/config/replicate", "{'max-replicas': 3}");
    pd.responses.put(
        "/stores",
        "{'stores': [{'store': {'id': 2, 'address': 'a:1', 'state_name': 'Tombstone'}, 'status': {'region_count': 2}}]}");
    pd.responses.put("/regions/store/2", REGIONS);

    assertThat(reader.read().underReplicated()).isEqualTo(1);
  }

  @Test
  void aRegionNeedsTheStoresThatHaveAMajorityOfItsVoters() {
    List.of(1, 2, 3).forEach(store -> pd.responses.put("/regions/store/" + store, REGIONS));

    assertThat(reader.regionsNeeding(Set.of("1"))).isZero();
    assertThat(reader.regionsNeeding(Set.of("1", "2"))).isEqualTo(1);
    assertThat(reader.regionsNeeding(Set.of("1", "3"))).isEqualTo(2);
  }
}
