package dev.cairn.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// The matrix on API V1, with all clients.
final class ClientMatrixV1IT extends ClientMatrix {
  ClientMatrixV1IT() {
    super(/* isApiV2= */ false, Client.values());
  }

  @Test
  void pythonsRawScanFailsAfterASplitInsteadOfReturningNothing() {
    var scan = Call.of("RAW_SCAN", "1raw/", "1raw0");
    var all = ClientDriver.ok(List.of("1raw/1", "1raw/2"));
    try (var driver = connect(Client.PYTHON, false)) {
      assertThat(driver.run(Call.of("RAW_BATCH_PUT", "1raw/1", "1raw/2")))
          .isEqualTo(ClientDriver.OK);
      assertThat(driver.run(scan)).isEqualTo(all);
      split("2");
      assertThat(driver.run(scan)).startsWith(ClientDriver.ERROR).contains("connect again");
    }
    try (var driver = connect(Client.PYTHON, false)) {
      assertThat(driver.run(scan)).isEqualTo(all);
    }
  }
}
