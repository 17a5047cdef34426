package dev.cairn.pd.api.http;

import static dev.cairn.pd.api.http.PdFixture.region;
import static dev.cairn.pd.api.http.PdFixture.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.GetMinTSRequest;
import kvproto.pdpb.RequestHeader;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Invalid reports from stores, and clock jumps: PD keeps its state and reports the reason.
final class BadInputTest {
  @TempDir private Path dir;
  @AutoClose private PdFixture cluster;

  @BeforeEach
  void start() {
    cluster = new PdFixture(dir);
    cluster.storeHeartbeat(1);
  }

  @Test
  void staleRegionHeartbeatsChangeNothing() throws IOException, InterruptedException {
    cluster.report(cluster.heartbeat(region(2, "m", "", 3, voters(1))));
    cluster.report(cluster.heartbeat(region(10, "", "m", 3, voters(1))));
    cluster.report(cluster.heartbeat(region(2, "", "", 2, voters(1))));
    cluster.report(cluster.heartbeat(region(77, "a", "z", 2, voters(1))));
    cluster.report(cluster.heartbeat(region(2, "m", "", 3, voters(1))).setTerm(5));
    assertThat(cluster.regions("/regions")).containsExactly(10L, 2L);
    assertThat(cluster.get("/region/id/2").path("start_key").asText()).isEqualTo("6D");
    // A newer Region replaces all that it overlaps.
    cluster.report(cluster.heartbeat(region(77, "a", "z", 4, voters(1))));
    assertThat(cluster.regions("/regions")).containsExactly(77L);
  }

  @Test
  void anIdThatPdCannotStoreIsRefusedAndPdKeepsRunning() throws IOException, InterruptedException {
    var refused =
        cluster.send(
            "POST", "/config/rule_group", "{\"id\": \"" + "g".repeat(70_000) + "\", \"index\": 1}");
    assertThat(refused.statusCode()).isEqualTo(400);
    assertThat(refused.body()).contains("too long", "65536");
    assertThat(
            cluster
                .send("POST", "/config/rule_group", "{\"id\": \"g\", \"index\": 1}")
                .statusCode())
        .isEqualTo(200);
  }

  @Test
  void unknownStoreIsRejected() throws InterruptedException {
    var response = cluster.storeHeartbeat(9).getHeader().getError();
    assertThat(response.getMessage()).isEqualTo("store 9 not found");
    var end = cluster.reportExpectingError(cluster.heartbeat(region(2, "", "", 9, voters(9))));
    assertThat(Status.fromThrowable(end).getDescription())
        .isEqualTo("invalid store ID 9, not found");
  }

  @Test
  void tombstoneStoreIsNotifiedAndItsRegionHeartbeatsAreIgnored()
      throws IOException, InterruptedException {
    cluster.put(2, "h2:20160");
    cluster.storeHeartbeat(2);
    assertThat(cluster.send("DELETE", "/store/2?force", "").statusCode()).isEqualTo(200);
    while (!cluster.storeHeartbeat(2).getHeader().hasError()) {
      Thread.onSpinWait();
    }
    assertThat(cluster.storeHeartbeat(2).getHeader().getError().getType())
        .isEqualTo(ErrorType.STORE_TOMBSTONE);
    cluster.report(cluster.heartbeat(region(2, "", "", 9, voters(2))));
    assertThat(cluster.get("/region/id/2").path("epoch").path("version").intValue()).isOne();
    assertThat(cluster.put(2, "h2:20160").getError().getType())
        .isEqualTo(ErrorType.STORE_TOMBSTONE);
  }

  @Test
  void ofTwoStoresAtOneAddressTheSecondWaitsUntilTheFirstIsGone() {
    cluster.put(2, "h2:20160");
    var rejection = cluster.put(3, "h2:20160").getError();
    assertThat(rejection.getType()).isEqualTo(ErrorType.DUPLICATED_ENTRY);
    assertThat(rejection.getMessage())
        .startsWith("duplicated store address: store 3 at h2:20160, already registered by store 2");
    cluster.clock.advance(Duration.ofSeconds(21));
    assertThat(cluster.put(3, "h2:20160").hasError()).isFalse();
  }

  @Test
  void storeOnACopiedDirectoryIsRejectedWhileTheOriginalRuns()
      throws IOException, InterruptedException {
    var rejection = cluster.put(1, "copy:20160").getError();
    assertThat(rejection.getType()).isEqualTo(ErrorType.DUPLICATED_ENTRY);
    assertThat(rejection.getMessage())
        .startsWith(
            "store 1 is already running at h1:20160: the process at copy:20160 has a copy of its data"
                + " directory");
    assertThat(cluster.get("/store/1").path("store").path("address").asText())
        .isEqualTo("h1:20160");
    assertThat(cluster.put(1, "h1:20160").hasError()).isFalse();
    // The store has moved if it no longer sends heartbeats from its old address.
    cluster.clock.advance(Duration.ofSeconds(21));
    assertThat(cluster.put(1, "moved:20160").hasError()).isFalse();
  }

  @Test
  void wallClockSetBackByAnHourDoesNoHarm() throws IOException, InterruptedException {
    long before = timestamp();
    cluster.clock.shiftWallClock(Duration.ofHours(-1));
    long after = timestamp();
    assertThat(after).isGreaterThan(before);
    cluster.storeHeartbeat(1);
    assertThat(cluster.get("/store/1").path("store").path("state_name").asText()).isEqualTo("Up");
    cluster.clock.shiftWallClock(Duration.ofHours(1));
    assertThat(timestamp()).isGreaterThan(after);
  }

  private long timestamp() {
    var request = GetMinTSRequest.newBuilder().setHeader(cluster.header).build();
    var timestamp = cluster.calls.getMinTS(request).getTimestamp();
    return timestamp.getPhysical() << 18 | timestamp.getLogical();
  }

  @Test
  void anotherClustersStoreIsRefusedOnTheHeartbeatStreamToo() throws InterruptedException {
    var foreign = RequestHeader.newBuilder().setClusterId(cluster.header.getClusterId() + 1);
    var end =
        cluster.reportExpectingError(
            cluster.heartbeat(region(2, "", "", 9, voters(1))).setHeader(foreign));
    assertThat(Status.fromThrowable(end).getDescription()).startsWith("mismatch cluster id, need ");
  }
}
