package dev.cairn.cluster.plan;

import dev.cairn.rpc.channel.HostPort;

/// What to do next. Every step can be repeated. None deletes files or forces a removal.
public sealed interface Step {
  /// The step in words.
  String text();

  /// What can be done to one server.
  enum Action {
    BOOTSTRAP_PD("start %s as a member of a new cluster"),
    JOIN("start %s and join it to PD"),
    START("start %s"),
    DISTRIBUTE("send roles, certificates and PD addresses to %s"),
    MOVE_LEADERS("move leaders off %s"),
    STOP("stop %s for a restart"),
    STOP_FOR_MAINTENANCE("stop %s for maintenance"),
    STOP_FAILING("stop %s, which is failing"),
    ALLOW_LEADERS("allow leaders on %s"),
    REMOVE("remove %s from the cluster"),
    CANCEL_REMOVAL("cancel the removal of %s"),
    RETIRE("uninstall %s, and keep its files");

    private final String template;

    Action(String template) {
      this.template = template;
    }
  }

  /// An action on one server.
  record Act(Action action, Server server) implements Step {
    @Override
    public String text() {
      return action.template.formatted(server.name());
    }
  }

  /// Adds an HTTP server to the list in PD, through which later commands find its host.
  record ListHttpServer(Server server) implements Step {
    @Override
    public String text() {
      return "add " + server.name() + " to the HTTP servers in PD";
    }
  }

  /// Takes an HTTP server that is gone off that list.
  ///
  /// @param mayReturn whether its host could not be reached, so that later commands must look there
  record UnlistHttpServer(HostPort address, boolean mayReturn) implements Step {
    @Override
    public String text() {
      return "remove "
          + address
          + " from the HTTP servers in PD"
          + (mayReturn
              ? "; its host is down, so it stays installed there: revoke its certificate"
              : "");
    }
  }

  /// Changes the placement rule of edge nodes.
  record SetEdgeReplicas(int count) implements Step {
    @Override
    public String text() {
      return "set the learners on edge nodes to " + count + " per Region";
    }
  }

  /// Changes a setting that is kept in PD, such as a store's labels.
  ///
  /// @param needsAllServers whether it must wait until all servers are up to date and ready
  record Configure(String text, boolean needsAllServers) implements Step {}

  /// Nothing is safe yet.
  record Wait(String reason) implements Step {
    @Override
    public String text() {
      return "wait: " + reason;
    }
  }

  /// A person must decide.
  record Blocked(String text) implements Step {}

  /// The goal is reached.
  record Done(String text) implements Step {
    public Done() {
      this("all servers are up to date and ready");
    }
  }
}
