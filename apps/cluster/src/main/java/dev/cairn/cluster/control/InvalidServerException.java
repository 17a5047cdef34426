package dev.cairn.cluster.control;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.plan.Server;

/// A [Topology] is invalid because of one server, so that a driver can say where that is declared.
public final class InvalidServerException extends CairnException {
  private static final long serialVersionUID = 1;

  private final transient Server server;
  private final String setting;

  InvalidServerException(Server server, String setting, String problem) {
    super(ErrorCode.CONFIG_INVALID, problem);
    this.server = server;
    this.setting = setting;
  }

  public Server server() {
    return server;
  }

  /// The dotted key of the invalid setting; empty if it is the server's name or address.
  public String setting() {
    return setting;
  }
}
