package dev.cairn.server.feature.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import java.time.Duration;
import java.util.List;
import kvproto.cairnpb.ClientLoad;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.ScanResponse;
import org.junit.jupiter.api.Test;

final class ClientLoadsTest {
  private static final ScanRequest REQUEST = ScanRequest.newBuilder().setLimit(1).build();
  private static final ScanResponse NOTHING = ScanResponse.getDefaultInstance();
  private static final ScanResponse ONE_PAIR =
      ScanResponse.newBuilder().addPairs(KvPair.getDefaultInstance()).build();

  private final ManualClock clock = new ManualClock();
  private final ClientLoads loads = new ClientLoads(clock);

  private List<ClientLoad> afterASecond() {
    clock.advance(Duration.ofSeconds(1));
    return loads.endPeriod();
  }

  @Test
  void aBusyClientIsFoundAmongAHundredThousandNames() {
    for (int i = 0; i < 100_000; i++) {
      loads.record("client" + i, REQUEST, NOTHING, false);
      if (i % 100 == 0) {
        loads.record("scanner", REQUEST, ONE_PAIR, false);
      }
    }
    var report = afterASecond();

    assertThat(report).hasSizeLessThanOrEqualTo(4 * ClientLoads.TOP_PER_MEASURE + 1);
    assertThat(report.stream().mapToDouble(ClientLoad::getRequests).sum()).isEqualTo(101_000);
    assertThat(report)
        .filteredOn(load -> load.getScannedKeys() > 0)
        .singleElement()
        .returns("scanner", ClientLoad::getClient)
        .returns(1000.0, ClientLoad::getScannedKeys);
  }

  @Test
  void namesBeyondTheLimitAreNotKeptUnlessTheyWereBusyBefore() {
    loads.record("known", REQUEST, NOTHING, true);
    afterASecond();
    for (int i = 0; i < ClientLoads.NAMES_MAX; i++) {
      loads.record("client" + i, REQUEST, NOTHING, false);
    }
    loads.record("known", REQUEST, NOTHING, true);
    loads.record("late", REQUEST, NOTHING, true);

    assertThat(afterASecond())
        .filteredOn(load -> load.getRejections() > 0)
        .map(load -> load.getClient() + " " + load.getRejections())
        .containsExactlyInAnyOrder("known 1.0", " 0.5");
  }

  @Test
  void thePairThatCarriesARejectionIsNoScannedKey() {
    loads.record("blocked", REQUEST, ONE_PAIR, true);

    assertThat(afterASecond())
        .singleElement()
        .returns(1.0, ClientLoad::getRejections)
        .returns(0.0, ClientLoad::getScannedKeys);
  }

  @Test
  void aClientIsForgottenAfterTenSeconds() {
    loads.record("once", REQUEST, NOTHING, false);
    for (int i = 0; i < 10; i++) {
      assertThat(afterASecond()).hasSize(1);
    }
    assertThat(afterASecond()).isEmpty();
  }
}
