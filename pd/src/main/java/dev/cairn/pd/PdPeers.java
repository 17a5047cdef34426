package dev.cairn.pd;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.raft.InitialCluster;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/// The settings by which PD members find each other. All are empty for a standalone PD.
///
/// @param url the listen URL for other members, `http://host:port`; flag `--peer-urls`
/// @param advertiseUrl the URL advertised to other members, if different; flag
///   `--advertise-peer-urls`
/// @param initialCluster the initial members including this one, `name=http://host:port,...`; flag
///   `--initial-cluster`
/// @param join client URLs of a running cluster to join, `http://host:port,...`; flag `--join`
public record PdPeers(String url, String advertiseUrl, String initialCluster, String join) {
  /// A standalone PD.
  public static final PdPeers NONE = new PdPeers("", "", "", "");

  public PdPeers {
    require(
        initialCluster.isBlank() || join.isBlank(),
        "--initial-cluster and --join are mutually exclusive: the first creates a cluster, the second joins one");
  }

  /// Parses the initial members. Throws [CairnException]: CONFIG_INVALID.
  InitialCluster initialMembers(String name) {
    var urls = new TreeMap<String, String>();
    for (var entry : initialCluster.split(",", -1)) {
      if (!entry.isBlank()) {
        int equals = entry.indexOf('=');
        require(
            equals > 0,
            "--initial-cluster '"
                + initialCluster
                + "' must have the form pd1=http://host:port,pd2=...");
        var member = entry.substring(0, equals).strip();
        var address = ClientUrl.parse("--initial-cluster", entry.substring(equals + 1).strip());
        require(
            urls.put(member, address.toString()) == null,
            "--initial-cluster lists '" + member + "' twice");
      }
    }
    if (urls.isEmpty()) {
      urls.put(name, url.isEmpty() ? "" : advertisedPeerUrl());
    }
    return new InitialCluster(name, urls);
  }

  /// The `--join` URLs; empty for an initial member. Throws [CairnException]: CONFIG_INVALID.
  List<URI> joinUrls() {
    return Arrays.stream(join.split(",", -1))
        .filter(entry -> !entry.isBlank())
        .map(entry -> URI.create(ClientUrl.parse("--join", entry.strip()).toString()))
        .toList();
  }

  /// The peer listen URL. Throws [CairnException] (CONFIG_INVALID) if it is not set.
  URI listenUrl() {
    require(!url.isEmpty(), "--peer-urls is required in a PD cluster with several members");
    return URI.create(ClientUrl.parse("--peer-urls", url).toString());
  }

  /// The advertised peer URL. Throws [CairnException] (CONFIG_INVALID) if there is none.
  String advertisedPeerUrl() {
    var flag = "--advertise-peer-urls";
    if (!advertiseUrl.isEmpty()) {
      return ClientUrl.parse(flag, advertiseUrl).toString();
    }
    var listen = ClientUrl.parse("--peer-urls", listenUrl().toString());
    require(
        !listen.isWildcard(),
        "--peer-urls is a wildcard address (%s): set %s to a URL that other members can reach"
            .formatted(listen, flag));
    return listen.toString();
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, message);
    }
  }
}
