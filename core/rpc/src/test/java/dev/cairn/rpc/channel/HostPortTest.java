package dev.cairn.rpc.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HostPortTest {
  @ParameterizedTest
  @CsvSource({
    "127.0.0.1:2379, 127.0.0.1:2379",
    "http://pd1:2379, pd1:2379",
    "https://pd1:2379/pd/api/v1, pd1:2379",
    "[::1]:20160, [::1]:20160",
    "store:0, store:0"
  })
  void plainAddressesAndUrlsAreParsed(String text, String same) {
    assertThat(HostPort.parse(text, "--addr").toString()).isEqualTo(same);
  }

  @Test
  void anIpv6AddressLosesItsBrackets() {
    assertThat(HostPort.parse("[::1]:20160", "--addr")).isEqualTo(new HostPort("::1", 20160));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "pd", ":2379", "pd:", "pd:x", "pd:65536", "pd:-1", "http://"})
  void anInvalidAddressIsRejectedWithItsSettingName(String text) {
    assertThatThrownBy(() -> HostPort.parse(text, "--addr"))
        .isInstanceOfSatisfying(
            CairnException.class,
            thrown -> assertThat(thrown.code()).isEqualTo(ErrorCode.CONFIG_INVALID))
        .hasMessageContaining("--addr");
  }

  @ParameterizedTest
  @ValueSource(strings = {"my_pd:2379", "a b:2379", "fd00::1", "[fd00::1:2379", "[fd00::1]"})
  void aHostThatNoClientCanConnectToIsRejectedAsATarget(String text) {
    assertThatThrownBy(() -> HostPort.parseTarget(text, "--pd"))
        .isInstanceOf(CairnException.class)
        .hasMessageContainingAll("--pd", text);
  }

  @ParameterizedTest
  @CsvSource({
    "0.0.0.0:1, true",
    "[::]:1, true",
    "[::0]:1, true",
    "[0:0:0:0:0:0:0:0]:1, true",
    "[::1]:1, false",
    "10.0.0.0:1, false"
  })
  void aWildcardIsRecognizedInEverySpelling(String text, boolean isWildcard) {
    assertThat(HostPort.parseTarget(text, "--addr").isWildcard()).isEqualTo(isWildcard);
  }

  @Test
  void theIpv6AddressOfASocketIsPrintedInBrackets() {
    assertThat(HostPort.of(new InetSocketAddress(InetAddress.ofLiteral("::1"), 7)))
        .hasToString("[0:0:0:0:0:0:0:1]:7");
  }
}
