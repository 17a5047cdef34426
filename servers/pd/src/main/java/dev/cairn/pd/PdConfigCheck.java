package dev.cairn.pd;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.rpc.channel.HostPort;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Checks a member's configuration as its start would, without opening anything.
public final class PdConfigCheck {
  private PdConfigCheck() {}

  /// Throws [CairnException] with CONFIG_INVALID.
  public static void check(PdConfig config, Disk disk) {
    checkAgreement(config);
    var _ = advertisedUrl(config);
    checkPeers(config, disk);
    config.security().encryption().check();
  }

  /// Checks the keys that depend on each other.
  public static void checkAgreement(PdConfig config) {
    var scheme = config.security().tls().forServer().isOn() ? "https://" : "http://";
    requireScheme("--client-urls", config.clientUrls(), scheme);
    requireScheme("--advertise-client-urls", config.advertiseClientUrls(), scheme);
    requireScheme("--peer-urls", config.peerUrls(), scheme);
    requireScheme("--advertise-peer-urls", config.advertisePeerUrls(), scheme);
    if (!config.initialCluster().isBlank() && !config.join().isBlank()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "--initial-cluster and --join are mutually exclusive: the first creates a cluster, the"
              + " second joins one");
    }
  }

  private static void requireScheme(String flag, String url, String scheme) {
    if (!url.isEmpty() && !url.startsWith(scheme)) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "%s '%s' must be one address of the form %shost:port; use https if and only if TLS certificates are configured"
              .formatted(flag, url, scheme));
    }
  }

  /// The client URL to advertise. Its port is 0 if the listen port is.
  static ClientUrl advertisedUrl(PdConfig config) {
    var listen = ClientUrl.parse("--client-urls", config.clientUrls());
    if (!config.advertiseClientUrls().isEmpty()) {
      return ClientUrl.parse("--advertise-client-urls", config.advertiseClientUrls());
    }
    if (listen.isWildcard()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "--client-urls is a wildcard address (%s): set --advertise-client-urls to a URL that clients can reach"
              .formatted(listen));
    }
    return listen;
  }

  /// The hosts that the member's certificate must list; none without TLS.
  public static List<String> certificateHosts(PdConfig config) {
    if (!config.security().tls().isOn()) {
      return List.of();
    }
    var client =
        config.advertiseClientUrls().isEmpty() ? config.clientUrls() : config.advertiseClientUrls();
    var peer =
        config.advertisePeerUrls().isEmpty() ? config.peerUrls() : config.advertisePeerUrls();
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
    Map.of("client-urls", config.clientUrls(), "peer-urls", config.peerUrls())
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
    var peers = new PdPeers(config);
    // An existing data directory has the members, and takes precedence.
    boolean isNew = !disk.exists(config.dataDir());
    if (isNew && config.forceNewCluster()) {
      throw nothingToForce(config);
    }
    boolean hasOthers = !peers.joinUrls().isEmpty();
    if (!hasOthers) {
      var names = peers.initialMembers().peerUrls().keySet();
      if (isNew && !names.contains(config.name())) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "--initial-cluster does not include this member's name '%s'; it lists %s"
                .formatted(config.name(), names));
      }
      hasOthers = names.size() > 1;
    }
    if (!config.peerUrls().isEmpty() || (isNew && hasOthers)) {
      var _ = peers.listenUrl();
    }
    if (!config.advertisePeerUrls().isEmpty() || (isNew && !config.peerUrls().isEmpty())) {
      var _ = peers.advertisedPeerUrl();
    }
  }
}
