package dev.cairn.tools.replicate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.placement.BreakClient;
import dev.cairn.rpc.testing.FakePd;
import dev.cairn.tools.fence.WriteFence;
import dev.cairn.tools.fence.WriteFences;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The primary may be TiKV, whose PD has none of Cairn's own services.
final class TikvPrimaryTest {
  @AutoClose private final FakePd pd = new FakePd();

  @AutoClose
  private final ClusterConnection connection =
      ClusterConnection.connect(List.of(pd.address()), Duration.ofSeconds(30), 1);

  @Test
  void itCannotBeFenced() {
    var slot = new FenceSlot(new WriteFences(connection), WriteFence.WHOLE_CLUSTER, "");
    assertThat(slot.read().unavailable()).contains("has no write fences");
  }

  @Test
  void itHasNoBreaksInHistory() {
    assertThat(PdDenials.orElse(new BreakClient(connection.pd()).after(1), List.of())).isEmpty();
  }

  @Test
  void itListsNoDefinitions() {
    var site = new Site(List.of(pd.address()), connection, null, null, null, null);
    assertThat(site.findDefinitions()).isEmpty();
  }
}
