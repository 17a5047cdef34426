package dev.cairn.cli.http;

import dev.cairn.rpc.placement.AccessToken;
import dev.cairn.rpc.placement.AccessTokens;
import dev.cairn.tools.io.TextTable;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// Shows the tokens of the HTTP API with their creators.
public final class TokenTable {
  private static final String UNKNOWN = "-";

  private TokenTable() {}

  /// The header, and one line for each token.
  public static List<String> lines(AccessTokens tokens) {
    return lines(tokens, tokens.find(""));
  }

  static List<String> lines(AccessTokens tokens, List<AccessToken> all) {
    var creations = tokens.creations();
    var now = tokens.now();
    var table = new TextTable("ID", "NAME", "EXPIRES", "CREATED", "CREATOR", "CREATOR KEY");
    for (var token : all) {
      var creation = creations.get(token.id());
      table.row(
          AccessToken.shorten(token.id()),
          token.name(),
          expiry(token, now),
          creation == null ? UNKNOWN : format(creation.time()),
          creation == null ? UNKNOWN : orUnknown(creation.name()),
          creation == null ? UNKNOWN : orUnknown(AccessToken.shorten(creation.keyHash())));
    }
    return table.lines();
  }

  private static String expiry(AccessToken token, Instant now) {
    var expires = token.expires();
    if (expires == null) {
      return "never";
    }
    return token.isExpiredAt(now) ? "expired" : format(expires);
  }

  static String format(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static String orUnknown(String text) {
    return text.isEmpty() ? UNKNOWN : text;
  }
}
