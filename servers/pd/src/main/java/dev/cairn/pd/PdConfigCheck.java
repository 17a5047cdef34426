package dev.cairn.pd;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.channel.HostPort;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Checks a member's URLs as its start would, without opening anything.
public final class PdConfigCheck {
  private PdConfigCheck() {}

  /// Throws [CairnException] with CONFIG_INVALID.
  public static void check(PdConfig config, Disk disk) {
    var listen = ClientUrl.parse("--client-urls", config.clientUrl());
    if (!config.advertiseClientUrl().isEmpty()) {
      var _ = ClientUrl.parse("--advertise-client-urls", config.advertiseClientUrl());
    } else if (listen.isWildcard()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "--client-urls is a wildcard address (%s): set --advertise-client-urls to a URL that clients can reach"
              .formatted(listen));
    }
    checkPeers(config, disk);
    config.extension().security().encryption().check();
  }

  /// The hosts that the member's certificate must list.
  public static List<String> advertisedHosts(PdConfig config) {
    var client =
        config.advertiseClientUrl().isEmpty() ? config.clientUrl() : config.advertiseClientUrl();
    var peers = config.peers();
    var peer = peers.advertiseUrl().isEmpty() ? peers.url() : peers.advertiseUrl();
    return Stream.of(client, peer)
        .filter(url -> !url.isEmpty())
        .map(url -> ClientUrl.parse("an advertised URL", url))
        .filter(url -> !url.isWildcard())
        .map(ClientUrl::socketHost)
        .toList();
  }

  /// The addresses on which the member listens, by their settings.
  public static Map<String, HostPort> listenAddresses(PdConfig config) {
    var addresses = new TreeMap<String, HostPort>();
    Map.of("client-urls", config.clientUrl(), "peer-urls", config.peers().url())
        .forEach((setting, text) -> {
          if (!text.isEmpty()) {
            var url = ClientUrl.parse("--" + setting, text);
            addresses.put(setting, new HostPort(url.socketHost(), url.port()));
          }
        });
    return addresses;
  }

  static CairnException nothingToForce(PdConfig config) {
    return new CairnException(
        ErrorCode.CONFIG_INVALID,
        "--force-new-cluster needs the data directory of a surviving member, but %s has no data; if no member survives, start without the flag and run 'cairn pd-recover'"
            .formatted(config.dataDir()));
  }

  private static void checkPeers(PdConfig config, Disk disk) {
    var peers = config.peers();
    // An existing data directory has the members, and takes precedence.
    boolean isNew = !disk.exists(config.dataDir());
    if (isNew && peers.forceNewCluster()) {
      throw nothingToForce(config);
    }
    boolean hasOthers = !peers.joinUrls().isEmpty();
    if (!hasOthers) {
      var names = peers.initialMembers(config.name()).peerUrls().keySet();
      if (isNew && !names.contains(config.name())) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "--initial-cluster does not include this member's name '%s'; it lists %s"
                .formatted(config.name(), names));
      }
      hasOthers = names.size() > 1;
    }
    if (!peers.url().isEmpty() || (isNew && hasOthers)) {
      var _ = peers.listenUrl();
    }
    if (!peers.advertiseUrl().isEmpty() || (isNew && !peers.url().isEmpty())) {
      var _ = peers.advertisedPeerUrl();
    }
  }
}
