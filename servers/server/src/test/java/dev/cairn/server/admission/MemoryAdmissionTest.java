package dev.cairn.server.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.testing.ManualLoop;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RequestRefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MemoryAdmissionTest {
  private static final long MIB = 1 << 20;
  private static final long RESPONSE_BYTES_MAX = 16 * MIB;
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final ManualLoop loop = new ManualLoop();
  private final ShedLoad shed = new ShedLoad();
  private final MemoryQuota requests = new MemoryQuota("requests", 64 * MIB, loop.clock(), shed);
  private final MemoryQuota responses = new MemoryQuota("responses", 32 * MIB, loop.clock(), shed);
  private final MemoryAdmission admission =
      new MemoryAdmission(requests, responses, RESPONSE_BYTES_MAX, loop::schedule);
  private final List<String> ends = new ArrayList<>();

  private MemoryPermit reading(long bytes) {
    var permit = admission.newPermit(RequestSize.SMALL);
    permit.addResult(bytes, RESPONSE_BYTES_MAX);
    return permit;
  }

  private MemoryPermit waitingToRead(String name, long bytes) {
    var permit = admission.newPermit(RequestSize.SMALL);
    assertThatThrownBy(() -> permit.addResult(bytes, RESPONSE_BYTES_MAX))
        .isInstanceOf(RequestRefusedException.class);
    assertThat(permit.needsTurn()).isTrue();
    permit.awaitTurn(TIMEOUT, error -> ends.add(error == null ? name : error.message()));
    return permit;
  }

  @Test
  void aSmallReadReservesNothing() {
    var permit = reading(1_000);

    assertThat(permit.start(1)).isNull();
    assertThat(requests.inFlightBytes()).isZero();
  }

  @Test
  void aPermitHoldsMemoryUntilItIsClosed() {
    var permit = reading(MIB);
    assertThat(requests.inFlightBytes()).isBetween(MIB, MIB + (65 << 10));

    permit.close();
    permit.close();

    assertThat(requests.inFlightBytes()).isZero();
  }

  @Test
  void largeReadsTakeTurnsInTheirOrderAsClientsReadTheirResponses() {
    assertThat(responses.tryAcquire(28 * MIB)).isTrue();
    var first = waitingToRead("first", 8 * MIB);
    // It would fit.
    var second = waitingToRead("second", 2 * MIB);
    assertThat(ends).isEmpty();

    responses.release(6 * MIB);
    assertThat(ends).containsExactly("first");
    first.close();
    assertThat(ends).containsExactly("first", "second");

    second.close();
    loop.advance(TIMEOUT);
    assertThat(ends).hasSize(2);
    assertThat(requests.inFlightBytes()).isZero();
    assertThat(shed.total(Bottleneck.MEMORY)).isZero();
  }

  @Test
  void turnsLeaveRoomForAScanToGrow() {
    assertThat(responses.tryAcquire(32 * MIB)).isTrue();
    var scans = Stream.generate(() -> waitingToRead("scan", 2 * MIB)).limit(20).toList();

    responses.release(32 * MIB);
    scans.getFirst().addResult(10 * MIB, RESPONSE_BYTES_MAX);

    assertThat(ends).hasSize(3);
  }

  @Test
  void smallReadsAndWritesPassReadsThatWaitForSlowClients() {
    assertThat(responses.tryAcquire(30 * MIB)).isTrue();
    waitingToRead("large", 8 * MIB);

    assertThat(reading(MIB / 2).needsTurn()).isFalse();
    assertThat(admission.newPermit(new RequestSize(4 * MIB, 1, true)).start(1)).isNull();
  }

  @Test
  void aRequestWhoseTurnDoesNotComeIsShedAndKeepsNothing() {
    assertThat(responses.tryAcquire(30 * MIB)).isTrue();
    waitingToRead("large", 8 * MIB);

    loop.advance(TIMEOUT);

    assertThat(ends).singleElement().asString().contains("responses have reached");
    assertThat(shed.total(Bottleneck.MEMORY)).isOne();
    assertThat(requests.inFlightBytes()).isZero();
    assertThat(admission.waiting()).isZero();
  }

  @Test
  void aRequestThatCanNeverFitDoesNotWait() {
    var permit = admission.newPermit(RequestSize.SMALL);

    assertThatThrownBy(() -> permit.addWorking(60 * MIB))
        .isInstanceOfSatisfying(
            RequestRefusedException.class,
            refused -> assertThat(refused.error()).isInstanceOf(RegionError.RequestTooLarge.class));
    assertThat(permit.needsTurn()).isFalse();
  }
}
