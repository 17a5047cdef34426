package dev.cairn.pd.feature.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import kvproto.cairnpb.FenceInfo;
import org.junit.jupiter.api.Test;

final class FenceStoreTest {
  private static final FenceInfo STANDBY =
      FenceInfo.newBuilder().setReason(FenceInfo.Reason.STANDBY).setToken(7).build();

  private final MapMetaStore meta = new MapMetaStore();
  private long now = 100;
  private long changeId;
  private FenceStore fences = newLeader();

  private FenceStore newLeader() {
    return new FenceStore(meta, () -> ++now);
  }

  private long put(FenceInfo fence) {
    return fences.change(fence, /* remove= */ false, ++changeId);
  }

  private long remove(FenceInfo fence) {
    return fences.change(fence, /* remove= */ true, ++changeId);
  }

  private static FenceInfo withVersion(long version) {
    return STANDBY.toBuilder().setVersion(version).build();
  }

  private static FenceInfo inKeyspace(int id) {
    return STANDBY.toBuilder().setKeyspaceId(id).build();
  }

  @Test
  void onlyOneOfTwoChangesOfAVersionSucceeds() {
    long first = put(STANDBY);
    assertThat(put(STANDBY)).isZero();

    long second = put(withVersion(first));
    assertThat(remove(withVersion(first))).isZero();
    assertThat(fences.current().getFencesList()).containsExactly(withVersion(second));

    assertThat(remove(withVersion(second))).isGreaterThan(second);
    assertThat(remove(withVersion(second))).isZero();
    assertThat(put(STANDBY)).isGreaterThan(second);
  }

  @Test
  void theNextLeaderGivesARepeatedChangeItsFirstResult() {
    long version = put(STANDBY);
    long putId = changeId;
    long removal = remove(withVersion(version));
    fences = newLeader();

    assertThat(fences.change(STANDBY, /* remove= */ false, putId)).isEqualTo(version);
    assertThat(fences.change(withVersion(version), /* remove= */ true, changeId))
        .isEqualTo(removal);
    assertThat(fences.current().getFencesList()).isEmpty();
  }

  @Test
  void theClusterAndEachKeyspaceHaveTheirOwnFence() {
    put(inKeyspace(3));
    put(inKeyspace(0));
    put(STANDBY);

    assertThat(newLeader().current().getFencesList())
        .map(fence -> fence.toBuilder().clearVersion().build())
        .containsExactly(STANDBY, inKeyspace(0), inKeyspace(3));
  }

  @Test
  void onlyANewerCopyOfAStoreReplacesTheRecord() {
    long version = put(STANDBY);
    var fenced = fences.current();
    remove(withVersion(version));
    var removed = fences.current();
    var recovered = new FenceStore(new MapMetaStore(), () -> 1);

    recovered.restore(1, fenced);
    assertThat(recovered.current()).isEqualTo(fenced);
    recovered.restore(2, removed);
    recovered.restore(1, fenced);
    assertThat(recovered.current()).isEqualTo(removed);
    assertThat(recovered.change(STANDBY, /* remove= */ false, ++changeId))
        .isGreaterThan(removed.getRevision());
  }

  @Test
  void invalidFencesAndTooManyAreRefused() {
    var note = ByteString.copyFrom(new byte[FenceStore.NOTE_BYTES_MAX]);
    var longer = note.concat(ByteString.copyFromUtf8("x"));
    assertThatIllegalArgumentException().isThrownBy(() -> put(inKeyspace(-1)));
    assertThatIllegalArgumentException().isThrownBy(() -> put(FenceInfo.getDefaultInstance()));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> put(STANDBY.toBuilder().setNote(longer).build()));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> {
          for (int id = 0; id <= FenceStore.TOTAL_BYTES_MAX / note.size(); id++) {
            put(inKeyspace(id).toBuilder().setNote(note).build());
          }
        })
        .withMessageContaining("remove unused ones");
  }
}
