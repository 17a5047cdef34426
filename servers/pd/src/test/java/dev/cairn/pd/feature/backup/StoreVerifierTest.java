package dev.cairn.pd.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.rpc.placement.StoreToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import kvproto.cairnpb.LogTaskHeartbeatRequest;
import org.junit.jupiter.api.Test;

final class StoreVerifierTest {
  private static final StoreToken NO_TOKEN =
      StoreToken.in(LogTaskHeartbeatRequest.getDefaultInstance());

  private final StoreToken token = StoreToken.random();
  private final Map<Long, String> addresses = new HashMap<>(Map.of(1L, "store-1:20160"));
  private final List<CompletableFuture<ByteString>> reads = new ArrayList<>();
  private final StoreVerifier verifier =
      new StoreVerifier(
          store -> Optional.ofNullable(addresses.get(store)),
          _ -> {
            reads.add(new CompletableFuture<>());
            return reads.getLast();
          });

  /// The refusal of `claimed` while store 1 shows `digest`.
  private Optional<String> refusal(StoreToken claimed, ByteString digest) {
    var refusal = verifier.refusal(1, claimed);
    reads.getLast().complete(digest);
    return refusal.resultNow();
  }

  @Test
  void aStoreIsVerifiedOnceAndOtherCallersAreRefused() {
    assertThat(refusal(token, token.digest())).isEmpty();
    assertThat(refusal(token, token.digest())).isEmpty();
    assertThat(reads).hasSize(1);

    assertThat(refusal(NO_TOKEN, token.digest())).get().asString().contains("not the process");
    assertThat(refusal(StoreToken.random(), token.digest())).isPresent();
  }

  @Test
  void theTokenOfARestartedStoreReplacesTheOldOne() {
    assertThat(refusal(token, token.digest())).isEmpty();
    var restarted = StoreToken.random();

    assertThat(refusal(restarted, restarted.digest())).isEmpty();
    assertThat(refusal(token, restarted.digest())).isPresent();
  }

  @Test
  void aCallerWithoutATokenIsRefused() {
    assertThat(refusal(NO_TOKEN, ByteString.EMPTY)).isPresent();
    assertThat(refusal(NO_TOKEN, token.digest())).isPresent();
  }

  @Test
  void aRemovedStoreIsRefusedAlthoughItWasVerified() {
    assertThat(refusal(token, token.digest())).isEmpty();
    addresses.clear();

    assertThat(refusal(token, token.digest())).hasValue("store 1 is not in the cluster");
  }

  @Test
  void callersShareOneReadAndAreRefusedIfItFails() {
    var callers = List.of(verifier.refusal(1, token), verifier.refusal(1, NO_TOKEN));
    assertThat(reads).hasSize(1);
    reads.getLast().completeExceptionally(new IOException("timed out"));

    assertThat(callers)
        .allSatisfy(caller ->
            assertThat(caller.resultNow().orElseThrow()).contains("store-1:20160", "timed out"));
    assertThat(refusal(token, token.digest())).isEmpty();
  }
}
