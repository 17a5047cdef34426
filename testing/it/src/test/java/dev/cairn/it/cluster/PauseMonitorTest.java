package dev.cairn.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.UnavailableException;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import kvproto.errorpb.EpochNotMatch;
import kvproto.errorpb.Error;
import kvproto.errorpb.NotLeader;
import kvproto.kvrpcpb.RawGetResponse;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.tikv.common.exception.GrpcException;
import org.tikv.common.exception.KeyException;

/// Tests which failures are repeated, with a scripted disturbance in place of a cluster.
final class PauseMonitorTest {
  private static final Optional<String> ELECTION = Optional.of("an election");

  private final List<Map<String, String>> entries = new ArrayList<>();
  private int attempts;

  private record Scripted(Optional<String> disturbance) implements DisturbanceMonitor {
    @Override
    public void close() {}
  }

  /// Runs steps that throw these failures in turn, and then succeed.
  private void run(Optional<String> disturbance, Throwable... failures) throws Throwable {
    PauseMonitor.repeat(
        () -> new Scripted(disturbance),
        entries::add,
        () -> {
          if (attempts++ < failures.length) {
            throw failures[attempts - 1];
          }
        });
  }

  private static RuntimeException timeout() {
    return Status.DEADLINE_EXCEEDED.asRuntimeException();
  }

  static List<Throwable> routingErrorsAndTimeouts() {
    return List.of(
        timeout(),
        Status.UNAVAILABLE.withDescription("not leader").asRuntimeException(),
        new TransientException("Region error", null),
        new CompletionException(new UnavailableException("timed out", null)),
        new GrpcException("retry is exhausted.", new GrpcException("not_leader")));
  }

  static List<Throwable> wrongResults() {
    return List.of(
        new AssertionError("wrong value"),
        new AssertionError("wrong error", timeout()),
        new CompletionException(new AssertionError("wrong error", timeout())),
        new ConditionTimeoutException("the value stayed wrong"),
        new IndexOutOfBoundsException(),
        Status.INTERNAL.asRuntimeException(),
        new ConflictException("write conflict", null),
        new GrpcException("retry is exhausted.", new KeyException("write conflict")));
  }

  @ParameterizedTest
  @MethodSource("routingErrorsAndTimeouts")
  void aRoutingErrorOrTimeoutDuringAnElectionIsRepeatedAndReported(Throwable failure)
      throws Throwable {
    run(ELECTION, failure);
    assertThat(attempts).isEqualTo(2);
    assertThat(entries)
        .containsExactly(Map.of("repeat", "attempt 1 of 3 failed during an election: " + failure));
  }

  @ParameterizedTest
  @MethodSource("wrongResults")
  void aWrongResultIsNotRepeatedEvenDuringAnElection(Throwable failure) {
    assertThatThrownBy(() -> run(ELECTION, failure)).isSameAs(failure);
    assertThat(entries).isEmpty();
  }

  @Test
  void aTimeoutWithoutADisturbanceIsNotRepeated() {
    var failure = timeout();
    assertThatThrownBy(() -> run(Optional.empty(), failure)).isSameAs(failure);
    assertThat(entries).isEmpty();
  }

  @Test
  void theThirdFailureIsThrown() {
    var third = timeout();
    assertThatThrownBy(() -> run(ELECTION, timeout(), timeout(), third)).isSameAs(third);
    assertThat(entries).hasSize(2);
  }

  @Test
  void onlyRegionErrorsThatAnElectionCausesAreTransient() {
    var notLeader = response(Error.newBuilder().setNotLeader(NotLeader.getDefaultInstance()));
    assertThatThrownBy(() -> TransientErrors.routed(notLeader))
        .isInstanceOf(TransientException.class);
    var stale = response(Error.newBuilder().setEpochNotMatch(EpochNotMatch.getDefaultInstance()));
    assertThat(TransientErrors.routed(stale)).isSameAs(stale);
  }

  private static RawGetResponse response(Error.Builder error) {
    return RawGetResponse.newBuilder().setRegionError(error).build();
  }

  @Test
  void anExpectedOrWrongErrorIsLeftToTheAssertion() {
    var expected = Status.UNAVAILABLE.withDescription("not leader").asRuntimeException();
    var wrong = Status.INTERNAL.asRuntimeException();
    assertThat(thrownBy(expected)).isSameAs(expected);
    assertThat(thrownBy(wrong)).isSameAs(wrong);
    assertThatThrownBy(() -> thrownBy(timeout())).isInstanceOf(TransientException.class);
  }

  private static Throwable thrownBy(RuntimeException failure) {
    return TransientErrors.thrownBy(
        () -> {
          throw failure;
        },
        "not leader");
  }
}
