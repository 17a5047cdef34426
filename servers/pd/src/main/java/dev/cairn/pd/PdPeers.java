package dev.cairn.pd;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.PeerHints;
import dev.cairn.pd.metadata.raft.InitialCluster;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The settings by which PD members find each other. All are empty for a standalone PD.
///
/// @param url the listen URL for other members, `http://host:port`; flag `--peer-urls`
/// @param advertiseUrl the URL advertised to other members, if different; flag
///   `--advertise-peer-urls`
/// @param initialCluster the initial members including this one, `name=http://host:port,...`; flag
///   `--initial-cluster`
/// @param join client URLs of a running cluster to join, `http://host:port,...`; flag `--join`
/// @param forceNewCluster whether to continue the stored cluster with only this member; flag
///   `--force-new-cluster`
public record PdPeers(
    String url, String advertiseUrl, String initialCluster, String join, boolean forceNewCluster) {
  /// A standalone PD.
  public static final PdPeers NONE = new PdPeers("", "", "", "");

  public PdPeers {
    require(
        initialCluster.isBlank() || join.isBlank(),
        "--initial-cluster and --join are mutually exclusive: the first creates a cluster, the second joins one");
  }

  /// Without `--force-new-cluster`.
  public PdPeers(String url, String advertiseUrl, String initialCluster, String join) {
    this(url, advertiseUrl, initialCluster, join, false);
  }

  /// Parses the initial members. Throws [CairnException]: CONFIG_INVALID.
  InitialCluster initialMembers(String name) {
    var urls = listedUrls();
    if (urls.isEmpty()) {
      urls.put(name, url.isEmpty() ? "" : advertisedPeerUrl());
    }
    return new InitialCluster(name, urls);
  }

  private SortedMap<String, String> listedUrls() {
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
    return urls;
  }

  /// The addresses that the flags suggest to the member `name`, whose record is `stored`.
  PeerHints hints(String name, Member stored) {
    var listed = listedUrls();
    var own = new LinkedHashSet<String>();
    if (!url.isEmpty() && !advertiseUrl.isEmpty()) {
      own.add(address(advertisedPeerUrl()));
    } else if (!url.isEmpty()) {
      // The listen address comes last, as other members may not be able to reach it.
      Optional.ofNullable(listed.get(name)).map(PdPeers::address).ifPresent(own::add);
      stored.peerAddress().ifPresent(own::add);
      var listen = ClientUrl.parse("--peer-urls", url);
      if (!listen.isWildcard()) {
        own.add(listen.address());
      }
    }
    return new PeerHints(
        List.copyOf(own),
        listed.values().stream().map(PdPeers::address).toList(),
        joinUrls().stream().map(URI::getAuthority).toList());
  }

  /// A warning for each entry of `--initial-cluster` that differs from the stored `members`.
  List<String> mismatches(List<Member> members) {
    var warnings = new ArrayList<String>();
    listedUrls()
        .forEach((name, listed) -> {
          var member = members.stream().filter(one -> one.name().equals(name)).findFirst();
          if (member.isEmpty()) {
            warnings.add(
                "--initial-cluster lists '%s', which is not a member according to the data directory; the flag cannot add members, use --join for that"
                    .formatted(name));
          } else if (!member.get().peerAddress().equals(Optional.of(address(listed)))) {
            warnings.add(
                "--initial-cluster lists '%s' at %s, but its recorded peer URL is %s; the listed URL is used only if the member answers there"
                    .formatted(name, listed, member.get().peerUrls()));
          }
        });
    return warnings;
  }

  private static String address(String url) {
    return URI.create(url).getAuthority();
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
