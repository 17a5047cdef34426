package dev.cairn.pd;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.config.PdConfig;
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

/// Parses the keys by which PD members find each other. All are empty for a standalone PD.
record PdPeers(PdConfig config) {
  /// Parses the initial members. Throws [CairnException]: CONFIG_INVALID.
  InitialCluster initialMembers() {
    var name = config.name();
    var urls = listedUrls();
    if (urls.isEmpty()) {
      urls.put(name, config.peerUrls().isEmpty() ? "" : advertisedPeerUrl());
    }
    return new InitialCluster(name, urls);
  }

  private SortedMap<String, String> listedUrls() {
    var urls = new TreeMap<String, String>();
    for (var entry : config.initialCluster().split(",", -1)) {
      if (!entry.isBlank()) {
        int equals = entry.indexOf('=');
        require(
            equals > 0,
            "--initial-cluster '"
                + config.initialCluster()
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

  /// The addresses that the flags suggest to this member, whose record is `stored`.
  PeerHints hints(Member stored) {
    var listed = listedUrls();
    var own = new LinkedHashSet<String>();
    if (!config.peerUrls().isEmpty() && !config.advertisePeerUrls().isEmpty()) {
      own.add(address(advertisedPeerUrl()));
    } else if (!config.peerUrls().isEmpty()) {
      // The listen address comes last, as other members may not be able to reach it.
      Optional.ofNullable(listed.get(config.name())).map(PdPeers::address).ifPresent(own::add);
      stored.peerAddress().ifPresent(own::add);
      var listen = ClientUrl.parse("--peer-urls", config.peerUrls());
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

  /// The record that this member reports. Without peer URLs in it, the recorded ones are kept. The
  /// listen URL never replaces a recorded URL, as other members may not be able to reach it.
  Member withUrls(Member stored, ClientUrl client) {
    boolean shouldUpdate =
        !config.advertisePeerUrls().isEmpty()
            || (stored.peerUrls().isEmpty() && !config.peerUrls().isEmpty());
    return stored
        .withClientUrls(List.of(client.toString()))
        .withPeerUrls(shouldUpdate ? List.of(advertisedPeerUrl()) : List.of());
  }

  private static String address(String url) {
    return URI.create(url).getAuthority();
  }

  /// The `--join` URLs; empty for an initial member. Throws [CairnException]: CONFIG_INVALID.
  List<URI> joinUrls() {
    return Arrays.stream(config.join().split(",", -1))
        .filter(entry -> !entry.isBlank())
        .map(entry -> URI.create(ClientUrl.parse("--join", entry.strip()).toString()))
        .toList();
  }

  /// The peer listen URL. Throws [CairnException] (CONFIG_INVALID) if it is not set.
  URI listenUrl() {
    require(
        !config.peerUrls().isEmpty(),
        "--peer-urls is required in a PD cluster with several members");
    return URI.create(ClientUrl.parse("--peer-urls", config.peerUrls()).toString());
  }

  /// The advertised peer URL. Throws [CairnException] (CONFIG_INVALID) if there is none.
  String advertisedPeerUrl() {
    var flag = "--advertise-peer-urls";
    if (!config.advertisePeerUrls().isEmpty()) {
      return ClientUrl.parse(flag, config.advertisePeerUrls()).toString();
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
