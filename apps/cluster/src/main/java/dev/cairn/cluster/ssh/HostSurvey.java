package dev.cairn.cluster.ssh;

import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.Longs;
import dev.cairn.cluster.plan.Server;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// The facts that `survey.sh` has printed about a host.
///
/// @param facts the fields of each line, the first of which names the fact
/// @param sent when the script was sent, by the local clock
/// @param received when its output had arrived
record HostSurvey(String host, List<List<String>> facts, Instant sent, Instant received) {
  private static final int HEX_DIGITS_PER_WORD = 8;

  /// A Java installation.
  ///
  /// @param source `JAVA_HOME`, `PATH` or `other`
  record Java(String source, long version, String home) {}

  /// A directory that need not exist.
  ///
  /// @param existing the directory, or its nearest parent that exists
  /// @param access to `existing`: `writable`, `read-only` or `no-directory`
  /// @param content `empty`, `data` of a server, or other `files`
  record Directory(
      String existing,
      String access,
      String content,
      long freeBytes,
      String fileSystem,
      Duration syncLatency) {}

  static HostSurvey parse(String host, List<String> lines, Instant sent, Instant received) {
    return new HostSurvey(
        host,
        lines.stream().map(line -> Splitter.on('\t').splitToList(line)).toList(),
        sent,
        received);
  }

  /// The fields after the name. A login script may print other lines.
  private Stream<List<String>> rows(String name, int fields) {
    return facts.stream()
        .filter(row -> row.getFirst().equals(name) && row.size() == fields + 1)
        .map(row -> row.subList(1, row.size()));
  }

  boolean has(String name) {
    return rows(name, 0).findAny().isPresent();
  }

  List<String> values(String name) {
    return rows(name, 1).map(row -> HostText.escape(row.getFirst())).toList();
  }

  /// Empty if the host has not printed it.
  String value(String name) {
    return values(name).stream().findFirst().orElse("");
  }

  List<Java> javas() {
    return rows("java", 3)
        .map(row -> new Java(row.get(0), number(row.get(1)), HostText.escape(row.get(2))))
        .toList();
  }

  Optional<Directory> directory(String path) {
    return rows("directory", 7)
        .filter(row -> row.getFirst().equals(path))
        .findFirst()
        .map(row ->
            new Directory(
                HostText.escape(row.get(1)),
                row.get(2),
                row.get(3),
                number(row.get(4)) * 1024,
                HostText.escape(row.get(5)),
                Duration.of(number(row.get(6)), ChronoUnit.MICROS)));
  }

  /// What supervises the server: `unit`, `script` or `none`. Empty if it has no process.
  Optional<String> supervisor(Server server) {
    return rows("running", 2)
        .filter(row -> row.getFirst().equals(server.name()))
        .map(List::getLast)
        .findFirst();
  }

  /// Whether a socket listens at the port, on an address that overlaps `listenHost`.
  boolean isListening(String listenHost, int port) {
    var own =
        Stream.concat(
                Stream.of(listenHost),
                rows("address", 2)
                    .filter(row -> row.getFirst().equals(listenHost))
                    .map(List::getLast))
            .filter(InetAddresses::isInetAddress)
            .map(InetAddresses::forString)
            .toList();
    return rows("listener", 2)
        .filter(row -> HexFormat.fromHexDigits(row.getLast()) == port)
        .map(row -> address(row.getFirst()))
        .anyMatch(other ->
            other.isAnyLocalAddress()
                || own.contains(other)
                || own.stream().anyMatch(InetAddress::isAnyLocalAddress));
  }

  /// Linux prints an address as 32-bit words, in the little-endian order of the supported hosts.
  private static InetAddress address(String hex) {
    var bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < hex.length(); i += HEX_DIGITS_PER_WORD) {
      bytes.putInt(HexFormat.fromHexDigits(hex, i, i + HEX_DIGITS_PER_WORD));
    }
    try {
      return InetAddress.getByAddress(bytes.array());
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("not an address: " + hex, e);
    }
  }

  /// The bounds of how far the host's clock is ahead of the local one. Delays only widen them.
  record ClockOffset(Duration min, Duration max) {}

  Optional<ClockOffset> clockOffset() {
    var readings =
        values("clock").stream()
            .filter(text -> text.matches("\\d{1,18}"))
            .map(text -> Instant.EPOCH.plus(number(text), ChronoUnit.MICROS))
            .toList();
    return readings.size() != 2
        ? Optional.empty()
        : Optional.of(
            new ClockOffset(
                Duration.between(received, readings.getLast()),
                Duration.between(sent, readings.getFirst())));
  }

  /// The hard limit.
  long openFilesMax() {
    return Objects.requireNonNullElse(Longs.tryParse(value("open-files")), Long.MAX_VALUE);
  }

  private static long number(String text) {
    return Objects.requireNonNullElse(Longs.tryParse(text), 0L);
  }
}
