package dev.cairn.cli.ctl;

import dev.cairn.base.error.CairnException;
import dev.cairn.cli.http.TokenTable;
import dev.cairn.cli.terminal.Console;
import dev.cairn.rpc.placement.AccessTokens;

/// Lists the HTTP API's tokens after a key has leaked. It lists all of them, because the holder of
/// an admin's key can forge a token's creator.
public final class TokenWarning {
  private static final String WARNING =
      "warning: tokens of the HTTP API stay valid, also those that a leaked key has created; run 'cairn token revoke ID' for each one that you do not know";

  /// For a command that cannot read the tokens.
  public static final String WITHOUT_LIST = WARNING + " in 'cairn token list'";

  private TokenWarning() {}

  /// Prints nothing if there is no token.
  public static void print(AccessTokens tokens, Console console) {
    try {
      if (!tokens.find("").isEmpty()) {
        var lines = TokenTable.lines(tokens);
        console.note(WARNING + ":");
        lines.forEach(console::note);
      }
    } catch (CairnException _) {
      console.note(WITHOUT_LIST);
    }
  }
}
