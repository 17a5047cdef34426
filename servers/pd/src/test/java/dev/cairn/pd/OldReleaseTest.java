package dev.cairn.pd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.format.RollingUpgrade;
import kvproto.cairnpb.StoreActivity;
import kvproto.metapb.Store;
import kvproto.pdpb.PutStoreRequest;
import kvproto.pdpb.StoreHeartbeatRequest;
import kvproto.pdpb.StoreStats;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// PD beside stores that report what each release does.
final class OldReleaseTest extends PdServerFixture {
  @ParameterizedTest
  @CsvSource({
    "0, '', true",
    "2, '', true",
    "3, '', true",
    "3, 0.4.0-SNAPSHOT, true",
    "3, 0.5.0-SNAPSHOT, false",
    "3, (not packaged), false",
    "4, 0.10.0, false"
  })
  void theHeartbeatOfAnOlderStoreIsRefused(int level, String version, boolean isRefused) {
    var _ = calls.bootstrap(bootstrap());
    var stats =
        StoreStats.newBuilder()
            .setStoreId(1)
            .setCairnSupportedLevel(level)
            .setCairnActivity(StoreActivity.newBuilder().setVersion(version));
    stats.addCpuUsagesBuilder().setKey("machine");

    var response =
        calls.storeHeartbeat(
            StoreHeartbeatRequest.newBuilder().setHeader(header).setStats(stats).build());

    assertThat(response.getHeader().getError().getMessage())
        .isEqualTo(isRefused ? RollingUpgrade.refusal("store 1") : "");
  }

  @Test
  void aStoreOfALowerLevelCannotRegister() {
    var _ = calls.bootstrap(bootstrap());
    var store = Store.newBuilder().setId(9).setAddress("127.0.0.1:1").setCairnSupportedLevel(2);

    var response =
        calls.putStore(PutStoreRequest.newBuilder().setHeader(header).setStore(store).build());

    assertThat(response.getHeader().getError().getMessage())
        .contains(
            "store 9 runs a release older than 0.5", "one release at a time", "on the same data");
  }
}
