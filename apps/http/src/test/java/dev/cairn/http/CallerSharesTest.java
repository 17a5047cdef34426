package dev.cairn.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.http.wire.ApiException;
import dev.cairn.http.wire.CallerShares;
import dev.cairn.http.wire.RequestMemory;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

final class CallerSharesTest {
  private static final int RESERVE = 16 << 10;

  private final CallerShares shares = new CallerShares("units", 90);

  private void assertCanTakeExactly(String caller, long amount) {
    shares.acquire(caller, amount);
    assertThatThrownBy(() -> shares.acquire(caller, 1))
        .hasMessageStartingWith("'" + caller + "' would exceed its share");
  }

  @Test
  void eachNameLeavesSomeForTheNext() {
    assertCanTakeExactly("a", 60);
    assertCanTakeExactly("b", 20);
    assertCanTakeExactly("c", 7);
    shares.release("a", 60);
    shares.release("c", 7);
    assertCanTakeExactly("b", 40);
  }

  @Test
  void theEventOfAWatchWaitsForItsTurn() throws InterruptedException {
    shares.acquire("a", 50);
    var event =
        new FutureTask<>(() -> {
          try (var memory = new RequestMemory(shares, "a")) {
            memory.awaitEvent(RESERVE + 20);
            return true;
          }
        });
    var watch = Thread.ofPlatform().start(event);
    while (watch.getState() != Thread.State.WAITING && watch.isAlive()) {
      Thread.onSpinWait();
    }
    assertThat(event).isNotDone();
    shares.release("a", 50);
    watch.join();
    assertThat(event.resultNow()).isTrue();
    assertCanTakeExactly("a", 60);
  }

  @Test
  void manyNamesCanUseTheWholeCapacityButNoMore() {
    for (int i = 0; i < 90; i++) {
      shares.acquire("name " + i, 1);
    }
    assertCanTakeExactly("last", 0);
  }

  @Test
  void aRequestWithoutAuthenticationGetsNoShare() {
    try (var anonymous = RequestMemory.anonymous(shares)) {
      anonymous.reserve(RESERVE);
      assertThatThrownBy(() -> anonymous.reserve(1)).hasMessageContaining("at most 16 KiB");
    }
  }

  @Test
  void aSmallRequestNeedsNoShare() {
    try (var large = new RequestMemory(shares, "a");
        var small = new RequestMemory(shares, "a")) {
      large.reserve(RESERVE + 60);
      small.reserve(RESERVE);
      assertThatThrownBy(() -> small.reserve(1)).isInstanceOf(ApiException.class);
    }
    assertCanTakeExactly("a", 60);
  }

  @Test
  void anUnreadResultOfAWriteStopsOnlyTheNextWriteOfThatName() {
    try (var unread = new RequestMemory(shares, "a");
        var next = new RequestMemory(shares, "a");
        var other = new RequestMemory(shares, "b")) {
      assertThat(unread.reserveResultOf(() -> new byte[RESERVE + 100])).isNotEmpty();
      assertThatThrownBy(() ->
              next.reserveResultOf(() -> {
                throw new AssertionError("the write ran");
              }))
          .isInstanceOf(ApiException.class);
      assertThat(other.reserveResultOf(() -> new byte[1])).hasSize(1);
    }
    assertCanTakeExactly("a", 60);
  }
}
