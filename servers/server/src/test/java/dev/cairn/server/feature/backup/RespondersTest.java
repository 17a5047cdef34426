package dev.cairn.server.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.full.RangeOutcome;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.StoredKeys;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import kvproto.backup.BackupResponse;
import org.junit.jupiter.api.Test;

final class RespondersTest {
  private final List<BackupResponse> sent = new ArrayList<>();
  private final StreamObserver<BackupResponse> out =
      new StreamObserver<>() {
        @Override
        public void onNext(BackupResponse response) {
          sent.add(response);
        }

        @Override
        public void onError(Throwable failure) {
          throw new AssertionError(failure);
        }

        @Override
        public void onCompleted() {}
      };

  @Test
  void brRetriesOnlyATransientFailure() {
    var responder = new BrResponder(out, RawFormat.V1);

    responder.onOutcome(new RangeOutcome.Failed("SlowDown", true));
    responder.onOutcome(new RangeOutcome.Failed("AccessDenied"));

    assertThat(sent)
        .map(response -> response.getError().hasRegionError())
        .containsExactly(true, false);
    assertThat(sent.getFirst().getError().getMsg())
        .contains("SlowDown")
        .doesNotContain("context canceled");
  }

  @Test
  void aCommandOfAnEarlierReleaseGetsAnErrorForAnIncompleteSegment() {
    var damaged = List.of(StoredKeys.of(Key.of("user/1").bytes()));
    var segment = new FullManifest.Segment(KeyRange.ALL, Position.ZERO, 0, List.of(), damaged);

    new BackupResponder(out, 1, RawFormat.V1, false).onOutcome(new RangeOutcome.Done(segment));

    assertThat(sent.getFirst().hasCairnSegment()).isFalse();
    assertThat(sent.getFirst().getError().getMsg()).contains("user/1");
  }
}
