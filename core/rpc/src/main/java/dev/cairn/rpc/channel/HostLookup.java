package dev.cairn.rpc.channel;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.SystemEnv;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Finds the current addresses of a host name, which change when a server moves.
///
/// The JVM caches an answer for 30 s, and a library must not change that for its application. But
/// that cache tells upper from lower case, and DNS does not (RFC 4343). So lookups go through the
/// spellings of a name in turn, and reuse one only after the JVM has dropped it. Some resolvers
/// match a hosts file exactly, so other spellings count only once one has agreed with the name.
///
/// Thread-safe.
final class HostLookup {
  private static final Duration CYCLE = Duration.ofSeconds(32);

  /// Gives 64 spellings, and so a new one twice a second.
  private static final int VARIED_LETTERS_MAX = 6;

  private final Clock clock;
  private final SystemResolver system;
  private final Set<String> hostsInTest = ConcurrentHashMap.newKeySet();
  private final Set<String> caseInsensitiveHosts = ConcurrentHashMap.newKeySet();

  /// The JVM's resolver, with its cache.
  interface SystemResolver {
    InetAddress[] resolve(String host) throws UnknownHostException;
  }

  HostLookup(Clock clock, SystemResolver system) {
    this.clock = clock;
    this.system = system;
  }

  static HostLookup ofSystem() {
    var env = SystemEnv.create();
    return new HostLookup(env.clock(), HostsFile.orDns(env.disk()));
  }

  /// Whether the host is a name that may get another address.
  static boolean canMove(String host) {
    return host.indexOf(':') < 0 && letterCount(host) > 0 && !host.equalsIgnoreCase("localhost");
  }

  /// Changes twice a second, and is not negative. One lookup of a host per period is enough.
  long period() {
    return Long.divideUnsigned(clock.monotonicNanos(), CYCLE.toNanos() >> VARIED_LETTERS_MAX);
  }

  /// Passes the addresses to `found`. Blocks, possibly also after that.
  void resolve(String host, Consumer<List<InetAddress>> found) throws UnknownHostException {
    int spellings = 1 << Math.min(letterCount(host), VARIED_LETTERS_MAX);
    int turn = Math.floorMod(clock.monotonicNanos() / (CYCLE.toNanos() / spellings), spellings);
    if (caseInsensitiveHosts.contains(host)) {
      var current = tryResolve(spelling(host, turn));
      found.accept(current.isEmpty() ? List.of(system.resolve(host)) : named(host, current));
      return;
    }
    var addresses = List.of(system.resolve(host));
    found.accept(addresses);
    if (hostsInTest.add(host)) {
      try {
        if (!Collections.disjoint(addresses, tryResolve(spelling(host, Math.max(1, turn))))) {
          caseInsensitiveHosts.add(host);
        }
      } finally {
        hostsInTest.remove(host);
      }
    }
  }

  private List<InetAddress> tryResolve(String host) {
    try {
      return List.of(system.resolve(host));
    } catch (UnknownHostException unknown) {
      return List.of();
    }
  }

  /// Error messages show the name of an address.
  private static List<InetAddress> named(String host, List<InetAddress> addresses)
      throws UnknownHostException {
    var named = new ArrayList<InetAddress>();
    for (var address : addresses) {
      // A link-local address would lose its scope.
      named.add(
          address.isLinkLocalAddress()
              ? address
              : InetAddress.getByAddress(host, address.getAddress()));
    }
    return named;
  }

  private static int letterCount(String host) {
    return (int) host.chars().filter(Character::isLetter).count();
  }

  /// Changes the case of the letters whose bit is set in `number`.
  private static String spelling(String host, int number) {
    char[] text = host.toCharArray();
    int bits = number;
    for (int i = 0; bits != 0; i++) {
      if (Character.isLetter(text[i])) {
        if ((bits & 1) == 1) {
          text[i] =
              Character.isUpperCase(text[i])
                  ? Character.toLowerCase(text[i])
                  : Character.toUpperCase(text[i]);
        }
        bits >>= 1;
      }
    }
    return new String(text);
  }
}
