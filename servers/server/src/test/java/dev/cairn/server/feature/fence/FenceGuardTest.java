package dev.cairn.server.feature.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.ByteString;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.server.handler.WriteGuard.Admitted;
import dev.cairn.server.handler.WriteGuard.NotReady;
import dev.cairn.server.handler.WriteGuard.Refused;
import dev.cairn.server.handler.WriteGuard.Verdict;
import dev.cairn.server.handler.WrittenKeys;
import java.util.List;
import kvproto.cairnpb.FenceInfo;
import kvproto.cairnpb.FenceSet;
import kvproto.kvrpcpb.Context;
import org.junit.jupiter.api.Test;

final class FenceGuardTest {
  private static final long TOKEN = 7;
  private static final FenceInfo CLUSTER =
      FenceInfo.newBuilder().setReason(FenceInfo.Reason.STANDBY).setToken(TOKEN).build();
  private static final FenceInfo KEYSPACE = CLUSTER.toBuilder().setKeyspaceId(2).build();

  private FenceGuard guard = new FenceGuard(/* hasKeyspaces= */ true, _ -> null, () -> {});

  private void enforce(long revision, FenceInfo... fences) {
    guard.enforce(
        FenceSet.newBuilder().setRevision(revision).addAllFences(List.of(fences)).build());
  }

  private static ByteString key(int keyspace) {
    return ByteString.copyFrom(new byte[] {'x', 0, 0, (byte) keyspace});
  }

  private static ByteString stored(int keyspace) {
    return ByteString.copyFrom(StoredKeys.of(key(keyspace).toByteArray()).bytes());
  }

  private Verdict write(long token, int keyspace) {
    var context = Context.newBuilder().setCairnFenceToken(token).build();
    return guard.admit(context, WrittenKeys.of(key(keyspace)));
  }

  private boolean isRefused(WrittenKeys keys) {
    return guard.admit(Context.getDefaultInstance(), keys) instanceof Refused;
  }

  @Test
  void noWriteIsAdmittedBeforeTheFencesAreKnown() {
    assertThat(write(0, 1)).isInstanceOf(NotReady.class);
    enforce(0);
    assertThat(write(0, 1)).isInstanceOf(Admitted.class);
  }

  @Test
  void aTokenIsValidOnlyUnderItsFence() {
    enforce(1, KEYSPACE);
    assertThat(write(TOKEN, 2)).isInstanceOf(Admitted.class);
    assertThat(List.of(write(0, 2), write(8, 2), write(TOKEN, 1)))
        .hasOnlyElementsOfType(Refused.class);

    enforce(2, CLUSTER.toBuilder().setToken(0).build(), KEYSPACE);
    assertThat(List.of(write(0, 1), write(TOKEN, 2))).hasOnlyElementsOfType(Refused.class);

    enforce(3);
    assertThat(write(TOKEN, 2)).asString().contains("has been removed");
  }

  @Test
  void aKeyspacesFenceRefusesEveryRequestWithOneOfItsKeys() {
    enforce(1, KEYSPACE);

    assertThat(isRefused(WrittenKeys.of(List.of(key(1), key(2)), key -> key))).isTrue();
    assertThat(isRefused(WrittenKeys.of(List.of(key(1), key(3)), key -> key))).isFalse();
    assertThat(isRefused(WrittenKeys.between(stored(1), ByteString.EMPTY))).isTrue();
    assertThat(isRefused(WrittenKeys.between(stored(1), stored(2)))).isFalse();
    assertThat(isRefused(WrittenKeys.between(stored(3), ByteString.EMPTY))).isFalse();
  }

  @Test
  void withApiV1NoKeyIsInAKeyspace() {
    guard = new FenceGuard(/* hasKeyspaces= */ false, _ -> null, () -> {});
    enforce(1, KEYSPACE);
    assertThat(write(0, 2)).isInstanceOf(Admitted.class);
  }

  @Test
  void aRevisionIsEnforcedWhenAllEarlierWritesHaveEnded() {
    enforce(1);
    var first = (Admitted) write(0, 1);
    var second = (Admitted) write(0, 1);
    enforce(2, CLUSTER);
    var third = (Admitted) write(TOKEN, 1);
    enforce(3);
    enforce(2, CLUSTER);
    assertThat(write(0, 1)).isInstanceOf(Admitted.class);

    first.release().run();
    first.release().run();
    assertThat(guard.enforcedRevision()).isEqualTo(1);
    second.<String>run(_ -> {}, callback -> callback.send("done"));
    assertThat(guard.enforcedRevision()).isEqualTo(2);
    assertThatIllegalStateException()
        .isThrownBy(() ->
            third.<String>run(
                _ -> {},
                _ -> {
                  throw new IllegalStateException("a bug");
                }));
    assertThat(guard.enforcedRevision()).isEqualTo(3);
  }
}
