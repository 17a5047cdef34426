package dev.cairn.rpc.channel;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.env.Disk;
import io.netty.resolver.HostsFileEntriesProvider;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Resolves names from the file that replaces DNS if `jdk.net.hosts.file` is set. The JVM matches
/// its names exactly, so only reading the file gets past the JVM's cache.
record HostsFile(Disk disk, Path path) implements HostLookup.SystemResolver {
  /// The resolver that agrees with this JVM's.
  static HostLookup.SystemResolver orDns(Disk disk) {
    var path = System.getProperty("jdk.net.hosts.file");
    return path == null ? InetAddress::getAllByName : new HostsFile(disk, Path.of(path));
  }

  @Override
  public InetAddress[] resolve(String host) throws UnknownHostException {
    try (var file = disk.openForRead(path)) {
      var bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(bytes, 0);
      var text = UTF_8.decode(bytes.flip()).toString();
      var entries = HostsFileEntriesProvider.parser().parse(new StringReader(text));
      var name = host.toLowerCase(Locale.ROOT);
      var found = new ArrayList<>(entries.ipv4Entries().getOrDefault(name, List.of()));
      found.addAll(entries.ipv6Entries().getOrDefault(name, List.of()));
      return found.isEmpty() ? InetAddress.getAllByName(host) : found.toArray(InetAddress[]::new);
    } catch (IOException unreadable) {
      // The JVM has the last answer, or reports the error.
      return InetAddress.getAllByName(host);
    }
  }
}
