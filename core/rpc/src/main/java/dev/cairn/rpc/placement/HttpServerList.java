package dev.cairn.rpc.placement;

import dev.cairn.rpc.channel.HostPort;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The HTTP servers that `cairn cluster` or the operator has started. PD only stores this list.
/// Blocking.
public record HttpServerList(PdClient pd) {
  /// The status address of each server, by its address.
  public Map<HostPort, HostPort> read() {
    var servers = new LinkedHashMap<HostPort, HostPort>();
    directory().find("").forEach((address, status) -> servers.put(parse(address), parse(status)));
    return servers;
  }

  public void add(HostPort address, HostPort statusAddress) {
    directory().put(address.toString(), statusAddress.toString());
  }

  /// @param mayReturn whether to keep the address among the [#tombstones]
  public void remove(HostPort address, boolean mayReturn) {
    if (mayReturn) {
      removed().put(address.toString(), "");
    }
    directory().delete(address.toString());
  }

  /// The servers that were removed while their hosts were down.
  public List<HostPort> tombstones() {
    return removed().find("").keySet().stream().map(HttpServerList::parse).toList();
  }

  private EtcdDirectory removed() {
    return new EtcdDirectory(pd, "/cairn/removed-http-servers/");
  }

  private static HostPort parse(String address) {
    return HostPort.parseTarget(address, "an HTTP server's address in PD");
  }

  private EtcdDirectory directory() {
    return new EtcdDirectory(pd, "/cairn/http-servers/");
  }
}
