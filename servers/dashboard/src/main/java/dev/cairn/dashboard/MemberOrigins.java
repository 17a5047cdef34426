package dev.cairn.dashboard;

import dev.cairn.pd.metadata.member.Member;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// The web origins of PD's members. A client URL is stored as a member reported it, so it is
/// validated before it goes into a header.
final class MemberOrigins {
  private static final Pattern URL =
      Pattern.compile("https?://((?:[a-z0-9._-]+|\\[[0-9a-f:.]+]):[0-9]{1,5})/?");

  /// A content security policy has no syntax for other hosts, such as IPv6 addresses.
  private static final Pattern POLICY_SOURCE = Pattern.compile("https?://[a-z0-9.-]+:[0-9]+");

  private final List<String> origins;

  /// `scheme` replaces that of the stored URLs, which may predate a change to TLS.
  MemberOrigins(List<Member> members, String scheme) {
    this.origins = members.stream().flatMap(member -> of(member, scheme).stream()).toList();
  }

  /// The member's origin, unless it has no valid client URL.
  static Optional<String> of(Member member, String scheme) {
    return member.clientUrls().stream()
        .map(url -> URL.matcher(url.toLowerCase(Locale.ROOT)))
        .filter(url -> url.matches())
        .map(url -> scheme + "://" + url.group(1))
        .findFirst();
  }

  /// The origins that a content security policy can name.
  List<String> policySources() {
    return origins.stream().filter(POLICY_SOURCE.asMatchPredicate()).toList();
  }

  /// Whether an `Origin` header names a member.
  boolean contains(String header) {
    return origins.stream().map(MemberOrigins::normalize).anyMatch(normalize(header)::equals);
  }

  /// Browsers leave out a default port, and users type `localhost` for 127.0.0.1.
  private static String normalize(String origin) {
    return origin
        .replaceFirst("^(http://.*):80$", "$1")
        .replaceFirst("^(https://.*):443$", "$1")
        .replaceFirst("://localhost(?=:|$)", "://127.0.0.1");
  }
}
