package dev.cairn.cli.log;

import com.fasterxml.jackson.databind.node.TextNode;
import dev.cairn.base.error.CairnException;
import dev.cairn.net.status.StatusReply;
import dev.cairn.net.status.StatusRoute;

/// The HTTP route that reads and sets PD's log level, at the path that `pd-ctl log` uses. Bodies
/// are JSON strings.
public final class LogLevelRoute {
  private static final String PATH = "/pd/api/v1/admin/log";

  private LogLevelRoute() {}

  /// Creates the route. A change lasts until the process exits.
  ///
  /// @param redacts whether user keys are redacted from the log
  public static StatusRoute of(boolean redacts) {
    return new StatusRoute(PATH, _ -> json(200, LogSetup.level()))
        .with(body -> change(body.strip().replace("\"", ""), redacts));
  }

  private static StatusReply change(String level, boolean redacts) {
    try {
      LogSetup.adjust(level, redacts);
      return json(200, "The log level is updated.");
    } catch (CairnException unknown) {
      return json(400, String.valueOf(unknown.getMessage()));
    }
  }

  private static StatusReply json(int status, String text) {
    return new StatusReply(status, "application/json", TextNode.valueOf(text).toString());
  }
}
