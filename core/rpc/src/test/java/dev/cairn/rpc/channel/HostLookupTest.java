package dev.cairn.rpc.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolverProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HostLookupTest {
  private static final String HOST = "store-1.example";

  private final ManualClock clock = new ManualClock();

  private static InetAddress[] address(int last) throws UnknownHostException {
    return new InetAddress[] {InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last})};
  }

  private List<InetAddress> resolveLater(HostLookup lookup, String host)
      throws UnknownHostException {
    clock.advance(Duration.ofMillis(500));
    var found = new ArrayList<InetAddress>();
    lookup.resolve(host, found::addAll);
    return found;
  }

  @ParameterizedTest
  @CsvSource({"store-1.example, 64", "1-PD, 4", "n1, 2"})
  void aNameHasABoundedNumberOfSpellings(String host, int count) throws UnknownHostException {
    var asked = new HashSet<String>();
    var lookup =
        new HostLookup(
            clock,
            name -> {
              asked.add(name);
              return address(1);
            });
    for (int i = 0; i < 200; i++) {
      assertThat(resolveLater(lookup, host)).containsExactly(address(1));
    }
    assertThat(asked).hasSize(count).allMatch(host::equalsIgnoreCase);
  }

  @Test
  void aHostsFileThatMatchesExactlyStillOverridesDns() throws UnknownHostException {
    var lookup = new HostLookup(clock, name -> address(name.equals(HOST) ? 1 : 2));
    for (int i = 0; i < 200; i++) {
      assertThat(resolveLater(lookup, HOST)).containsExactly(address(1));
    }
  }

  @Test
  void theCachedAddressServesWhileDnsFails() throws UnknownHostException {
    var isDown = new AtomicBoolean();
    var lookup =
        new HostLookup(
            clock,
            name -> {
              if (isDown.get() && !name.equals(HOST)) {
                throw new UnknownHostException(name);
              }
              return address(1);
            });
    assertThat(resolveLater(lookup, HOST)).containsExactly(address(1));
    isDown.set(true);
    assertThat(resolveLater(lookup, HOST)).containsExactly(address(1));
  }

  /// The child's caches outlast the test, so it ends only if the channel bypasses them.
  @ParameterizedTest
  @ValueSource(strings = {"jdk.net.hosts.file", MovingHost.ZONE_PROPERTY})
  @Tag("full")
  void aChannelFollowsAHostToItsNewAddress(String source, @TempDir Path directory)
      throws IOException, InterruptedException {
    var services = Files.createDirectories(directory.resolve("META-INF/services"));
    Files.writeString(
        services.resolve(InetAddressResolverProvider.class.getName()),
        MovingHost.FakeDns.class.getName());
    var output = directory.resolve("output");
    var child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-D" + source + "=" + directory.resolve("hosts"),
                "-Dsun.net.inetaddr.ttl=3600",
                "-Dnetworkaddress.cache.ttl=3600",
                "-cp",
                directory + File.pathSeparator + System.getProperty("java.class.path"),
                MovingHost.class.getName(),
                source)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(child.waitFor(1, TimeUnit.MINUTES)).as("%s", Files.readString(output)).isTrue();
      assertThat(child.exitValue()).as("%s", Files.readString(output)).isZero();
    } finally {
      child.destroyForcibly();
    }
  }
}
