package dev.cairn.server.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.cairn.engine.replicated.Epoch;
import dev.cairn.store.inspect.RegionChecksum;
import dev.cairn.store.region.ApplyState;
import java.util.List;
import kvproto.debugpb.GetRegionPropertiesResponse;
import kvproto.debugpb.Property;
import org.junit.jupiter.api.Test;

final class PeerPropertiesTest {
  @Test
  void propertiesSurviveARoundTrip() {
    var checksums =
        List.of(
            new RegionChecksum(new ApplyState(7, 6), new Epoch(1, 2), -1, 3, 4),
            new RegionChecksum(new ApplyState(9, 8), new Epoch(5, 6), 0x7F, 1L << 40, 1L << 50));
    for (var properties :
        List.of(
            new PeerProperties(3, true, 12, 3, checksums),
            new PeerProperties(3, false, 1, 0, List.of()),
            new PeerProperties(0, false, 0, 0, List.of()))) {
      assertThat(PeerProperties.fromProto(properties.toProto())).isEqualTo(properties);
    }
  }

  @Test
  void aMissingPeerIsNotTheLeader() {
    assertThat(new PeerProperties(0, false, 0, 0, List.of()).isLeader()).isFalse();
    assertThat(new PeerProperties(2, true, 1, 2, List.of()).isLeader()).isTrue();
    assertThat(new PeerProperties(2, true, 1, 3, List.of()).isLeader()).isFalse();
  }

  @Test
  void unknownPropertiesAreIgnoredAndMalformedOnesRejected() {
    var other = Property.newBuilder().setName("mvcc.num_rows").setValue("12");
    var response = GetRegionPropertiesResponse.newBuilder().addProps(other);
    assertThat(PeerProperties.fromProto(response.build()).peer()).isZero();
    response.addProps(Property.newBuilder().setName("checksum.5").setValue("1 2 3"));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PeerProperties.fromProto(response.build()))
        .withMessageContaining("3 fields");
  }
}
