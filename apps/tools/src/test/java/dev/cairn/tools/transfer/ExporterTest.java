package dev.cairn.tools.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.internal.raw.RawExpiry;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The expiry times that an export writes.
final class ExporterTest {
  /// A TTL is unsigned on the wire, so the largest ones are negative here.
  @ParameterizedTest
  @ValueSource(longs = {9_999_999_999L, Long.MAX_VALUE, -1_800_000_000L})
  void aTtlBeyondTheRangeOfTheFormatNeverExpires(long seconds) {
    assertThat(
            ExpiringPairs.expiresAt(new RawExpiry(Duration.ofSeconds(seconds), 0), 1_800_000_000L))
        .isEqualTo(ExportLine.Pair.NEVER);
  }
}
