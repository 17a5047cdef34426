package dev.cairn.rpc.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

final class GetStoreResponseParserTest {
  @Test
  void theTrailerMarksAPurgedStore() {
    var trailers = new Metadata();
    trailers.put(StoreLookup.Tombstone.TRAILER, "true");
    var status = Status.UNKNOWN.withDescription("invalid store ID 5, not found");
    assertThat(
            GetStoreResponseParser.parse(5, null, PdCaller.failure("GetStore", status, trailers)))
        .isEqualTo(new StoreLookup.Tombstone(5));
  }
}
