package dev.cairn.it.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import java.util.function.LongSupplier;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.PrewriteRequest;

/// Writes as a client that ends right after its async commit.
final class AsyncCommits {
  private AsyncCommits() {}

  /// Leaves the expired locks of a commit that has succeeded, and returns its start ts.
  static long abandon(
      RolesFixture cluster, LongSupplier timestamps, ByteString primary, ByteString secondary) {
    long startTs = timestamps.getAsLong();
    var prewrite =
        PrewriteRequest.newBuilder()
            .setContext(cluster.context(primary))
            .addMutations(Mutation.newBuilder().setKey(primary).setValue(primary))
            .addMutations(Mutation.newBuilder().setKey(secondary).setValue(secondary))
            .setPrimaryLock(primary)
            .addSecondaries(secondary)
            .setUseAsyncCommit(true)
            .setStartVersion(startTs);
    assertThat(Calls.unary(cluster.storeChannel("admin", false), prewrite.build()).toString())
        .doesNotContain("error");
    await().until(() -> timestamps.getAsLong() > startTs + Timestamps.ofMillis(2));
    return startTs;
  }
}
